import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { endWithReader } from '../../common/system/endWithReader.ts';
import { NODE_FLAGS } from '../harness.ts';

/**
 * Runs the benchmark as a single bundled module, as the image does. Otherwise the type-stripping
 * compiler would add 30 to 40 MB to the measured memory. `BENCH_NODE_FLAGS` (such as `--cpu-prof`)
 * are passed to the measuring process.
 */
async function main(): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'bench-allocator-'));
  try {
    const outfile = join(folder, 'measure.mjs');
    const entry = fileURLToPath(new URL('measure.ts', import.meta.url));
    await build({
      entryPoints: [entry],
      outfile,
      bundle: true,
      platform: 'node',
      target: 'node24',
      format: 'esm',
      logLevel: 'warning',
    });
    return await run([...NODE_FLAGS, outfile, ...process.argv.slice(2)]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function run(args: readonly string[]): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { stdio: 'inherit' });
    child.on('error', reject);
    child.on('exit', (code) => resolve(code ?? 1));
  });
}

endWithReader();
process.exitCode = await main();
