import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureAssets } from './assets/ensure.ts';
import type { ServedCluster } from './controllerManager.ts';
import { kubeconfig } from './kubeconfig.ts';
import { type ManagedProcess, startProcess } from './support/managedProcess.ts';

/**
 * Starts kube-scheduler. Mezzo creates tasks with their node already set, except tasks whose volume
 * claims kube-scheduler must bind.
 */
export async function startScheduler({
  dir,
  url,
  pki,
  lifetime,
  assets,
}: ServedCluster): Promise<ManagedProcess> {
  const { 'kube-scheduler': command } = await ensureAssets(['kube-scheduler'], assets);
  const user = 'system:kube-scheduler';
  const credentials = await pki.issueTo('scheduler', { commonName: user });
  const path = join(dir, 'scheduler.kubeconfig');
  const access = { url, authority: pki.authority.certificate };
  await writeFile(path, kubeconfig({ ...access, user, credentials }), { mode: 0o600 });
  return startProcess({
    name: 'kube-scheduler',
    command,
    dir,
    lifetime,
    args: [
      `--kubeconfig=${path}`,
      '--leader-elect=false',
      '--secure-port=0', // disable the listener, which has no clients
    ],
  });
}
