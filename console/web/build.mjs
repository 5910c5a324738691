import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';

// This file is JavaScript, because the Node version that installs Mezzo from a git URL may be too
// old to run TypeScript.

const HERE = fileURLToPath(new URL('.', import.meta.url));
const PAGES_DIR = join(HERE, 'dist');

/** Compressed size budgets: for the files loaded on a first visit, and for all files. */
const FIRST_LOAD_BYTES = 90 * 1024;
const TOTAL_BYTES = 200 * 1024;

/**
 * Returns the files that a page needs before it can render: the entry script and its static
 * imports.
 */
function firstFiles(outputs) {
  const first = new Set();
  const add = (name) => {
    if (first.has(name)) return;
    first.add(name);
    const { imports = [], cssBundle } = outputs[name] ?? {};
    if (cssBundle !== undefined) add(cssBundle);
    for (const { path, kind } of imports) if (kind === 'import-statement') add(path);
  };
  for (const [name, { entryPoint }] of Object.entries(outputs))
    if (entryPoint?.endsWith('main.tsx') === true) add(name);
  return first;
}

/**
 * Builds the pages. The output is a set of files whose names contain a content hash, and an
 * `index.html` that loads them.
 */
export async function buildPages(folder = PAGES_DIR) {
  const outDir = resolve(folder);
  await rm(outDir, { recursive: true, force: true });
  await mkdir(outDir, { recursive: true });
  const { metafile } = await build({
    absWorkingDir: HERE,
    entryPoints: ['main.tsx'],
    outdir: outDir,
    entryNames: '[name]-[hash]',
    chunkNames: '[name]-[hash]',
    assetNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    minify: true,
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  });
  const first = firstFiles(metafile.outputs);
  const files = await Promise.all(
    Object.keys(metafile.outputs).map(async (path) => {
      const name = basename(path);
      const gzipBytes = gzipSync(await readFile(join(outDir, name))).length;
      return { name, gzipBytes, isFirst: first.has(path) };
    }),
  );
  const named = (ending) =>
    files.find(({ name }) => name.startsWith('main-') && name.endsWith(ending))?.name ?? '';
  const page = await readFile(join(HERE, 'page.html'), 'utf8');
  await writeFile(
    join(outDir, 'index.html'),
    page.replace('main.css', named('.css')).replace('main.js', named('.js')),
  );
  await copyFile(join(HERE, 'icon.svg'), join(outDir, 'icon.svg'));
  return { files, sources: Object.keys(metafile.inputs).map((path) => resolve(HERE, path)) };
}

const kib = (bytes) => `${(bytes / 1024).toFixed(1)} KiB`;

/** `node console/web/build.mjs [outDir]` */
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { files } = await buildPages(process.argv[2]);
  const sum = (some) => some.reduce((total, { gzipBytes }) => total + gzipBytes, 0);
  const first = sum(files.filter(({ isFirst }) => isFirst));
  for (const { name, gzipBytes, isFirst } of files.toSorted((a, b) => b.gzipBytes - a.gzipBytes))
    console.log(`${kib(gzipBytes).padStart(10)}  ${isFirst ? 'at once' : 'later  '}  ${name}`);
  console.log(
    `first load ${kib(first)} of ${kib(FIRST_LOAD_BYTES)}, everything ${kib(sum(files))} of ${kib(TOTAL_BYTES)}, compressed`,
  );
  if (first > FIRST_LOAD_BYTES || sum(files) > TOTAL_BYTES) process.exitCode = 1;
}
