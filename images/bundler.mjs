import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

// JavaScript, since the Node that installs Mezzo from a git URL may be too old for TypeScript.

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
 * client-node's login by OIDC takes one small function from its `config.js`, which imports 18 MB that no program uses. Node would
 * hold their text, at two bytes a character, for as long as the program runs. So what that file imports stays out unless it is used.
 */
const ONLY_WHAT_IS_USED = {
  name: 'only what is used of client-node',
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, async ({ path, importer, kind, resolveDir }) => {
      if (!/client-node[/\\]dist[/\\]config\.js$/.test(importer)) return undefined;
      // Not even read, which would take longer than all the rest.
      if (/^\.\/(api\.js|gen\/)/.test(path)) return { external: true, sideEffects: false };
      return { ...(await bundler.resolve(path, { kind, resolveDir })), sideEffects: false };
    });
  },
};

/**
 * Writes each program with all its dependencies as one ES module, `outDir/<name>.mjs`, for Node 22 and later.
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
    // Keeps names in stack traces, although that adds about a third in size. `keepNames` would cost a call for each closure made.
    minify: false,
    logLevel: 'warning',
    metafile: true,
    plugins: [ONLY_WHAT_IS_USED],
  });
  const outputs = Object.entries(metafile.outputs).filter(([, { entryPoint }]) => entryPoint);
  return Object.fromEntries(
    outputs.map(([path, { inputs }]) => [
      basename(path, '.mjs'),
      Object.keys(inputs).map((source) => resolve(ROOT, source)),
    ]),
  );
}
