import type { SpreadConstraint } from '../../../common/model/podRules.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  POOLS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { type FakeApiServer, tolerant } from '../../support/fakeApiServer.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import { collectOrphans, setNodeReady } from '../fleet.ts';
import type { FrameworkHabits } from '../frameworkJobs.ts';
import { wasAdmitted } from '../guests/guestFacts.ts';
import { keyOf, NAMESPACE, TOLERANT_UPDATE } from '../jobs.ts';
import { NEVER_STOPS, type NodeDefect, type SeededKubelets } from '../kubelet.ts';
import { sum } from './facts/amounts.ts';
import { isReadyPod } from './facts/podRecord.ts';
import { type Labels, readCluster } from './observed/cluster.ts';

export const TOPOLOGY = { host: 'kubernetes.io/hostname', zone: 'topology.kubernetes.io/zone' };
export const GRACE_SECONDS = 2;

/** A required term that selects the Pods with the label `app`. */
interface AppTerm {
  readonly app: string;
  readonly per: keyof typeof TOPOLOGY;
}

export interface PodPlan {
  readonly name: string;
  readonly cpus: number;
  readonly memGi?: number;
  readonly gpus?: number;
  /** A label that several jobs may share. The label `app` is the name. */
  readonly team?: string;
  readonly tolerates?: readonly string[];
  readonly nodeSelector?: Labels;
  readonly pools?: readonly string[];
  readonly hostPort?: number;
  readonly near?: AppTerm;
  readonly avoids?: AppTerm;
  readonly spreads?: readonly SpreadConstraint[];
  /** If true, the Pod stays in Terminating once it is deleted. */
  readonly neverStops?: boolean;
  /** The Pod succeeds after this time. By default it runs until it is stopped. */
  readonly runSeconds?: number;
  /** The Pod needs this time to stop, and its grace period allows for that. */
  readonly stopSeconds?: number;
}

export interface JobPlan extends PodPlan {
  readonly role: string;
  readonly instances: number;
  readonly tier?: 'production' | 'preemptible' | 'revocable';
  readonly priority?: number;
  readonly isAdhoc?: boolean;
  /** If true, a Deployment or a batch Job creates the Pods. */
  readonly isGuest?: boolean;
  /** If set, an external framework launches the tasks. */
  readonly framework?: FrameworkHabits;
  /** If true, the Deployment has the default strategy. Otherwise it stops a Pod first. */
  readonly surges?: boolean;
  /** If true, the Deployment has `maxUnavailable: 0`. */
  readonly staysWhole?: boolean;
  /** Another controller of the guests. One of the instances of `Spark` is the driver. */
  readonly owner?: 'Database' | 'Workflow' | 'Spark';
  /** The annotations of the guests. */
  readonly annotations?: Labels;
  readonly minAvailable?: number;
  readonly onePer?: keyof typeof TOPOLOGY;
  /** Further fields of the job's spec. */
  readonly spec?: object;
}

export interface NodePlan {
  readonly name: string;
  readonly cpus: number;
  readonly zone?: string;
  readonly gpus?: number;
  readonly taint?: string;
  readonly labels?: Labels;
}

export const KINDS = {
  role: ROLES,
  quota: QUOTAS,
  pool: POOLS,
  reservation: RESERVATIONS,
  budget: DISRUPTION_BUDGETS,
  service: SERVICE_JOBS,
  adhoc: ADHOC_JOBS,
  cron: CRON_JOBS,
  window: MAINTENANCE_WINDOWS,
  pod: PODS,
  node: NODES,
} as const;
type Target = { readonly of: keyof typeof KINDS; readonly name: string };

/** Something that a user or a machine does to the cluster. */
export type Change =
  | ({ readonly kind: 'node' } & NodePlan)
  | ({ readonly kind: 'job' } & JobPlan)
  | ({ readonly kind: 'foreignPod'; readonly node: string } & PodPlan)
  | ({ readonly kind: 'create' | 'edit'; readonly spec: object } & Target)
  | ({ readonly kind: 'delete' } & Target)
  /** A value of null removes the label. */
  | ({ readonly kind: 'label'; readonly labels: Record<string, string | null> } & Target)
  /** By default the node has been silent for so long that its tasks are declared lost immediately. */
  | { readonly kind: 'nodeDies'; readonly name: string; readonly awaySeconds?: number }
  | { readonly kind: 'nodeBreaks'; readonly name: string; readonly defect: NodeDefect }
  /** A service is updated to another size. */
  | ({ readonly kind: 'resize' } & Pick<PodPlan, 'name' | 'cpus' | 'gpus'>)
  | {
      readonly kind: 'restart' | 'nodeLeaves' | 'nodeReturns' | 'nodeIsRepaired';
      readonly name: string;
    };

export const editService = (name: string, spec: object): Change => ({
  kind: 'edit',
  of: 'service',
  name,
  spec,
});

export const cordon = (name: string, unschedulable = true): Change => ({
  kind: 'edit',
  of: 'node',
  name,
  spec: { unschedulable },
});

export const taintsFor = (key: string | undefined): readonly object[] =>
  key === undefined ? [] : [{ key, value: 'yes', effect: 'NoSchedule' }];

const keyFor = (ref: ResourceRef, name: string) =>
  ref.namespaced ? { name, namespace: NAMESPACE } : { name };

export function applyChange(api: FakeApiServer, kubelets: SeededKubelets, change: Change): void {
  const { name } = change;
  const create = (ref: ResourceRef, spec: object, metadata: object = {}): void => {
    const type = ref.group === 'mezzo.dev' && { apiVersion: API_VERSION, kind: ref.kind };
    const object = { ...type, metadata: { ...keyFor(ref, name), ...metadata }, spec };
    api.create(ref, object, { by: 'user' });
  };
  const edit = (ref: ResourceRef, patch: object): void =>
    tolerant(() => api.patch(ref, keyFor(ref, name), 'merge', patch, { by: 'user' }));
  switch (change.kind) {
    case 'node':
      return kubelets.addNode(buildNode(change));
    case 'job':
      return create(change.isAdhoc ? ADHOC_JOBS : SERVICE_JOBS, buildJobSpec(change));
    case 'foreignPod': {
      const { metadata, spec } = buildPodTemplate(change);
      if (hasRoom(api, change)) create(PODS, { ...spec, nodeName: change.node }, metadata);
      return;
    }
    case 'create':
      return create(KINDS[change.of], change.spec);
    case 'edit':
      return edit(KINDS[change.of], { spec: change.spec });
    case 'label':
      return edit(KINDS[change.of], { metadata: { labels: change.labels } });
    case 'delete':
      return tolerant(() => api.delete(KINDS[change.of], keyFor(KINDS[change.of], name)));
    case 'restart':
      return edit(SERVICE_JOBS, { spec: { update: { restart: String(api.clock.nowMs()) } } });
    case 'resize':
      return edit(SERVICE_JOBS, { spec: resizePatch(api, change) });
    case 'nodeDies':
      kubelets.cutOff(name);
      setNodeReady(api, name, 'Unknown', api.clock.nowMs() - 1000 * (change.awaySeconds ?? 3_600));
      markPodsUnready(api, name);
      return evictGuestsByTaint(api, name);
    case 'nodeBreaks':
      return kubelets.setDefect(name, change.defect);
    case 'nodeIsRepaired':
      return kubelets.setDefect(name, undefined);
    case 'nodeLeaves':
      kubelets.remove(name);
      api.delete(NODES, { name }, { by: 'cloud' });
      return collectOrphans(api, name, 3_000);
    case 'nodeReturns':
      setNodeReady(api, name, 'True', api.clock.nowMs());
      return kubelets.comeBack(name, true);
  }
}

/** Returns the Pod template with other CPUs and GPUs. */
export function resized(template: PodTemplateSpec, { cpus, gpus }: PodPlan): PodTemplateSpec {
  const containers = template.spec.containers.map((container) => {
    const requests = {
      ...container.resources?.requests,
      cpu: `${cpus * 1000}m`,
      ...(gpus && { 'nvidia.com/gpu': String(gpus) }),
    };
    return { ...container, resources: { requests, limits: requests } };
  });
  return { ...template, spec: { ...template.spec, containers } };
}

function resizePatch(api: FakeApiServer, plan: PodPlan): object {
  const job = api.peek(SERVICE_JOBS, keyFor(SERVICE_JOBS, plan.name));
  const { podTemplate } =
    (job as { spec: { podTemplate?: PodTemplateSpec } } | undefined)?.spec ?? {};
  if (podTemplate !== undefined) return { podTemplate: resized(podTemplate, plan) };
  return { template: { resources: { cpus: `${plan.cpus * 1000}m` } } };
}

/** Whether kube-scheduler would find the CPUs of a foreign Pod. It ignores reservations. */
function hasRoom(api: FakeApiServer, { node, cpus }: PodPlan & { node: string }): boolean {
  const { agents, pods } = readCluster(api);
  const agent = agents.find(({ name }) => name === node);
  const used = sum(pods, (pod) => (pod.node === node ? pod.amounts.cpus : 0));
  return agent?.isReady === true && used + cpus * 1000 <= (agent.allocatable.cpus ?? 0);
}

function markPodsUnready(api: FakeApiServer, node: string): void {
  const lastTransitionTime = isoTime(api.clock.nowMs());
  const patch = {
    status: { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime }] },
  };
  for (const pod of [...api.all(PODS)] as Pod[])
    if (pod.spec.nodeName === node && isReadyPod(pod))
      api.patch(PODS, keyOf(pod), 'merge', patch, { subresource: 'status', by: 'node-controller' });
}

function evictGuestsByTaint(api: FakeApiServer, node: string): void {
  for (const pod of [...api.all(PODS)] as Pod[])
    if (pod.spec.nodeName === node && wasAdmitted(pod))
      api.delete(PODS, keyOf(pod), { by: 'node-controller' });
}

function buildNode({
  name,
  cpus,
  zone = 'a',
  gpus,
  taint,
  labels,
}: NodePlan): ReturnType<typeof nodeOf> {
  const amounts = { cpu: String(cpus), memory: `${2 * cpus}Gi`, pods: '110' };
  return nodeOf(name, { ...amounts, ...(gpus && { 'nvidia.com/gpu': String(gpus) }) }, {
    metadata: { name, labels: { [TOPOLOGY.host]: name, [TOPOLOGY.zone]: zone, ...labels } },
    spec: { taints: taintsFor(taint) },
  } as object);
}

const labelsFor = ({ name, team }: PodPlan): Labels => ({ app: name, ...(team && { team }) });
const memoryFor = ({ memGi }: PodPlan): string => (memGi === undefined ? '64Mi' : `${memGi}Gi`);
const graceFor = ({ stopSeconds = 0 }: PodPlan): number => stopSeconds + GRACE_SECONDS;

function scriptFor({ runSeconds, stopSeconds }: PodPlan): object {
  const env = Object.entries({ SIM_DURATION_SECONDS: runSeconds, SIM_STOP_SECONDS: stopSeconds })
    .filter(([, seconds]) => seconds !== undefined)
    .map(([name, seconds]) => ({ name, value: String(seconds) }));
  return env.length === 0 ? {} : { env };
}

export function buildPodTemplate(plan: PodPlan): PodTemplateSpec {
  const { cpus, gpus, hostPort, near, avoids, tolerates } = plan;
  const required = ({ app, per }: AppTerm): object => ({
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: TOPOLOGY[per], labelSelector: { matchLabels: { app } } },
    ],
  });
  const requests = {
    cpu: `${cpus * 1000}m`,
    memory: memoryFor(plan),
    ...(gpus && { 'nvidia.com/gpu': String(gpus) }),
  };
  const container = {
    name: 'main',
    image: 'app:1',
    ...scriptFor(plan),
    resources: { requests, limits: requests },
    ...(hostPort && { ports: [{ containerPort: hostPort, hostPort }] }),
  };
  const affinity = {
    ...(near && { podAffinity: required(near) }),
    ...(avoids && { podAntiAffinity: required(avoids) }),
  };
  return {
    metadata: {
      labels: labelsFor(plan),
      ...(plan.neverStops && { annotations: { [NEVER_STOPS]: 'true' } }),
    },
    spec: {
      containers: [container],
      terminationGracePeriodSeconds: graceFor(plan),
      ...((near ?? avoids) && { affinity }),
      ...(plan.nodeSelector && { nodeSelector: plan.nodeSelector }),
      ...(plan.spreads && { topologySpreadConstraints: plan.spreads }),
      ...(tolerates && { tolerations: tolerates.map((key) => ({ key, operator: 'Exists' })) }),
    },
  };
}

export function buildJobSpec(plan: JobPlan): object {
  const { role, instances, tier = 'preemptible', priority = 0, minAvailable, onePer } = plan;
  const { gpus, hostPort, near, avoids, spreads, tolerates, neverStops } = plan;
  const template = {
    image: 'app:1',
    ...scriptFor(plan),
    labels: labelsFor(plan),
    resources: { cpus: `${plan.cpus * 1000}m`, mem: memoryFor(plan) },
    killGraceSeconds: graceFor(plan),
  };
  const needsPodTemplate =
    plan.nodeSelector !== undefined ||
    [gpus, hostPort, near, avoids, spreads, tolerates, neverStops].some(Boolean);
  return {
    role,
    instances,
    tier,
    priority,
    ...(needsPodTemplate ? { podTemplate: buildPodTemplate(plan) } : { template }),
    ...(plan.pools && { pools: plan.pools }),
    ...(onePer && {
      constraints: [{ attribute: TOPOLOGY[onePer], operator: 'MaxPerValue', limit: 1 }],
    }),
    ...(!plan.isAdhoc && { update: { watchSeconds: 0, maxSurge: 0, ...TOLERANT_UPDATE } }),
    ...(!plan.isAdhoc && minAvailable !== undefined && { sla: { minAvailable } }),
    ...plan.spec,
  };
}
