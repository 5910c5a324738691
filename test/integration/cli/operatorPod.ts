import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { eventually } from '../operator/operatorCluster.ts';

const STAGES = join(REPOSITORY, 'local-cluster/nodes/kwokStages.yaml');
const NODE = 'mezzo-front';
const NAMESPACE = 'mezzo-system';

const forwardsTo = (port: number): string => `apiVersion: kwok.x-k8s.io/v1alpha1
kind: ClusterPortForward
metadata: {name: operator}
spec:
  forwards:
    - target: {address: 127.0.0.1, port: ${port}}
`;

/**
 * Creates a Pod that represents a local operator process. The Pod's simulated node forwards each of
 * the Pod's ports to `port`. Returns the forwarding process.
 */
export async function makeOperatorPod(
  cluster: TestCluster,
  { port, args }: { readonly port: number; readonly args: readonly string[] },
): Promise<ManagedProcess> {
  // An operator identifies itself by its host name, which in a Pod is the Pod's name.
  const name = hostname();
  const { kwok } = await ensureAssets(['kwok']);
  const [nodePort] = await freePorts(1);
  const config = join(cluster.dir, `${NODE}.yaml`);
  await writeFile(config, forwardsTo(port));
  await cluster.pki.issueTo(NODE, { commonName: `system:node:${NODE}`, hosts: ['127.0.0.1'] });
  const node = await startProcess({
    name: NODE,
    command: kwok,
    args: [
      `--kubeconfig=${cluster.kubeconfigPath}`,
      `--config=${config}`,
      `--config=${STAGES}`,
      `--manage-single-node=${NODE}`,
      // Without a lease the node is considered dead, and is recreated without its address.
      '--node-lease-duration-seconds=40',
      '--node-ip=127.0.0.1',
      `--node-port=${nodePort}`,
      `--server-address=127.0.0.1:${nodePort}`,
      `--tls-cert-file=${cluster.pki.path(`${NODE}.crt`)}`,
      `--tls-private-key-file=${cluster.pki.path(`${NODE}.key`)}`,
    ],
    dir: cluster.dir,
    lifetime: 'parent',
  });
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: NODE },
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
        daemonEndpoints: { kubeletEndpoint: { Port: nodePort } },
      },
    }),
  );
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: NAMESPACE },
      spec: {
        nodeName: NODE,
        tolerations: [{ operator: 'Exists' }],
        containers: [{ name: 'operator', image: 'operator', args }],
      },
    }),
  );
  await eventually(`Pod ${name} to run`, async () => {
    const phase = ['get', 'pod', name, '-n', NAMESPACE, '-o', 'jsonpath={.status.phase}'];
    return (await cluster.kubectl(phase)) === 'Running' ? true : undefined;
  });
  return node;
}
