import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { JobKind } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { max } from '../../../../common/model/resources.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { Allowance } from '../../../../common/schema/crd/allowance.ts';
import { scheduledRunOf } from '../../../../common/schema/cronRun.ts';
import type {
  AdhocJobObject,
  CronJobObject,
  JobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { type Closure, noAllowance, totalOf } from '../../capacity/allowance.ts';
import { closesDefaultRole, gatherGivenRoles } from '../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isWithinAllowance, type JobClosure } from './decideClosure.ts';
import { groupOf } from './groupOf.ts';
import { uidHashOf } from './uidHashOf.ts';

/** Interval at which a waiting run checks whether the earlier runs have ended. */
const RUN_CHECK_MS = 5_000;

/** Returns undefined unless the job has the role `*`, and that is closed for its namespace. */
export function gatherClosure(
  world: World,
  { kind, job }: { readonly kind: JobKind; readonly job: JobObject },
  nowMs: number,
): JobClosure | undefined {
  const closed = closedFor(world, job.metadata.namespace, job.spec.role);
  if (closed === undefined) return undefined;
  const since = isoTime(nowMs);
  const stored = job.status && 'allowance' in job.status ? job.status.allowance : undefined;
  if (stored !== undefined && stored.tasks > 0) return { ...closed, allowance: stored };
  const launched = launchedBy(world, job, stored === undefined && isObserved(job));
  if (launched.length > 0 || (job.status !== undefined && 'placedAt' in job.status))
    return { ...closed, allowance: sizeOf(kind, job, { launched, since }) };
  const cron = kind === 'AdhocJob' ? cronJobOf(world, job) : undefined;
  const allowance = cron && gatherCronClosure(world, cron, nowMs)?.allowance;
  if (cron === undefined || allowance === undefined)
    return { ...closed, allowance: stored ?? noAllowance(since) };
  const waits =
    job.metadata.creationTimestamp !== undefined &&
    (hasEarlierRun(world, job, { cron, allowance }) ||
      areAllRunning(world, closed.namespace, allowance));
  return { ...closed, allowance, waitsUntilMs: waits ? nowMs + RUN_CHECK_MS : undefined };
}

/**
 * A CronJob goes on if Mezzo had seen its present spec before `*` closed. Its status records the
 * outcome in either case, so that this is decided once.
 */
export function gatherCronClosure(
  world: World,
  cron: CronJobObject,
  nowMs: number,
): Closure | undefined {
  const { metadata, spec, status } = cron;
  const closed = closedFor(world, metadata.namespace, spec.jobTemplate.spec.role);
  if (closed === undefined) return undefined;
  const since = isoTime(nowMs);
  const allowance =
    status?.allowance ??
    (isObserved(cron)
      ? sizeOf('AdhocJob', scheduledRunOf(cron, nowMs), { launched: [], since })
      : noAllowance(since));
  return { ...closed, allowance };
}

function closedFor(world: World, namespace: string | undefined, role: string) {
  if (role !== DEFAULT_ROLE || namespace === undefined) return undefined;
  const given = gatherGivenRoles(world, namespace);
  return closesDefaultRole(given) ? { namespace, given } : undefined;
}

const isObserved = ({ metadata, status }: JobObject | CronJobObject): boolean =>
  status !== undefined && status.observedGeneration === metadata.generation;

/** Returns the job's tasks. Adopted tasks count only for a job that is older than the closure. */
function launchedBy(world: World, job: JobObject, isOlder: boolean): readonly TaskView[] {
  const { name, namespace, uid = '' } = job.metadata;
  const prefix = isOlder ? '' : `${name}-${uidHashOf(job)}-`;
  return world.pods
    .byIndex('jobUid', uid)
    .filter(({ metadata }) => metadata.namespace === namespace && metadata.name.startsWith(prefix))
    .map(taskViewOf);
}

/** The size covers the running tasks too, so that an update in progress can be rolled back. */
function sizeOf(
  kind: JobKind,
  job: JobObject,
  { launched, since }: { readonly launched: readonly TaskView[]; readonly since: string },
): Allowance {
  const group = groupOf(kind, job);
  return {
    since,
    tasks: Math.max(desiredInstances(job), 1),
    ...(isPerAgent(job) ? { perAgent: true } : {}),
    resources: formatResources(launched.map(totalOf).reduce(max, totalOf(group))),
    tier: group.tier,
  };
}

const isRunOf = ({ metadata }: JobObject, cron: CronJobObject): boolean =>
  metadata.ownerReferences?.some(({ uid }) => uid === cron.metadata.uid) === true;

function cronJobOf(world: World, run: JobObject): CronJobObject | undefined {
  const { namespace = '', ownerReferences = [] } = run.metadata;
  return ownerReferences
    .flatMap(({ name }) => world.cronJobs.get({ namespace, name }) ?? [])
    .find((cron) => isRunOf(run, cron));
}

/** A run that is larger than the allowance never starts, so it holds back no other run. */
function hasEarlierRun(
  world: World,
  run: JobObject,
  { cron, allowance }: { readonly cron: CronJobObject; readonly allowance: Allowance },
): boolean {
  const ageOf = ({ metadata }: JobObject) => `${metadata.creationTimestamp} ${metadata.name}`;
  const mayRun = (other: AdhocJobObject): boolean =>
    other.spec.role === DEFAULT_ROLE &&
    other.status?.result === undefined &&
    isWithinAllowance('AdhocJob', other, allowance);
  return world.adhocJobs
    .list()
    .some((other) => isRunOf(other, cron) && mayRun(other) && ageOf(other) < ageOf(run));
}

/**
 * True if a namespace has as many runs in `*` as it has CronJobs that go on. Runs are counted from
 * Pods, because a user can detach a run from its CronJob, and a Pod from its run.
 */
function areAllRunning(world: World, namespace: string, { since }: Allowance): boolean {
  const isNewRun = ({ jobKey, jobUid }: TaskView): boolean => {
    const { kind, name } = parseJobKey(jobKey ?? '//');
    if (kind !== 'AdhocJob') return false;
    const { uid, creationTimestamp = '' } =
      world.adhocJobs.get({ namespace, name })?.metadata ?? {};
    return uid !== jobUid || parseTime(creationTimestamp) >= parseTime(since);
  };
  const runs = world.pods
    .list()
    .flatMap((pod) => (pod.metadata.namespace === namespace && chargedTaskOf(pod)) || [])
    .filter((task) => task.role === DEFAULT_ROLE && !task.terminal && isNewRun(task));
  const crons = world.cronJobs
    .list()
    .filter(({ metadata, status }) => metadata.namespace === namespace && status?.allowance?.tasks);
  return new Set(runs.map(({ jobUid }) => jobUid)).size >= Math.max(crons.length, 1);
}
