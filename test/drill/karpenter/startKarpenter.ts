import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { goModuleDir } from '../../../local-cluster/assets/goBuild.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import { httpReady } from '../../../local-cluster/support/httpReady.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';

export const NODE_CPUS = 10;
/** Longer than Karpenter needs to order a node for a new Pod. */
export const QUIET_MS = 12_000;
export const ZONE = 'topology.kubernetes.io/zone';

const instanceType = (name: string, price: number, more: object = {}) => ({
  name,
  architecture: 'amd64',
  operatingSystems: ['linux'],
  resources: {
    cpu: String(NODE_CPUS + 0.5),
    memory: '64Gi',
    'ephemeral-storage': '100Gi',
    ...more,
  },
  offerings: ['a', 'b', 'c'].map((zone) => ({
    price,
    requirements: [
      { key: 'karpenter.sh/capacity-type', operator: 'In', values: ['on-demand'] },
      { key: ZONE, operator: 'In', values: [zone] },
    ],
  })),
});

const NODE_POOL = `
apiVersion: karpenter.kwok.sh/v1alpha1
kind: KWOKNodeClass
metadata: {name: default}
spec: {nodeRegistrationDelay: 5s}
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata: {name: default}
spec:
  template:
    metadata: {labels: {mezzo.dev/fake-node: 'true'}}
    spec:
      nodeClassRef: {group: karpenter.kwok.sh, kind: KWOKNodeClass, name: default}
      requirements: [{key: kubernetes.io/os, operator: In, values: [linux]}]
  limits: {cpu: 500}
  disruption: {consolidateAfter: 10s, budgets: [{nodes: 100%}]}
`;

/** Starts Karpenter with one pool of simulated nodes: of the types `plain` and `gpu`, in three zones. */
export async function startKarpenter(
  cluster: TestCluster,
  command: string,
): Promise<ManagedProcess> {
  const sources = await goModuleDir('karpenter', 'sigs.k8s.io/karpenter');
  for (const folder of ['kwok/charts/crds', 'kwok/apis/crds'])
    await cluster.kubectl(['create', '--validate=false', '-f', join(sources, folder)]);
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all']);
  await cluster.apply(NODE_POOL);
  const types = join(cluster.dir, 'instance-types.json');
  await writeFile(
    types,
    JSON.stringify([instanceType('plain', 1), instanceType('gpu', 5, { 'nvidia.com/gpu': '2' })]),
  );
  const [healthPort, metricsPort] = await freePorts(2);
  const child = await startProcess({
    name: 'karpenter',
    command,
    args: [
      '--disable-leader-election',
      `--instance-types-file-path=${types}`,
      `--health-probe-port=${healthPort}`,
      `--metrics-port=${metricsPort}`,
    ],
    env: { KUBECONFIG: cluster.kubeconfigPath },
    dir: cluster.dir,
    lifetime: 'parent',
  });
  await httpReady('Karpenter', `http://127.0.0.1:${healthPort}/readyz`, child);
  return child;
}
