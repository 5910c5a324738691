import { keyOf } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { NODE_CPUS } from '../../../local-cluster/nodes/kubelet.ts';
import { NAMESPACE } from '../../e2e/chart/cluster.ts';
import { listOf, quotaOf, roleOf, sleepers } from '../../e2e/chart/manifests.ts';
import { heldCpuMillis, inNamespace, type PodFilter } from '../guests/podHistory.ts';

// The users of a cluster with two nodes of 2 CPUs.

/** The role of Mezzo's own jobs. */
const JOBS = 'jobs';
/** These two are roles, and their admitted namespaces. */
export const SHOP = 'shop';
export const LIMITED = 'limited';
/** The roles in which work always waits. */
export const WAITING_ROLES = [JOBS, LIMITED];
/** The role of the work that must start after each step. */
const DUE = 'due';

/** The limit of the role `limited`. It is in memory, so only the limit keeps its Pods from a node. */
export const LIMIT_PODS = 2;
const POD_MIB = 32;
/** Less than an operator or the journal leaves. */
export const BACKLOG_MILLIS = 40;
/** Stays free on each node, for the due work. It is too little for any Pod of the chart. */
const SPARE_MILLIS = 1;

const isTaskOf =
  (role: string): PodFilter =>
  ({ metadata }) =>
    metadata.labels?.[LABEL.role] === role;

/** The roles whose usage is compared, and their Pods. */
export const CHARGED: Readonly<Record<string, PodFilter>> = {
  [JOBS]: isTaskOf(JOBS),
  [SHOP]: inNamespace(SHOP),
  [LIMITED]: inNamespace(LIMITED),
};

export const isArrival: PodFilter = ({ metadata }) => metadata.name.startsWith('arrival-');
export const isDue =
  (name = `${DUE}-`): PodFilter =>
  ({ metadata }) =>
    metadata.name.startsWith(name);
export const shouldLast: PodFilter = (pod) =>
  !inNamespace(NAMESPACE)(pod) && !isArrival(pod) && !isDue()(pod);

const podSpec = (cpuMillis: number, seconds = 86_400): Pod['spec'] => ({
  terminationGracePeriodSeconds: 1,
  containers: [
    {
      name: 'main',
      image: BUSYBOX_IMAGE,
      imagePullPolicy: 'Never',
      command: ['sleep', `${seconds}`],
      resources: { requests: { cpu: `${cpuMillis}m`, memory: `${POD_MIB}Mi` } },
    },
  ],
});

const podOf = (namespace: string, name: string, spec: Pod['spec']): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace },
  spec: { ...spec, restartPolicy: 'Never' },
});

const namespaceOf = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, annotations: { 'mezzo.dev/role': name } },
});

const deploymentOf = (namespace: string, replicas: number, cpuMillis: number): object => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: namespace, namespace },
  spec: {
    replicas,
    selector: { matchLabels: { app: namespace } },
    template: { metadata: { labels: { app: namespace } }, spec: podSpec(cpuMillis) },
  },
});

const preemptible = (name: string, instances: number, cpuMillis: number): object =>
  sleepers('ServiceJob', {
    name,
    role: JOBS,
    tier: 'preemptible',
    instances,
    cpus: `${cpuMillis}m`,
  });

/** The number of tasks in `TEAMS`. */
export const JOB_PODS = 4;

export const TEAMS = listOf(
  ...[JOBS, SHOP, LIMITED, DUE].map(roleOf),
  ...[SHOP, LIMITED].map(namespaceOf),
  quotaOf(LIMITED, { limits: { mem: `${LIMIT_PODS * POD_MIB}Mi` } }),
  sleepers('ServiceJob', { name: 'service', role: JOBS }),
  sleepers('AdhocJob', { name: 'batch', role: JOBS }),
  // Takes most of both nodes, so that few Pods are needed. All other requests are multiples of 5m.
  preemptible('large', 2, 1_350 - SPARE_MILLIS),
);

export const DEPLOYMENTS = listOf(
  deploymentOf(SHOP, 2, 150),
  deploymentOf(LIMITED, LIMIT_PODS, 100),
);

export const BACKLOG = listOf(preemptible('backlog', 100, BACKLOG_MILLIS));

/** A job and a Pod of an admitted namespace, which end at once. Their Pods' names begin with `name`. */
export function dueWork(step: number): { readonly name: string; readonly manifest: string } {
  const name = `${DUE}-${step}-`;
  const job = { name: `${name}job`, role: DUE, cpus: `${SPARE_MILLIS}m`, seconds: 0 };
  const pod = podOf(SHOP, `${name}pod`, podSpec(0, 0));
  return { name, manifest: listOf(sleepers('AdhocJob', job), pod) };
}

export const freeMillis = (pods: readonly Pod[], node: string): number =>
  NODE_CPUS * 1000 - heldCpuMillis(pods.filter(({ spec }) => spec.nodeName === node));

/** Returns a Pod that takes what the backlog has left of a node, unless nothing is left. */
export function fillerFor(pods: readonly Pod[], nodeName: string, step: number): readonly Pod[] {
  const cpuMillis = freeMillis(pods, nodeName) - SPARE_MILLIS;
  if (cpuMillis <= 0) return [];
  return [podOf('default', `filler-${step}-${nodeName}`, { ...podSpec(cpuMillis), nodeName })];
}

const ARRIVAL_MS = 250;
/** A Pod is deleted after this many later ones, so that the record stays small. */
const ARRIVALS_KEPT = 8;

/** Creates four Pods a second in the role that is at its limit. A slow answer delays no later Pod. */
export class Arrivals {
  /** The messages of the calls that failed. */
  readonly failures: string[] = [];
  readonly #api: KubeApi;
  readonly #created: Pod[] = [];
  readonly #calls: Promise<unknown>[] = [];
  readonly #timer = setInterval(() => this.#arrive(), ARRIVAL_MS);

  constructor(api: KubeApi) {
    this.#api = api;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#calls);
  }

  #arrive(): void {
    const call = this.#create(`arrival-${this.#calls.length}`);
    this.#calls.push(call.catch((error: unknown) => this.failures.push(String(error))));
  }

  async #create(name: string): Promise<void> {
    this.#created.push(await this.#api.create(PODS, podOf(LIMITED, name, podSpec(0))));
    const oldest = this.#created.length > ARRIVALS_KEPT ? this.#created.shift() : undefined;
    if (oldest === undefined) return;
    await this.#api.delete(PODS, keyOf(oldest)).catch((error: unknown) => {
      // Mezzo evicts a Pod that has avoided the gate.
      if (!isKubeError(error, 'notFound')) throw error;
    });
  }
}
