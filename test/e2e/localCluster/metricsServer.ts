import { join } from 'node:path';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { waitForStart } from '../../../local-cluster/support/waitForStart.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';

const NAME = 'metrics-server';
const NAMESPACE = 'kube-system';
const VERSION = 'v1beta1';
const GROUP = 'metrics.k8s.io';

/**
 * Lets the API server reach an aggregated server on this machine directly, through the Service's
 * endpoints. The Service's own address would be routed through a node.
 */
export const ROUTED_BY_ENDPOINTS = '--enable-aggregator-routing=true';

/**
 * Starts metrics-server, which reports Pod usage to autoscalers. Resolves when it has scraped the
 * nodes.
 */
export async function startMetricsServer(cluster: TestCluster): Promise<ManagedProcess> {
  const { dir, advertiseAddress, kubeconfigPath, pki } = cluster;
  const { 'metrics-server': command } = await ensureAssets([NAME]);
  const [port = 0] = await freePorts(1);
  const access = ['kubeconfig', 'authentication-kubeconfig', 'authorization-kubeconfig'];
  const server = await startProcess({
    name: NAME,
    command,
    dir,
    lifetime: 'parent',
    args: [
      ...access.map((flag) => `--${flag}=${kubeconfigPath}`),
      `--bind-address=${advertiseAddress}`,
      `--secure-port=${port}`,
      `--cert-dir=${join(dir, NAME)}`,
      `--kubelet-certificate-authority=${pki.path('ca.crt')}`,
      '--kubelet-preferred-address-types=InternalIP',
      '--metric-resolution=10s', // the minimum allowed
      '--kubelet-request-timeout=9s',
    ],
  });
  await cluster.apply(JSON.stringify(registration(advertiseAddress, port)));
  const answers = async () =>
    (await cluster.kubectl(['get', '--raw', `/apis/${GROUP}/${VERSION}/nodes`])).includes(
      'usage',
    ) || undefined;
  await waitForStart(NAME, answers, { processes: [server], pollMs: 1_000 });
  return server;
}

function registration(address: string, port: number): object {
  const metadata = { name: NAME, namespace: NAMESPACE };
  const labels = { 'kubernetes.io/service-name': NAME };
  const items = [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { ports: [{ name: 'https', port: 443 }] },
    },
    // API servers before 1.34 look for the address here.
    {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { ...metadata, labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
      subsets: [{ addresses: [{ ip: address }], ports: [{ name: 'https', port }] }],
    },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...metadata, labels },
      addressType: 'IPv4',
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
      ports: [{ name: 'https', port, protocol: 'TCP' }],
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: `${VERSION}.${GROUP}` },
      spec: {
        group: GROUP,
        version: VERSION,
        service: { ...metadata, port: 443 },
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
      },
    },
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}
