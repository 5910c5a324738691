import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { UpdateFields } from '../../../common/model/update/outcome.ts';
import type { Manifest } from '../cluster.ts';
import { type OptionEntry, type Options, UsageError } from '../command.ts';
import { inputText } from '../inputText.ts';
import type { KubeObject } from '../objects.ts';

export const FILE_OPTION: OptionEntry = [
  '-f, --filename <file>',
  'manifest of the job, as for kubectl apply; - reads the standard input',
];

/**
 * Returns the manifest given by `-f`. Standard input and pipes, such as `<(helm template …)`, are
 * buffered, because they can be read only once.
 */
export async function manifestOf({ filename }: Options): Promise<Manifest> {
  if (typeof filename !== 'string')
    throw new UsageError('-f FILE is missing: a manifest, or - for the standard input');
  if (filename === '-') return { file: filename, text: await readPipe(process.stdin) };
  const found = await stat(filename).catch(() => undefined);
  return found?.isFIFO()
    ? { file: '-', text: await readPipe(createReadStream(filename)) }
    : { file: filename };
}

const MAX_PIPED_MIB = 32;

/** Reads a pipe to its end, or until it exceeds the limit. */
export async function readPipe(pipe: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of pipe) {
    bytes += chunk.length;
    if (bytes > MAX_PIPED_MIB * 2 ** 20)
      throw new Error(`the manifest of -f is larger than ${MAX_PIPED_MIB} MiB; split it`);
    chunks.push(chunk);
  }
  return inputText(Buffer.concat(chunks), 'the manifest of -f');
}

/** The annotation in which `kubectl apply` records the object as the manifest has it. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Returns `spec.update` as the manifest of an object that was just applied has it. */
export function appliedUpdateOf({ metadata }: KubeObject): UpdateFields {
  const { spec } = JSON.parse(metadata.annotations?.[LAST_APPLIED] ?? '{}') as {
    readonly spec?: { readonly update?: UpdateFields | null };
  };
  return spec?.update ?? {};
}
