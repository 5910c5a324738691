import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { build } from 'esbuild';
import { pack } from 'tar-stream';
import { bundle } from '../../images/bundle.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { LAST_RELEASE, NEWEST_RELEASE, type Release, releasedFile } from './release.ts';

// Records the CRDs of this checkout as those of the newest release. Once that release is also the one
// from which the upgrade tests start, it records the chart and the programs too.
// The same sources and dependencies give the same bytes.

type Files = readonly (readonly [path: string, content: Buffer])[];

/** Returns the programs of the image, small enough for the repository. */
async function programs(): Promise<Files> {
  const scratch = await mkdtemp(join(tmpdir(), 'mezzo-release-'));
  try {
    await bundle(scratch);
    const names = (await readdir(scratch)).filter((file) => file.endsWith('.mjs'));
    await build({
      entryPoints: names.map((file) => join(scratch, file)),
      outdir: scratch,
      outExtension: { '.js': '.mjs' },
      allowOverwrite: true,
      platform: 'node',
      target: 'node24',
      format: 'esm',
      minify: true,
      keepNames: true,
      legalComments: 'none',
      logLevel: 'error',
    });
    return await filesIn(scratch, names);
  } finally {
    await rm(scratch, { recursive: true });
  }
}

const filesIn = (folder: string, paths: readonly string[]): Promise<Files> =>
  Promise.all(paths.map(async (path) => [path, await readFile(join(folder, path))] as const));

async function crds(): Promise<string> {
  const folder = join(REPOSITORY, 'crds');
  const files = await filesIn(folder, (await readdir(folder)).toSorted());
  return files.map(([, content]) => content.toString()).join('---\n');
}

async function chart(): Promise<Files> {
  const folder = join(REPOSITORY, 'charts', 'mezzo');
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    // The chart's own tests, which `helm package` leaves out too.
    .filter((path) => !/^tests(-prometheus)?\//.test(path));
  return await Promise.all(
    paths.map(async (path) => [`mezzo/${path}`, await readFile(join(folder, path))] as const),
  );
}

async function tarOf(files: Files): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of files.toSorted(([left], [right]) => (left < right ? -1 : 1)))
    archive.entry({ name, mtime: new Date(0) }, content);
  archive.finalize();
  return await buffer(archive);
}

const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
const isLast = (release: Release): boolean => release === LAST_RELEASE;
const kept = {
  'crds.yaml.gz': await promisify(gzip)(await crds(), { level: 9 }),
  ...(isLast(NEWEST_RELEASE) && {
    'chart.tgz': await promisify(gzip)(await tarOf(await chart()), { level: 9 }),
    'programs.tar.br': await promisify(brotliCompress)(await tarOf(await programs()), { params }),
  }),
};
for (const [name, bytes] of Object.entries(kept)) {
  const path = releasedFile(NEWEST_RELEASE, name);
  await writeFile(path, bytes);
  console.log(`${path}: ${(bytes.length / 1e6).toFixed(2)} MB`);
}
