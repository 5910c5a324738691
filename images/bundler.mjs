import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

// This file is JavaScript, because the Node version that installs Mezzo from a git URL may be too
// old to run TypeScript.

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** Dependencies use `require`, `__dirname` and `__filename`, which ES modules lack. */
const BANNER = [
  "import { createRequire as mezzoCreateRequire } from 'node:module';",
  "import { fileURLToPath as mezzoFileURLToPath } from 'node:url';",
  "import { dirname as mezzoDirname } from 'node:path';",
  'const require = mezzoCreateRequire(import.meta.url);',
  'const __filename = mezzoFileURLToPath(import.meta.url);',
  'const __dirname = mezzoDirname(__filename);',
].join('\n');

/**
 * Drops the unused imports of client-node's `config.js`. OIDC login needs one small function from
 * that file, but the file imports 18 MB of code that no program uses. Node would hold that source
 * in memory, at two bytes per character, for the life of the process.
 */
const DROP_UNUSED_IMPORTS = {
  name: 'only what is used of client-node',
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, async ({ path, importer, kind, resolveDir }) => {
      if (!/client-node[/\\]dist[/\\]config\.js$/.test(importer)) return undefined;
      // Skip the generated API files entirely: reading them would take longer than the rest of the
      // build.
      if (/^\.\/(api\.js|gen\/)/.test(path)) return { external: true, sideEffects: false };
      return { ...(await bundler.resolve(path, { kind, resolveDir })), sideEffects: false };
    });
  },
};

/**
 * Writes each program with all its dependencies as one ES module, `outDir/<name>.mjs`, for Node 22
 * and later.
 * The same sources give the same bytes: the output contains no paths or times.
 * Returns the source files of each program.
 */
export async function writeBundles(outDir, programs) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: Object.entries(programs).map(([out, source]) => ({ out, in: source })),
    outdir: outDir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    target: 'node22',
    format: 'esm',
    mainFields: ['module', 'main'],
    banner: { js: BANNER },
    legalComments: 'linked',
    // The bundle is not minified, so that stack traces keep their names. That makes it about a
    // third larger. Minifying with `keepNames` would instead add a call each time a closure is
    // created.
    minify: false,
    logLevel: 'warning',
    metafile: true,
    plugins: [DROP_UNUSED_IMPORTS],
  });
  const outputs = Object.entries(metafile.outputs).filter(([, { entryPoint }]) => entryPoint);
  return Object.fromEntries(
    outputs.map(([path, { inputs }]) => [
      basename(path, '.mjs'),
      Object.keys(inputs).map((source) => resolve(ROOT, source)),
    ]),
  );
}
