// Reads the cluster that frameworks share with the Deployment of `installShop`.

import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type ChartCluster, killInPod, NAMESPACE } from '../../e2e/chart/cluster.ts';
import type { ExampleRun } from '../guests/exampleDrill.ts';
import { heldCpuMillis, inNamespace, isRunning, type PodFilter } from '../guests/podHistory.ts';
import { WEB_CPU_MILLIS } from './install.ts';

export const NODES = ['mezzo-node-1', 'mezzo-node-2'];
export const NODE_CPU_MILLIS = 2_000;

export const isTask: PodFilter = ({ metadata }) => metadata.labels?.[LABEL.framework] !== undefined;
export const isWeb = inNamespace('shop');

export const runningCpuMillis = (pods: readonly Pod[], filter: PodFilter): number =>
  heldCpuMillis(pods.filter(isRunning).filter(filter));

export const isFull = (pods: readonly Pod[]): boolean =>
  NODES.every(
    (node) =>
      runningCpuMillis(pods, ({ spec }) => spec.nodeName === node) >
      NODE_CPU_MILLIS - WEB_CPU_MILLIS,
  );

interface Leader {
  /** Names the process, so it also changes if the same Pod leads again. */
  readonly identity: string;
  readonly kill: () => Promise<void>;
}

export async function findLeader(cluster: ChartCluster, { history }: ExampleRun): Promise<Leader> {
  const holders = '--output=jsonpath={..holderIdentity}';
  const identity = await cluster.kubectl(['get', 'lease', '-n', NAMESPACE, holders]);
  const pod = history.at(-1)?.pods.find(({ metadata }) => identity.includes(metadata.name));
  return { identity, kill: () => killInPod(cluster, pod?.metadata.uid ?? '', 'operator.mjs') };
}
