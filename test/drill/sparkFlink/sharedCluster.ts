// Fills the cluster with a Deployment, and reads how frameworks share the cluster with it.

import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { type ChartCluster, killInPod, NAMESPACE } from '../../e2e/chart/cluster.ts';
import type { ExampleRun } from '../guests/exampleDrill.ts';
import { heldCpuMillis, inNamespace, isRunning, type PodFilter } from '../guests/podHistory.ts';

export const NODES = ['mezzo-node-1', 'mezzo-node-2'];
export const NODE_CPU_MILLIS = 2_000;
export const WEB_CPU_MILLIS = 200;

/** Starts a Deployment that wants the whole cluster, in a role of its own. */
export async function installShop(cluster: ChartCluster): Promise<void> {
  await cluster.apply(`
apiVersion: v1
kind: Namespace
metadata: {name: shop, annotations: {mezzo.dev/role: shop}}
---
{apiVersion: mezzo.dev/v1alpha1, kind: Role, metadata: {name: shop}, spec: {path: shop}}`);
  await admitNamespace(cluster, 'shop');
  await cluster.apply(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 20
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: web, image: "${BUSYBOX_IMAGE}", command: [sleep, 1d], resources: {requests: {cpu: ${WEB_CPU_MILLIS}m, memory: 16Mi}}}`);
}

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
