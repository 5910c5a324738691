import { join } from 'node:path';
import { KIND_TABLE } from '../../../common/schema/kindTable.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { type ExecResult, tryExec } from '../../../local-cluster/support/exec.ts';
import { startTestCluster } from '../../../local-cluster/testCluster.ts';
import { applyFractions, mutatingPolicyVersion } from '../../../local-cluster/up/apply.ts';
import { RawApi } from './rawApi.ts';

const CRDS = join(import.meta.dirname, '../../../crds');

/** A real API server that serves the committed CRDs. */
export interface CrdCluster {
  readonly api: RawApi;
  readonly kubeconfigPath: string;
  readonly kubectlPath: string;
  /**
   * True if the admission policy that converts `cpus: 0.5` is installed. Servers before 1.34 do not
   * support that kind of policy.
   */
  readonly convertsFractions: boolean;
  /** Runs kubectl and returns its result for any exit code. Warnings are on standard error. */
  kubectl(args: readonly string[]): Promise<ExecResult>;
  stop(): Promise<void>;
}

export async function startCrdCluster(): Promise<CrdCluster> {
  const cluster = await startTestCluster({ controllerManager: false });
  const { kubectl } = await ensureAssets(['kubectl']);
  // Use a private cache: kubectl caches discovery by server address, and other clusters reuse the
  // ports.
  const cache = join(cluster.dir, 'kubectl-cache');
  const flags = ['--kubeconfig', cluster.kubeconfigPath, '--cache-dir', cache];
  await cluster.kubectl(['create', '-f', CRDS]);
  await cluster.kubectl([
    'wait',
    '--for=condition=Established',
    '--timeout=30s',
    ...KIND_TABLE.map(({ ref }) => `crd/${ref.plural}.${ref.group}`),
  ]);
  const convertsFractions = (await mutatingPolicyVersion(cluster.kubectl)) !== undefined;
  await applyFractions(cluster.kubectl);
  return {
    api: new RawApi(cluster.kubeconfigPath),
    kubeconfigPath: cluster.kubeconfigPath,
    kubectlPath: kubectl,
    convertsFractions,
    kubectl: (args) => tryExec(kubectl, [...flags, ...args]),
    stop: () => cluster.stop(),
  };
}
