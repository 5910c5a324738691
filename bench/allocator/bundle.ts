import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';

const ALLOCATOR = 'operator/src/allocator/incrementalAllocator.ts';

/**
 * Bundles the recipes into one module, as the image does with the operator. Otherwise the
 * type-stripping compiler would add 30 to 40 MB to the measured memory. With `commit`, the recipes
 * of the working tree drive that commit's allocator.
 */
export async function bundle(outfile: string, commit?: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('measure.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'esm',
    logLevel: 'warning',
    plugins: commit === undefined ? [] : [allocatorFrom(commit)],
  });
}

/** Whether this clone has the commit, and the commit has the allocator. */
export function hasAllocator(commit: string): boolean {
  try {
    readFromGit(commit, ALLOCATOR);
    return true;
  } catch {
    return false;
  }
}

/** Loads the allocator, and every module that it imports, from a commit. */
const allocatorFrom = (commit: string): Plugin => ({
  name: 'allocator from git',
  setup(bundler) {
    const namespace = 'git';
    bundler.onResolve({ filter: /\/incrementalAllocator\.ts$/ }, () => ({
      namespace,
      path: ALLOCATOR,
    }));
    bundler.onResolve({ filter: /^\./, namespace }, ({ importer, path }) => ({
      namespace,
      path: posix.join(posix.dirname(importer), path),
    }));
    bundler.onLoad({ filter: /\.ts$/, namespace }, ({ path }) => ({
      contents: readFromGit(commit, path),
      loader: 'ts',
      resolveDir: import.meta.dirname,
    }));
  },
});

const readFromGit = (commit: string, path: string): Uint8Array =>
  execFileSync('git', ['cat-file', 'blob', '--end-of-options', `${commit}:${path}`], {
    cwd: import.meta.dirname,
    stdio: 'pipe',
  });
