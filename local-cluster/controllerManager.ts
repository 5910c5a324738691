import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ApiAccess, apiCall } from './apiProbe.ts';
import { ensureAssets } from './assets/ensure.ts';
import { chooseKubernetes, sharedGates } from './assets/kubernetesVersions.ts';
import type { AssetOptions } from './assets/types.ts';
import type { ClusterPki } from './clusterPki.ts';
import { kubeconfig } from './kubeconfig.ts';
import { type Lifetime, type ManagedProcess, startProcess } from './support/managedProcess.ts';

/** A running API server, and the folder in which its clients store their files. */
export interface ServedCluster {
  readonly dir: string;
  readonly url: string;
  readonly pki: ClusterPki;
  readonly lifetime: Lifetime;
  readonly assets?: AssetOptions | undefined;
}

/** Starts kube-controller-manager. */
export async function startControllerManager(
  { dir, url, pki, lifetime, assets }: ServedCluster,
  port: number,
  extraArgs: readonly string[] = [],
): Promise<ManagedProcess> {
  const { 'kube-controller-manager': command } = await ensureAssets(
    ['kube-controller-manager'],
    assets,
  );
  const access = { url, authority: pki.authority.certificate };
  await prepareNamespace({ ...access, credentials: pki.admin });
  const path = join(dir, 'controller-manager.kubeconfig');
  const user = { user: 'controller-manager', credentials: pki.controllerManager };
  await writeFile(path, kubeconfig({ ...access, ...user }), { mode: 0o600 });
  return startProcess({
    name: 'kube-controller-manager',
    command,
    dir,
    lifetime,
    args: [
      `--kubeconfig=${path}`,
      '--bind-address=127.0.0.1',
      `--secure-port=${port}`,
      '--leader-elect=false',
      ...sharedGates(chooseKubernetes(assets?.kubernetes)),
      '--use-service-account-credentials=true',
      `--service-account-private-key-file=${pki.path('service-accounts.key')}`,
      `--root-ca-file=${pki.path('ca.crt')}`,
      ...extraArgs,
    ],
  });
}

/**
 * Creates the objects that Pods in the default namespace need. The controller-manager would create
 * them only some seconds later.
 */
async function prepareNamespace(access: ApiAccess): Promise<void> {
  const objects = {
    serviceaccounts: { kind: 'ServiceAccount', metadata: { name: 'default' } },
    configmaps: {
      kind: 'ConfigMap',
      metadata: { name: 'kube-root-ca.crt' },
      data: { 'ca.crt': access.authority },
    },
  };
  for (const [plural, object] of Object.entries(objects)) {
    const path = `/api/v1/namespaces/default/${plural}`;
    const body = JSON.stringify({ apiVersion: 'v1', ...object });
    const answer = await apiCall(access, { method: 'POST', path, body });
    const made = answer.status === 201 || answer.status === 409;
    if (!made) throw new Error(`POST ${path} answered ${answer.status}: ${answer.body}`);
  }
}
