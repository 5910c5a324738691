import { type Call, type OptionEntry, UsageError } from './command.ts';
import { manifestOf } from './job/manifest.ts';
import type { KubeObject } from './objects.ts';

export const FILE_OPTIONS: readonly OptionEntry[] = [
  [
    '-f, --filename <file>',
    'manifest, folder or URL, as for kubectl apply; - reads the standard input',
    'repeatable',
  ],
];

/** Returns the objects of all `-f` options in the order in which they are written. */
export async function readManifests({ cluster, options }: Call): Promise<readonly KubeObject[]> {
  const files = [options['filename'] ?? []].flat().map(String);
  if (files.length === 0)
    throw new UsageError('-f FILE is missing: a manifest, or - for the standard input');
  const objects: KubeObject[] = [];
  for (const filename of files)
    objects.push(...(await cluster.parse(await manifestOf({ filename }))));
  return objects;
}
