import { existsSync } from 'node:fs';
import {
  checkObject,
  exactJsonOf,
  type ManifestEntry,
  parseManifest,
} from '../../common/manifests/parseManifest.ts';
import { readManifestFiles } from '../../common/system/manifestFiles.ts';
import { sourceNameOf } from '../../common/system/userFile.ts';
import { madeWithCause } from './cause.ts';
import type { Manifest } from './cluster.ts';
import { type Call, type OptionEntry, type Options, UsageError } from './command.ts';
import type { KubeObject } from './objects.ts';
import { printNote } from './terminal.ts';

export const FILE_OPTIONS: readonly OptionEntry[] = [
  [
    '-f, --filename <file>',
    'manifest, folder or URL, as for kubectl apply; - reads the standard input; may be repeated',
    'repeatable',
  ],
  ['-R, --recursive', 'reads the subfolders of a folder too'],
];

/** Returns the objects of all `-f` options in the order in which they are written. */
export const readManifests = (call: Call): Promise<readonly KubeObject[]> => objectsOf(call, false);

/** Returns the objects of all `-f` options for `kubectl apply`, with the cause from `--message`. */
export async function manifestOf(call: Call): Promise<Manifest> {
  const objects = await objectsOf(call, true);
  return {
    file: '-',
    text: objects.map((object) => exactJsonOf(madeWithCause(object, call))).join('\n'),
    source: sourceOf(call.options),
  };
}

async function objectsOf({ cluster, options }: Call, exact: boolean) {
  const reading = { warn: printNote, exact, recursive: options['recursive'] === true };
  const read: (readonly ManifestEntry[])[] = [];
  for (const path of pathsOf(options))
    read.push(
      /^https?:\/\//.test(path)
        ? parseManifest(await cluster.download(path), path, reading)
        : readManifestFiles(path, reading),
    );
  const objects = read.flat().map((entry) => checkObject(entry) as object as KubeObject);
  if (objects.length === 0) throw new Error(`${sourceOf(options)}: the manifest has no object`);
  return objects;
}

/** Names what the `-f` options read, for messages. */
export const sourceOf = (options: Options): string => pathsOf(options).map(sourceNameOf).join(', ');

/** As in kubectl, commas separate paths, except in double quotes. */
function pathsOf({ filename }: Options): readonly string[] {
  const paths = [filename ?? []]
    .flat()
    .map(String)
    .flatMap((value) => (existsSync(value) ? [value] : (value.match(/"[^"]+"|[^,]+/g) ?? [])))
    .map((path) => path.replace(/^"(.*)"$/, '$1'));
  if (paths.length === 0)
    throw new UsageError('-f FILE is missing: a manifest, or - for the standard input');
  if (paths.filter((path) => path === '-').length > 1)
    throw new UsageError('-f - is given twice, but the standard input can be read only once');
  return paths;
}
