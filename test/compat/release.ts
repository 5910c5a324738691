import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Bundle, Program } from '../../images/bundle.ts';
import type { AllAnswers } from './asking.ts';

/** The releases, oldest first. README.md says how to add the next. */
export const RELEASES = ['2b77a2c', 'd61e1363', '8c42a8d9', '12068233', '11a7ca72d'] as const;
export type Release = (typeof RELEASES)[number];

/** The release that today's code follows. */
export const LAST_RELEASE: Release = RELEASES.at(-1) ?? RELEASES[0];

export const isRelease = (name: unknown): name is Release =>
  RELEASES.some((release) => release === name);

/** Whether a release has what `first` introduced. */
export const isSince = (release: Release, first: Release): boolean =>
  RELEASES.indexOf(release) >= RELEASES.indexOf(first);

/** The number of Mezzo's own kinds in each release. */
export const KIND_COUNTS: Readonly<Record<Release, number>> = {
  '2b77a2c': 9,
  d61e1363: 9,
  '8c42a8d9': 11,
  '12068233': 12,
  '11a7ca72d': 12,
};

/** Path of a file that was recorded from a release. */
export const releasedFile = (release: Release, name: string): string =>
  join(import.meta.dirname, release, name);

const readJson = async <T>(release: Release, name: string): Promise<T> =>
  JSON.parse(await readFile(releasedFile(release, name), 'utf8')) as T;

/** Path of the chart, packed as users install it. */
export const releasedChart = (release: Release): string => releasedFile(release, 'chart.tgz');

/** Files of that chart, by their path in it: `values.yaml`, `files/crds/mezzo.dev_roles.yaml`. */
export async function releasedChartFiles(release: Release): Promise<ReadonlyMap<string, string>> {
  const files = await unpacked(await promisify(gunzip)(await readFile(releasedChart(release))));
  return new Map(
    [...files].map(([path, content]) => [path.replace(/^mezzo\//, ''), content.toString('utf8')]),
  );
}

/** Writes the programs of the image into a new folder. */
export async function writeReleasedPrograms(
  release: Release,
  folder: string,
): Promise<readonly Pick<Bundle, 'program' | 'path'>[]> {
  const packed = await readFile(releasedFile(release, 'programs.tar.br'));
  const files = await unpacked(await promisify(brotliDecompress)(packed));
  await mkdir(folder, { recursive: true });
  return Promise.all(
    [...files].map(async ([name, content]) => {
      const path = join(folder, name);
      await writeFile(path, content);
      return { program: name.replace(/\.mjs$/, '') as Program, path };
    }),
  );
}

/**
 * Writes the release's npm package into a folder: `cli/mezzo.mjs` is its command and `client.mjs` its
 * `mezzo/client`. Programs in the same folder read their version from it.
 */
export async function writeReleasedPackage(release: Release, folder: string): Promise<void> {
  const packed = await readFile(releasedFile(release, 'package.tar.br'));
  for (const [name, content] of await unpacked(await promisify(brotliDecompress)(packed))) {
    // The command looks for its package.json in the folders above its own.
    const path = join(folder, ['mezzo.mjs', 'main.mjs'].includes(name) ? 'cli' : '', name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
  }
}

/** The responses of the programs over the stored objects. */
export const releasedAnswers = (release: Release): Promise<AllAnswers> =>
  readJson(release, 'answers.json');

/** The commands, arguments and flags of `mezzo`, as `commandLines.ts` lists them. */
export const releasedCommandLines = (release: Release): Promise<readonly string[]> =>
  readJson(release, 'commands.json');

/** The metrics and their labels, as `metricLines.ts` lists them. */
export const releasedMetricLines = (release: Release): Promise<readonly string[]> =>
  readJson(release, 'metrics.json');

/** The objects that a cluster of the release had stored. */
export async function storedObjects(release: Release): Promise<readonly KubeObject[]> {
  return (await readJson<{ readonly items: readonly KubeObject[] }>(release, 'objects.json')).items;
}

/** Writes a copy of the SQLite file of the release's journal. */
export async function writeStoredJournal(release: Release, path: string): Promise<void> {
  const packed = await readFile(releasedFile(release, 'journal.db.gz'));
  await writeFile(path, await promisify(gunzip)(packed));
}

async function unpacked(tar: Buffer): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  const entries = extract();
  entries.end(tar);
  for await (const entry of entries) files.set(entry.header.name, await buffer(entry));
  return files;
}
