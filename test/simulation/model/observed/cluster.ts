import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import type { PodAffinity, PodRules } from '../../../../common/model/podRules.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type JobObject,
  POOLS,
  type PoolObject,
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  type ReservationObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../../support/fakeApiServer.ts';
import { type FrameworkHabits, frameworkJobs, habitsOf } from '../../frameworkJobs.ts';
import {
  hasNamedTier,
  hasPromisedQuota,
  isFragileStep,
  isGated,
  isIrreplaceable,
  isLostGuest,
  isOfService,
  wasAdmitted,
} from '../../guests/guestFacts.ts';
import { guestJobs, instanceOf, jobNameOf, rolloutNodesOf } from '../../guests/guestJobs.ts';
import { type RolloutFacts, readRollout } from '../../guests/rolloutFacts.ts';
import { isLost, isMezzo, isTerminal, placeOf, roleOf } from '../../podFacts.ts';
import type { BudgetObject } from '../disruptionController.ts';
import { type Amounts, perResource, type Resource, readAmounts, sum } from '../facts/amounts.ts';
import { DEFAULT_POOL, type NodePool, poolFor, poolsRequiredBy } from '../facts/nodePools.ts';
import { type Quota, quotasIn, readQuota } from '../facts/quotaRules.ts';

// The cluster as the reference sees it. It is read from specs, Nodes and Pods. The operator's
// statuses are included only as claims, which the judges check.

export type Labels = { readonly [name: string]: string };
type JobStatus = NonNullable<ServiceJobObject['status']>;
export type PreemptionRecord = NonNullable<JobStatus['preemptions']>[number];

/** A required term of Pod affinity or anti-affinity. */
export interface Term {
  readonly topologyKey: string;
  readonly labels: Labels;
}

/** The properties that a Pod and a job's template have in common. */
interface Shape {
  readonly labels: Labels;
  readonly amounts: Amounts;
  readonly ports: readonly number[];
  readonly antiAffinity: readonly Term[];
}

export interface Job extends Shape {
  readonly name: string;
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
  readonly mayPreempt: boolean;
  readonly isGuest?: boolean;
  readonly framework?: FrameworkHabits | undefined;
  /** True if the tasks end by themselves, as those of an AdhocJob or a batch Job do. */
  readonly isAdhoc?: boolean;
  /**
   * True for a service that had all its tasks when accumulation began, and was not preempted since.
   */
  readonly isEstablished?: boolean;
  /** True while the job may not preempt, because too many of its attempts were abandoned. */
  readonly isPaused?: boolean;
  readonly instances: number;
  /** The tasks that a service needs to serve, to be drained and to roll out. Other work needs 0. */
  readonly needed?: number;
  /** The tasks that a service of guests needs outside of a rollout. Default: one. */
  readonly minimum?: number;
  /** Set for guests of several revisions. */
  readonly rollout?: RolloutFacts | undefined;
  /** True for guests whose tier nobody has named. */
  readonly isUnnamed?: boolean;
  /** The last Pods of a ServiceJob, which no fair share takes: one, or its gang's minimum. */
  readonly last?: number;
  /** See `isFragileStep`. */
  readonly isFragile?: boolean;
  /** Keys of the taints that the job tolerates. */
  readonly tolerates: readonly string[];
  readonly nodeSelector?: Labels | undefined;
  /** The job's own list of pools. */
  readonly poolList?: readonly string[] | undefined;
  readonly affinity: readonly Term[];
  readonly maxPerValue: readonly { readonly attribute: string; readonly limit: number }[];
  /** Set while a service is being updated. `held` is the size of its tasks when that began. */
  readonly update?: { readonly held: Amounts };
  /** The nodes on which the rollout of a guest keeps the room of an old Pod for its successor. */
  readonly rolloutNodes?: readonly string[];
  /** The sizes of the replicas that are leaving, or whose room is held for their successors. */
  readonly vacated?: readonly Amounts[];
  /** The sizes of a guest's Pods, which differ in a rollout. */
  readonly sizes?: readonly Amounts[];
  readonly status: Pick<JobStatus, 'conditions' | 'pending' | 'preemptions' | 'gathering'>;
}

/** A Pod that has not ended. */
export interface LivePod extends Shape {
  readonly name: string;
  /** The replacement of a preempted task may have the same name. */
  readonly uid?: string;
  readonly instance?: number;
  readonly node: string;
  /** Undefined for a foreign Pod. */
  readonly task?: { readonly job: string; readonly role: string; readonly tier: string };
  /** Set if this is no Pod, but stands for the room that is held for that job. */
  readonly holdFor?: string;
  /** True for a guest that is essential by itself. */
  readonly isIrreplaceable?: boolean;
  readonly isFragile?: boolean;

  /** The part of `amounts` that is charged to reservations. */
  readonly reserved: Amounts;
  /** A terminating Pod becomes `stuck` if it remains well beyond its grace period. */
  readonly state: 'starting' | 'running' | 'terminating' | 'stuck' | 'lost';
}

export interface Agent {
  readonly name: string;
  readonly labels: Labels;
  readonly allocatable: Amounts;
  readonly isReady: boolean;
  readonly isCordoned: boolean;
  /** Keys of the taints that keep Pods away. */
  readonly taints: readonly string[];
  readonly pool?: NodePool;
}

export interface Reservation {
  readonly name: string;
  readonly role: string;
  readonly parent: string | undefined;
  readonly amounts: Amounts;
  readonly selector: Labels;
  readonly count: number;
  /** The agents that the operator has chosen. `judgeReservations` checks the choice. */
  readonly nodes: readonly string[];
  /** A claim of the status, which `judgeSuspensions` checks. */
  readonly awaitsQuota?: boolean;
  /** Also such a claim: the nodes on which the idle room has not fully returned. */
  readonly suspended?: readonly string[];
}

/** One reservation on one node, less the parts that its refinements take. */
export interface Pool {
  /** The name of the Reservation, if that is suspended on the node. */
  readonly suspendedAs?: string | undefined;
  readonly node: string;
  readonly role: string;
  readonly amounts: Amounts;
}

export interface Budget {
  readonly name: string;
  readonly labels: Labels;
  readonly allowed: number;
  /** The number of ready Pods that it demands. */
  readonly desired?: number;
  /** True if the spec can never refuse an eviction. */
  readonly allowsAll?: boolean;
}

export interface Cluster {
  readonly agents: readonly Agent[];
  readonly pods: readonly LivePod[];
  /**
   * The guests that were admitted without a node. They count only in limits, also in those of
   * `pools`.
   */
  readonly unplaced?: readonly (LivePod & { readonly pools?: readonly string[] })[];
  readonly jobs: readonly Job[];
  readonly quotas: readonly Quota[];
  readonly reservations: readonly Reservation[];
  readonly pools: readonly Pool[];
  readonly budgets: readonly Budget[];
  /** If a Reservation waits for quota: the cluster before any supposed change, with the Quotas in effect. */
  readonly origin?: Cluster | undefined;
}

export const matches = (selector: Labels, labels: Labels): boolean =>
  Object.entries(selector).every(([name, value]) => labels[name] === value);

export const poolOf = (agent: Agent | undefined): NodePool => agent?.pool ?? DEFAULT_POOL;

/** Returns one pool as a cluster of its own, with the quotas of that pool. */
export function onlyPool<Whole extends Cluster>(cluster: Whole, pool: string): Whole {
  const agents = cluster.agents.filter((agent) => poolOf(agent).name === pool);
  const pods = cluster.pods.filter(({ node }) => agents.some(({ name }) => name === node));
  const unplaced = (cluster.unplaced ?? []).filter(({ pools }) => pools?.includes(pool));
  return { ...cluster, agents, pods, unplaced, quotas: quotasIn(cluster.quotas, pool) };
}

export const isActive = ({ state }: LivePod): boolean =>
  state === 'starting' || state === 'running';

export const ownerOf = <Owner extends Job>(
  { jobs }: { readonly jobs: readonly Owner[] },
  { task }: LivePod,
): Owner | undefined => jobs.find(({ name }) => name === task?.job);

/** Counts the instances without a Pod. A terminating task occupies its instance; a guest does not. */
export const waitingCount = ({ pods }: Cluster, job: Job): number =>
  job.instances -
  pods.filter(
    (pod) => pod.task?.job === job.name && (job.isGuest ? isActive(pod) : pod.state !== 'lost'),
  ).length;

export const recordsOf = (workload: unknown): readonly PreemptionRecord[] =>
  (workload as ServiceJobObject | undefined)?.status?.preemptions ?? [];

export const isOpen = ({ phase }: PreemptionRecord): boolean =>
  phase !== 'Completed' && phase !== 'Abandoned';

/** Takes every Quota as it is written, and knows no updates. `Observer` knows both better. */
export function readCluster(api: FakeApiServer): Cluster {
  const all = <T extends KubeObject>(ref: ResourceRef): T[] => [...api.all(ref)] as T[];
  const roles = all<RoleObject>(ROLES);
  const reservations = all<ReservationObject>(RESERVATIONS).map(readReservation);
  const pods = all<Pod>(PODS);
  const cluster: Cluster = {
    agents: all<Node>(NODES).map((node) => readAgent(node, all<PoolObject>(POOLS))),
    pods: pods
      .filter((pod) => !isTerminal(pod) && !isGated(pod) && (isMezzo(pod) || placeOf(pod) !== ''))
      .map((pod) => readPod(pod, api)),
    unplaced: pods.filter(hasPromisedQuota).map((pod) => ({
      ...readPod(pod, api),
      pools: poolsRequiredBy(all<PoolObject>(POOLS), pod),
    })),
    jobs: [...all<ServiceJobObject>(SERVICE_JOBS), ...all<ServiceJobObject>(ADHOC_JOBS)]
      .concat(frameworkJobs(api))
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map((job): Job => ({ ...readJob(job, roles), last: lastPodsOf(api, job) }))
      .concat(
        guestJobs(api)
          .map((job) => ({ job, rollout: readRollout(api, job.pods) }))
          .map(({ job, rollout }) => ({
            ...readJob(job, roles),
            isGuest: true,
            isFragile: isFragileStep(api, job.spec.podTemplate as unknown as Pod),
            isUnnamed: !hasNamedTier(api, job.spec.podTemplate as unknown as Pod),
            needed: Math.max(
              isOfService(job.spec.podTemplate as unknown as Pod) ? neededBy(job) : 0,
              rollout?.needed ?? 0,
            ),
            minimum: neededBy(job),
            rollout,
            sizes: job.pods.map(({ spec }) => readShape({}, spec).amounts),
            rolloutNodes: rolloutNodesOf(api, job.metadata.name),
          })),
      ),
    quotas: all<QuotaObject>(QUOTAS).map(({ spec }) => readQuota(spec.role, spec)),
    reservations,
    pools: readPools(reservations),
    // The budget that a job owns does not protect its tasks from preemption.
    budgets: all<BudgetObject>(DISRUPTION_BUDGETS)
      .filter(({ metadata }) => metadata.ownerReferences === undefined)
      .map(({ metadata, spec, status }) => ({
        name: `${metadata.namespace}/${metadata.name}`,
        labels: spec.selector.matchLabels,
        allowed: status?.disruptionsAllowed ?? 0,
        desired: status?.desiredHealthy ?? 0,
        allowsAll: spec.minAvailable === 0,
      })),
  };
  if (!reservations.some((each) => each.awaitsQuota || each.suspended?.length)) return cluster;
  const quotas = all<QuotaObject>(QUOTAS).map(({ spec, status }) =>
    readQuota(spec.role, status?.inEffect ?? {}),
  );
  return { ...cluster, origin: { ...cluster, quotas } };
}

export function readAgent({ metadata, spec, status }: Node, pools: readonly PoolObject[]): Agent {
  return {
    name: metadata.name,
    labels: { ...metadata.labels, hostname: metadata.name },
    allocatable: readAmounts(status?.allocatable),
    isReady: status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True',
    isCordoned: spec?.unschedulable === true,
    taints: (spec?.taints ?? []).map(({ key }) => key),
    pool: poolFor(pools, metadata.labels),
  };
}

const readTerms = (affinity: PodAffinity | undefined): readonly Term[] =>
  (affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) => ({
    topologyKey: term.topologyKey,
    labels: term.labelSelector?.matchLabels ?? {},
  }));

function readShape(labels: Labels | undefined, spec: Pod['spec'] | undefined): Shape {
  const ports = (spec as PodRules | undefined)?.containers?.[0]?.ports ?? [];
  return {
    labels: labels ?? {},
    amounts: readAmounts(spec?.containers[0]?.resources?.requests),
    ports: ports.flatMap(({ hostPort }) => hostPort ?? []),
    antiAffinity: readTerms(spec?.affinity?.podAntiAffinity),
  };
}

export function readPod(pod: Pod, api: FakeApiServer): LivePod {
  const { name, uid = '', labels = {}, annotations = {} } = pod.metadata;
  const job = jobNameOf(pod);
  const role = annotations[ANNOTATION.rolePath] ?? roleOf(pod);
  return {
    ...readShape(labels, pod.spec),
    name,
    uid,
    instance: instanceOf(pod),
    node: placeOf(pod),
    ...(job !== undefined && { task: { job, role, tier: labels[LABEL.tier] ?? 'preemptible' } }),
    ...(wasAdmitted(pod) && {
      isIrreplaceable: isIrreplaceable(api, pod),
      isFragile: isFragileStep(api, pod),
    }),
    reserved: readAmounts(JSON.parse(annotations[ANNOTATION.reserved] ?? '{}') as Labels),
    state: isLostGuest(api, pod) ? 'lost' : readState(pod, api.clock.nowMs()),
  };
}

/** Time that a kubelet gets to remove a Pod after its grace period has ended. */
const REMOVAL_MS = 15_000;

function readState(pod: Pod, nowMs: number): LivePod['state'] {
  if (isLost(pod)) return 'lost';
  const { deletionTimestamp } = pod.metadata;
  if (deletionTimestamp === undefined)
    return pod.status?.phase === 'Running' ? 'running' : 'starting';
  return nowMs > Date.parse(deletionTimestamp) + REMOVAL_MS ? 'stuck' : 'terminating';
}

/** Returns how many tasks of a ServiceJob are essential: its minimum, and the margin for drains and updates. */
export function essentialCount({ spec }: JobObject, isUpdating: boolean): number {
  const available = 'sla' in spec ? spec.sla?.minAvailable : undefined;
  const margin = isUpdating || available ? 1 : 0;
  return Math.max(Math.max(1, available ?? 0) + margin, spec.gang?.minCount ?? 0);
}

export const neededBy = (job: ServiceJobObject): number =>
  job.kind === ADHOC_JOBS.kind || habitsOf(job) ? 0 : essentialCount(job, false);

const lastPodsOf = (api: FakeApiServer, job: ServiceJobObject): number =>
  neededBy(job) === 0 ||
  hasNamedTier(api, { metadata: { namespace: job.metadata.namespace } } as Pod)
    ? 0
    : (job.spec.gang?.minCount ?? 1);

export function readJob(job: ServiceJobObject, roles: readonly RoleObject[]): Job {
  const { kind, metadata, spec, status } = job;
  const podSpec = spec.podTemplate?.spec as Pod['spec'] | undefined;
  const role = roles.find((candidate) => candidate.spec.path === spec.role);
  return {
    ...readShape(spec.podTemplate?.metadata?.labels ?? spec.template?.labels, podSpec),
    ...(spec.template && { amounts: readAmounts(spec.template.resources) }),
    name: metadata.name,
    role: spec.role,
    tier: spec.tier ?? 'preemptible',
    priority: spec.priority ?? 0,
    mayPreempt: role?.spec.preemption?.enabled ?? true,
    framework: habitsOf(job),
    isAdhoc: kind === ADHOC_JOBS.kind,
    instances: spec.instances ?? 1,
    needed: neededBy(job),
    tolerates: (podSpec?.tolerations ?? []).flatMap(({ key }) => key ?? []),
    nodeSelector: podSpec?.nodeSelector,
    poolList: spec.pools,
    affinity: readTerms(podSpec?.affinity?.podAffinity),
    maxPerValue: (spec.constraints ?? []).map(({ attribute, limit = 1 }) => ({ attribute, limit })),
    status: status ?? {},
  };
}

export const readReservation = ({ metadata, spec, status }: ReservationObject): Reservation => ({
  name: metadata.name,
  role: spec.role,
  parent: spec.parent,
  amounts: readAmounts(spec.resources),
  selector: spec.agent === undefined ? (spec.selector ?? {}) : { hostname: spec.agent },
  count: spec.count ?? 1,
  nodes: status?.agents ?? [],
  awaitsQuota: status?.conditions?.some(({ reason }) => reason === 'AwaitingQuota') === true,
  suspended: status?.suspended ?? [],
});

export function readPools(reservations: readonly Reservation[]): readonly Pool[] {
  const bound = reservations.flatMap((kept) => kept.nodes.map((node) => ({ ...kept, node })));
  return bound.map(({ name, node, role, amounts, suspended }) => {
    const refinements = bound.filter((other) => other.parent === name && other.node === node);
    const rest = (resource: Resource): number =>
      Math.max(0, (amounts[resource] ?? 0) - sum(refinements, (part) => part.amounts[resource]));
    const suspendedAs = suspended?.includes(node) ? name : undefined;
    return { node, role, suspendedAs, amounts: perResource(rest) };
  });
}
