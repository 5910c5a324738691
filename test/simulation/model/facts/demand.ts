import { LABEL } from '../../../../common/model/labels.ts';
import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, NAMESPACES } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { habitsOf } from '../../frameworkJobs.ts';
import { isProtectedDatabase } from '../../guests/guestFacts.ts';
import { type Amounts, copiesIn, perResource, readAmounts, readRequests } from './amounts.ts';
import { rolesListing } from './deletedRoles.ts';
import type { Facts } from './facts.ts';
import {
  hasFinished,
  instanceOf,
  type PodRecord,
  settingOf,
  stopIntent,
  withPresentTerms,
  writtenGangSize,
} from './podRecord.ts';
import type { Versions } from './versions.ts';

export interface Rank {
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
}

/** The instances of one job, or the guests of one owner, that may have waited for room. */
export interface Waiter {
  readonly owner: string | undefined;
  readonly count: number;
  readonly ranks: readonly Rank[];
  /** The size of an instance in each revision. */
  readonly sizes: readonly Amounts[];
  readonly isUpdating: boolean;
  /** True for a moving task. Its new place is held, but it takes the room of no other task. */
  readonly isMoving?: boolean;
  readonly guests?: readonly PodRecord[];
  readonly createdMs: number;
}

export const largest = ({ sizes }: Waiter): Amounts =>
  perResource((name) => Math.max(...sizes.map((size) => size[name] ?? 0)));

/** Returns the role of new work that names `role`. Source: docs/concepts/roles-and-quotas.md. */
export function roleIn({ api, roles }: Facts, role: string, name = ''): string {
  if (role !== '*') return role;
  const listing = rolesListing(api, name);
  const { annotations, labels } = api.peek(NAMESPACES, { name })?.metadata ?? {};
  const written = annotations?.['mezzo.dev/role'] ?? labels?.['mezzo.dev/role'];
  const named =
    roles.latest?.find(({ spec }) => spec.path.replaceAll('/', '.') === written)?.spec.path ??
    written;
  return listing.includes('*') ? '*' : (named ?? listing[0] ?? '*');
}

/**
 * Whether the next task of a job that names `*` replaces one there: it is no larger, and of no higher
 * tier, than a task that the job has had in `*`, and the job's allowance is not full.
 * Source: docs/concepts/roles-and-quotas.md.
 */
function usesAllowance(facts: Facts, job: JobObject): boolean {
  const { metadata, spec, status = {} } = job;
  const pods = facts.podsOf(metadata.uid ?? '').filter(({ role }) => role === '*');
  const isCovered = pods.some(
    ({ tier, amounts }) =>
      (tier === 'production' || spec.tier !== 'production') && copiesIn(amounts, sizeOf(job)) > 0,
  );
  // Until its status says so, a service is allowed the instances that it has run. A run has no bound.
  const stored = 'allowance' in status ? status.allowance?.tasks : undefined;
  const tasks =
    stored ?? (job.kind === 'ServiceJob' ? new Set(pods.map(instanceOf)).size : Infinity);
  const live = pods.filter(({ endedMs }) => endedMs === undefined);
  return isCovered && ((spec.instances ?? 1) <= tasks || live.length < tasks);
}

export const jobRank = (facts: Facts, job: JobObject): Rank => ({
  role:
    job.spec.role === '*' && usesAllowance(facts, job)
      ? '*'
      : roleIn(facts, job.spec.role, job.metadata.namespace),
  tier: job.spec.tier ?? 'preemptible',
  priority: job.spec.priority ?? 0,
});

/** Returns the ranks that a Pod has had since `sinceMs`. A task keeps only its own role. */
export function ranksOf(facts: Facts, record: PodRecord, sinceMs: number): readonly Rank[] {
  const { pod, owner = '', role = '', tier } = record;
  const ranks =
    facts.jobs
      .get(owner)
      ?.since(sinceMs)
      .map((job) => ({ ...jobRank(facts, job), role })) ?? [];
  const raise = tier === 'preemptible' && isProtectedDatabase(facts.api, pod) ? 1 : 0;
  const priority = Number(settingOf(pod, 'priority') ?? (pod.spec.priority ?? 0) + raise);
  return ranks.length > 0 ? ranks : [{ role, tier, priority }];
}

/** Whether a task may preempt another by tier or priority. Source: docs/concepts/preemption.md. */
export const outranks = (rank: Rank, other: Rank): boolean =>
  rank.tier === other.tier
    ? rank.tier !== 'revocable' && rank.role === other.role && rank.priority > other.priority
    : rank.tier === 'production';

export const sizeOf = ({ spec }: JobObject): Amounts =>
  spec.podTemplate === undefined
    ? readAmounts(spec.template?.resources)
    : readRequests(spec.podTemplate.spec as unknown as Pod['spec']);

/** Returns the parts of a spec whose change begins an update. */
export function revisionOf({ spec }: JobObject): string {
  const { restart, revision } = ('update' in spec && spec.update) || {};
  const { template, podTemplate, tier, constraints, pools } = spec;
  return JSON.stringify([template, podTemplate, tier, constraints, pools, restart, revision]);
}

/** Counts the instances that have run to their end. */
export const countFinished = (pods: readonly PodRecord[]): number =>
  new Set(pods.filter(hasFinished).map((record) => instanceOf(record) ?? record)).size;

/** A job with `perAgent` ignores `instances`, and wants at most one on each node. Source: docs/guide/jobs.md. */
const maxInstances = (facts: Facts, { spec }: JobObject, sinceMs: number): number =>
  'perAgent' in spec && spec.perAgent === true
    ? facts.nodeNames.filter((name) => facts.nodeVersions(name, sinceMs).length > 0).length
    : (spec.instances ?? 1);

const templateOf = ({ pod }: PodRecord) => pod.metadata.labels?.[LABEL.templateHash];

/** Returns since when a task's instance has had the task's template without a break. */
function templateSinceMs(pods: readonly PodRecord[], task: PodRecord): number {
  if (templateOf(task) === undefined) return task.createdMs;
  const earlier = pods
    .slice(0, pods.indexOf(task))
    .filter((other) => instanceOf(other) === instanceOf(task));
  const lastOther = earlier.findLastIndex((other) => templateOf(other) !== templateOf(task));
  return (earlier[lastOther + 1] ?? task).createdMs;
}

/** A story's framework asks for another task when it gets TASK_UNREACHABLE. */
const wasUnreachable = (facts: Facts, { node }: PodRecord, sinceMs: number): boolean =>
  facts
    .nodeVersions(node, sinceMs)
    .flatMap(({ status }) => status?.conditions ?? [])
    .some(({ type, status }) => type === 'Ready' && status === 'Unknown');

/** The wait is 5 s, from a time that is rounded down to a second. */
const SLOW_STOP_MS = 4000;

/** A service replaces a task that was never ready and stops slowly. Source: docs/guide/jobs.md. */
const isGivenUp = ({ nowMs }: Facts, record: PodRecord, job: JobObject): boolean =>
  job.kind === 'ServiceJob' &&
  !habitsOf(job) &&
  !('strictNumbers' in job.spec && job.spec.strictNumbers) &&
  !record.wasReady &&
  (record.stopped?.atMs ?? Infinity) <= nowMs - SLOW_STOP_MS;

function jobWaiter(facts: Facts, owner: string, versions: Versions<JobObject>, sinceMs: number) {
  const [recent, all] = [versions.since(sinceMs), versions.since(-Infinity)];
  if (recent.length === 0) return [];
  const pods = facts.podsOf(owner);
  const isOutdated = ({ createdMs }: PodRecord, lagMs = facts.lagMs): boolean =>
    new Set(versions.since(createdMs - lagMs).map(revisionOf)).size > 1;
  const recentPods = pods.filter(({ endedMs = Infinity }) => endedMs >= sinceMs);
  // An instance that is lost before its turn in an update restarts with the former template.
  const isMixed = new Set(recentPods.map(templateOf)).size > 1;
  const former = new Set(
    isMixed ? pods.filter((record) => isOutdated(record, 0)).map(templateOf) : [],
  );
  const isEdited = new Set(all.map(revisionOf)).size > 1;
  const isBehind = (record: PodRecord): boolean => {
    const revisions = isEdited ? versions.since(templateSinceMs(pods, record)).map(revisionOf) : [];
    return former.has(templateOf(record)) || revisions[0] !== revisions.at(-1);
  };
  const replaced = recentPods.filter(
    (record) => stopIntent(record) === 'restart' || isOutdated(record) || isBehind(record),
  );
  const staying = recentPods.filter(
    (record) =>
      record.createdMs < sinceMs &&
      record.endedMs === undefined &&
      !facts.isLost(record) &&
      !(habitsOf(recent[0]) && wasUnreachable(facts, record, sinceMs)) &&
      !recent.some((job) => isGivenUp(facts, record, job)) &&
      !replaced.includes(record),
  );
  const isAdhoc = recent[0]?.kind === 'AdhocJob';
  const done = isAdhoc ? countFinished(pods.filter((record) => !recentPods.includes(record))) : 0;
  const wanted = Math.max(...recent.map((job) => maxInstances(facts, job, sinceMs)));
  // The extra instance of an update stays until each of the others has its successor.
  // Source: docs/guide/updates.md.
  const due = new Set(replaced.filter((record) => stopIntent(record) !== 'kill').map(instanceOf));
  for (const record of staying) due.delete(instanceOf(record));
  const waiter: Waiter = {
    owner,
    count: Math.max(wanted - staying.length - done, isAdhoc ? 0 : Math.min(wanted, due.size)),
    ranks: recent.map((job) => jobRank(facts, job)),
    sizes: all.map(sizeOf),
    isUpdating: replaced.length > 0 || pods.some((record) => stopIntent(record) === 'restart'),
    createdMs: facts.edits.find(({ object }) => object.metadata.uid === owner)?.atMs ?? 0,
  };
  return waiter.count > 0 ? [waiter] : [];
}

/** A guest whose author has named no tier may take no more than a preemptible one, unless it is protected. */
function takersOf(facts: Facts, record: PodRecord, sinceMs: number): readonly Rank[] {
  const { pod } = record;
  if (pod.spec.preemptionPolicy === 'Never') return [];
  const tier =
    settingOf(pod, 'tier') ??
    (isProtectedDatabase(facts.api, pod)
      ? withPresentTerms(facts.api, record).tier
      : 'preemptible');
  return ranksOf(facts, record, sinceMs).map((rank) => ({ ...rank, tier }));
}

/** Returns Kueue's annotation of the Pod's Job with the fewest Pods that it can start with. */
function minParallelismOf({ api }: Facts, { metadata }: Pod): string | undefined {
  const { kind, name = '' } = metadata.ownerReferences?.[0] ?? {};
  const job = kind === 'Job' && api.peek(BATCH_JOBS, { namespace: metadata.namespace ?? '', name });
  return job ? job.metadata.annotations?.['kueue.x-k8s.io/job-min-parallelism'] : undefined;
}

/**
 * Returns one Pod or template for each member that a guest's gang needs, or the guest alone. A member
 * that does not exist and has no template is taken to be like the guest.
 */
export function neededMembers(
  facts: Facts,
  { pod, owner = '' }: PodRecord,
): readonly Pod['spec'][] {
  const size = writtenGangSize(pod) ?? minParallelismOf(facts, pod) ?? podGroupSize(facts, pod);
  const parts = size === undefined ? facts.gangOwners.membershipOf(pod)?.parts : undefined;
  if (parts !== undefined)
    return parts.flatMap(({ minCount, template }) =>
      Array.from({ length: minCount }, () => template.spec),
    );
  const existing =
    size === undefined
      ? []
      : facts.podsOf(owner).filter(({ stopped, endedMs }) => !stopped && endedMs === undefined);
  const requests = settingOf(pod, 'child-requests')
    ?.split(',')
    .map((entry) => entry.split('='));
  const resources = { requests: Object.fromEntries(requests ?? []) as Record<string, string> };
  const child = requests ? { containers: [{ name: 'child', image: '', resources }] } : pod.spec;
  return [
    ...Array.from({ length: Number(size ?? 1) }, (_, at) => (existing[at]?.pod ?? pod).spec),
    ...Array.from({ length: Number(settingOf(pod, 'children') ?? 0) }, () => child),
  ];
}

export const POD_GROUPS: ResourceRef = {
  group: 'scheduling.k8s.io',
  version: 'v1beta1',
  kind: 'PodGroup',
  plural: 'podgroups',
  namespaced: true,
};

function podGroupSize({ api }: Facts, { metadata: { namespace = '' }, spec }: Pod) {
  const name = spec.schedulingGroup?.podGroupName;
  const group = name === undefined ? undefined : api.peek(POD_GROUPS, { namespace, name });
  type Group = { spec?: { schedulingPolicy?: { gang?: { minCount: number } } } } | undefined;
  return (group as Group)?.spec?.schedulingPolicy?.gang?.minCount;
}

const movingWaiters = (facts: Facts, sinceMs: number): readonly Waiter[] =>
  facts.moves
    .since(sinceMs)
    .flatMap(({ tasks }) => tasks)
    .flatMap(({ uid }) => facts.recordOf({ metadata: { name: '', uid } }) ?? [])
    .map((record) => ({
      owner: undefined,
      count: 1,
      ranks: ranksOf(facts, record, sinceMs),
      sizes: [record.amounts],
      isUpdating: true,
      isMoving: true,
      createdMs: record.createdMs,
    }));

function guestWaiters(facts: Facts, sinceMs: number): readonly Waiter[] {
  const gated = facts.pods
    .filter(
      ({ node, placed, endedMs = Infinity }) =>
        Math.min(node === '' ? Infinity : (placed?.atMs ?? 0), endedMs) >= sinceMs,
    )
    // A Pod may have become a guest since its last write, through the label of its namespace.
    .map((record) => (record.kind === 'foreign' ? withPresentTerms(facts.api, record) : record))
    .filter(({ kind }) => kind === 'guest');
  return [...Map.groupBy(gated, (record) => record.owner ?? record).values()].map((records) => {
    const { pod, owner, createdMs } = records[0] as PodRecord;
    const children = Number(settingOf(pod, 'children') ?? 0);
    const members = neededMembers(facts, records[0] as PodRecord);
    return {
      owner,
      count: Math.max(records.length + children, members.length),
      ranks: records.flatMap((record) => takersOf(facts, record, sinceMs)),
      sizes: [...records.map(({ amounts }) => amounts), ...members.map(readRequests)],
      isUpdating: false,
      guests: records,
      createdMs,
    };
  });
}

/** Returns all work that may have waited for room at some time since `sinceMs`. */
export const waitersSince = (facts: Facts, sinceMs: number): readonly Waiter[] => [
  ...[...facts.jobs].flatMap(([owner, versions]) => jobWaiter(facts, owner, versions, sinceMs)),
  ...guestWaiters(facts, sinceMs),
  ...movingWaiters(facts, sinceMs),
];
