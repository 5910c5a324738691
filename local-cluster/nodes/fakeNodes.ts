import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { adminAccess, apiCall, createAll } from '../apiProbe.ts';
import { ensureAssets } from '../assets/ensure.ts';
import type { AssetOptions } from '../assets/types.ts';
import type { ControlPlane } from '../controlPlane.ts';
import { startProcess } from '../support/managedProcess.ts';
import { REPOSITORY } from '../support/paths.ts';
import { waitForStart } from '../support/waitForStart.ts';

export interface FakeNodes {
  readonly names: readonly string[];
  stop(): Promise<void>;
}

export interface FakeNodesOptions {
  readonly count?: number;
  /** The capacity of each node; by default 2 CPUs and 6 GiB, like the real nodes. */
  readonly allocatable?: Readonly<Record<string, string>> | undefined;
  /**
   * Duration of a node's lease. The lease is renewed after a quarter of this time. Default: 40
   * seconds, the same as a kubelet's.
   */
  readonly leaseSeconds?: number | undefined;
  /** The URL under which kwok reaches the API server. Default: the cluster's. */
  readonly server?: string | undefined;
  readonly assets?: AssetOptions;
}

const STAGES = join(REPOSITORY, 'local-cluster', 'nodes', 'kwokStages.yaml');
const ALLOCATABLE = { cpu: '2', memory: '6Gi', pods: '110', 'ephemeral-storage': '100Gi' };
const KUBELET_LEASE_SECONDS = 40;
const optionsOf = (leaseSeconds: number): string => `apiVersion: config.kwok.x-k8s.io/v1alpha1
kind: KwokConfiguration
options:
  manageNodesWithLabelSelector: mezzo.dev/fake-node=true
  nodeLeaseDurationSeconds: ${leaseSeconds}
  nodeLeaseParallelism: 8
  podPlayStageParallelism: 16
  nodePlayStageParallelism: 16
  cidr: 10.180.0.0/14
`;

/** Starts simulated nodes (kwok): Pods run, end and are deleted only in the API. */
export async function startFakeNodes(
  cluster: ControlPlane,
  options: FakeNodesOptions = {},
): Promise<FakeNodes> {
  const { count = 2, allocatable = ALLOCATABLE, leaseSeconds = KUBELET_LEASE_SECONDS } = options;
  const { kwok } = await ensureAssets(['kwok'], options.assets);
  const config = join(cluster.dir, 'kwok.yaml');
  await writeFile(config, optionsOf(leaseSeconds));
  const child = await startProcess({
    name: 'kwok',
    command: kwok,
    args: [
      `--kubeconfig=${cluster.kubeconfigPath}`,
      `--master=${options.server ?? cluster.url}`,
      `--config=${config}`,
      `--config=${STAGES}`,
    ],
    dir: cluster.dir,
    lifetime: cluster.lifetime,
  });
  const names = Array.from({ length: count }, (_, index) => `mezzo-fake-${index + 1}`);
  const access = adminAccess(cluster);
  try {
    const nodes = names.map((name, index) => node(name, index, allocatable));
    await createAll(access, '/api/v1/nodes', nodes);
    const selector = encodeURIComponent('mezzo.dev/fake-node=true');
    const ready = async () => {
      const path = `/api/v1/nodes?labelSelector=${selector}`;
      const { items } = JSON.parse((await apiCall(access, { path })).body) as NodeList;
      const readyCount = items.filter(isReady).length;
      if (readyCount >= count) return true;
      throw new Error(`${readyCount} of ${count} Ready`);
    };
    await waitForStart('simulated nodes to be Ready', ready, {
      pollMs: Math.max(300, count), // the response is several kilobytes per node
      processes: [child],
    });
  } catch (error) {
    await child.stop();
    throw error;
  }
  return { names, stop: () => child.stop() };
}

interface NodeList {
  readonly items: readonly {
    status: { conditions?: readonly { type: string; status: string }[] };
  }[];
}

const isReady = (item: NodeList['items'][number]): boolean =>
  item.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ??
  false;

function node(name: string, index: number, allocatable: Readonly<Record<string, string>>): object {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: {
        'mezzo.dev/fake-node': 'true',
        'kubernetes.io/hostname': name,
        'kubernetes.io/os': 'linux',
        'kubernetes.io/arch': 'amd64',
        'topology.kubernetes.io/region': 'local',
        'topology.kubernetes.io/zone': `zone-${String.fromCharCode(97 + (index % 3))}`,
      },
    },
    status: { allocatable, capacity: allocatable },
  };
}
