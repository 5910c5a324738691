import { text } from 'node:stream/consumers';
import type { Manifest } from '../cluster.ts';
import { type OptionEntry, type Options, UsageError } from '../command.ts';

export const FILE_OPTION: OptionEntry = [
  '-f, --filename <file>',
  'manifest of the job, as for kubectl apply; - reads the standard input',
];

/**
 * Returns the manifest given by `-f`. Standard input is buffered, because it can be read only once.
 */
export async function manifestOf({ filename }: Options): Promise<Manifest> {
  if (typeof filename !== 'string')
    throw new UsageError('-f FILE is missing: a manifest, or - for the standard input');
  return filename === '-'
    ? { file: filename, text: await text(process.stdin) }
    : { file: filename };
}
