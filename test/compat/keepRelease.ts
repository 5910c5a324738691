import { globSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import { build } from 'esbuild';
import { pack } from 'tar-stream';
import { programVersion } from '../../common/system/programVersion.ts';
import { bundle } from '../../images/bundle.ts';
import { writeBundles } from '../../images/bundler.mjs';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { answersOver } from './answers.ts';
import { commandLines } from './commandLines.ts';
import { metricLines } from './metricLines.ts';
import { isRelease, RELEASES } from './release.ts';

// `node test/compat/keepRelease.ts NAME`, in a checkout of the release: what its users install, and what its programs answer
// over the objects in `NAME/objects.json`. The same sources and dependencies give the same bytes.

type Files = readonly (readonly [path: string, content: Buffer])[];

/** Returns the bundles that `write` puts into a folder, small enough for the repository. */
async function minified(write: (folder: string) => Promise<unknown>): Promise<Files> {
  const scratch = await mkdtemp(join(tmpdir(), 'mezzo-release-'));
  try {
    await write(scratch);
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

/** What `cli/mezzo.mjs` does in an installed package. */
const LAUNCHER =
  "import { main } from './main.mjs';\nprocess.exitCode = await main(process.argv);\n";

/** The command and the client, with the files that the command reads. */
async function npmPackage(): Promise<Files> {
  const sources = { main: 'cli/main.ts', client: 'client/index.ts' };
  const data = globSync('{crds,cli/releases}/*.yaml', { cwd: REPOSITORY });
  const manifest = { name: 'mezzo', version: programVersion(), type: 'module' };
  return [
    ...(await minified((folder) => writeBundles(folder, sources))),
    ...(await filesIn(REPOSITORY, data)),
    ['mezzo.mjs', Buffer.from(LAUNCHER)],
    ['package.json', Buffer.from(JSON.stringify(manifest))],
  ];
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

const [name] = process.argv.slice(2);
if (!isRelease(name))
  throw new Error(`usage: node test/compat/keepRelease.ts ${RELEASES.join('|')}`);
const target = join(REPOSITORY, 'test', 'compat', name);
await mkdir(target, { recursive: true });
const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
const answers = await answersOver(name, { master: '', agent: '' });
const kept = {
  'answers.json': Buffer.from(`${JSON.stringify(answers, null, 2)}\n`),
  'commands.json': Buffer.from(`${JSON.stringify(commandLines(), null, 2)}\n`),
  'metrics.json': Buffer.from(`${JSON.stringify(metricLines(), null, 2)}\n`),
  'programs.tar.br': await promisify(brotliCompress)(await tarOf(await minified(bundle)), {
    params,
  }),
  'package.tar.br': await promisify(brotliCompress)(await tarOf(await npmPackage()), { params }),
  'chart.tgz': await promisify(gzip)(await tarOf(await chart()), { level: 9 }),
};
for (const [file, bytes] of Object.entries(kept)) {
  await writeFile(join(target, file), bytes);
  console.log(`${join(target, file)}: ${(bytes.length / 1e6).toFixed(2)} MB`);
}
