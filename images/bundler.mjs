import { readFile, writeFile } from 'node:fs/promises';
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
 * Loads Node's own modules with `require`. An `import` evaluates every export of the module, also
 * those that Node loads on first use. For `node:http` these include undici with its WebAssembly
 * parser: 13 MB in an otherwise empty process.
 */
const REQUIRE_BUILTINS = {
  name: 'require the modules of Node',
  setup(bundler) {
    bundler.onResolve({ filter: /^node:/ }, async ({ path, importer, kind }) => {
      if (kind !== 'import-statement' || !importer.endsWith('.ts')) return undefined;
      const names = importedNames(await readFile(importer, 'utf8'), path);
      if (names.length === 0) return undefined;
      return { path: [path, ...names].join(' '), namespace: 'builtin', sideEffects: false };
    });
    bundler.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => {
      const [module, ...names] = path.split(' ');
      return { contents: `export const { ${names.join(', ')} } = require('${module}');` };
    });
  },
};

/** Returns the values that `source` imports by name from `module`. */
function importedNames(source, module) {
  return [...source.matchAll(/^import \{([^}]*)\} from '([^']*)'/gm)]
    .flatMap(([, list, from]) => (from === module ? list.split(',') : []))
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '' && !entry.startsWith('type '))
    .map((entry) => entry.split(' ')[0]);
}

/**
 * Lets esbuild drop the unused parts of zod, such as its translations. esbuild keeps all members of
 * a namespace that is imported by name.
 */
const SHAKE_ZOD = {
  name: 'only what is used of zod',
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      const contents = source.replace(/^import \{ z \} from 'zod';/m, "import * as z from 'zod';");
      return { contents, loader: 'ts' };
    });
  },
};

/**
 * Replaces the index of prom-client, which also loads OpenTelemetry, `cluster`, `v8` and `zlib`.
 * The build fails if a program imports a name that is not listed here.
 */
const SHAKE_PROM_CLIENT = {
  name: 'only what is used of prom-client',
  setup(bundler) {
    bundler.onLoad({ filter: /prom-client[/\\]index\.js$/ }, () => ({
      contents: ['Counter', 'Gauge', 'Histogram', 'Registry']
        .map((name) => `export { default as ${name} } from './lib/${name.toLowerCase()}.js';`)
        .join('\n'),
    }));
  },
};

/**
 * Replaces the characters of comments that are not ASCII; esbuild escapes only those of code.
 * One such character makes Node hold the whole source at two bytes per character.
 */
async function narrowComments(path) {
  const source = await readFile(path, 'utf8');
  const narrow = (line) => line.replace(/\P{ASCII}/gu, '?');
  await writeFile(path, source.replace(/(?:^ *(?:\/\/|\/?\*+)| \/\/) .*/gm, narrow));
}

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
    plugins: [DROP_UNUSED_IMPORTS, REQUIRE_BUILTINS, SHAKE_ZOD, SHAKE_PROM_CLIENT],
  });
  const outputs = Object.entries(metafile.outputs).filter(([, { entryPoint }]) => entryPoint);
  for (const [path] of outputs) await narrowComments(resolve(ROOT, path));
  return Object.fromEntries(
    outputs.map(([path, { inputs }]) => [
      basename(path, '.mjs'),
      Object.keys(inputs)
        .filter((source) => !source.startsWith('builtin:'))
        .map((source) => resolve(ROOT, source)),
    ]),
  );
}
