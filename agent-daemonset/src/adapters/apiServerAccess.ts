import { readFile } from 'node:fs/promises';
import type { Credential } from '../../../common/kube/kubeConfig.ts';

/** Address of the API server, and credentials for it. */
export interface ApiServerAccess extends Credential {
  readonly server: string;
}

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Reads a kubeconfig or the Pod's ServiceAccount. Both can change while the process runs. */
export async function readAccess(path: string | undefined): Promise<ApiServerAccess> {
  if (path === undefined) return await readServiceAccount();
  // Loaded only here, which saves memory in a Pod.
  const { KubeConfig } = await import('../../../common/kube/kubeConfig.ts');
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromFile(path);
  return { server: kubeConfig.server(), ...(await kubeConfig.credential()) };
}

async function readServiceAccount(): Promise<ApiServerAccess> {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = process.env;
  const token = await readFile(`${ACCOUNT}/token`, 'utf8');
  const ca = await readFile(`${ACCOUNT}/ca.crt`, 'utf8');
  return {
    server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    headers: { authorization: `Bearer ${token.trim()}` },
    tls: { ca },
    tlsFingerprint: ca,
  };
}
