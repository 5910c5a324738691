import { delimiter, dirname, join } from 'node:path';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

const TIMEOUT_MS = 15 * 60_000;

/**
 * Runs this checkout's `mezzo` command against a cluster. Resolves with the command's standard
 * output.
 */
export async function runMezzo(kubeconfig: string, args: readonly string[]): Promise<string> {
  const { kubectl } = await ensureAssets(['kubectl']);
  const PATH = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
  return await exec(process.execPath, [join(REPOSITORY, 'cli', 'mezzo.mjs'), ...args], {
    env: { ...process.env, PATH, KUBECONFIG: kubeconfig },
    timeoutMs: TIMEOUT_MS,
  });
}
