import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { JobKind } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { CronJobObject, JobObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  type AllowedSize,
  allowanceFor,
  allowsTask,
  highestTierOf,
  isIn,
  type TaskSize,
} from '../../capacity/allowance.ts';
import type { World } from '../../runtime/world.ts';
import { chargedTaskOf, recordedRoleOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { gangOf } from '../gang/gangOf.ts';
import { amountsOf } from './amountsOf.ts';
import { uidHashOf } from './uidHashOf.ts';

export type Job = Pick<JobObject, 'metadata' | 'spec' | 'status'>;
type Sized = Omit<Job, 'metadata'>;

/** How an allowance applies to the next tasks of a job. */
export interface AllowanceUse {
  readonly allowance: AllowedSize;
  /** Why the next task may not start in the closed role. */
  readonly excess?: 'size' | 'instances' | 'runs';
  /** How many more tasks may start there, if the job asks for more than that. */
  readonly starts?: number;
}

/** Assumes: the role in the job's spec is closed to its namespace. Returns undefined for new work. */
export const gatherAllowance = (world: World, kind: JobKind, job: Job): AllowanceUse | undefined =>
  kind === 'ServiceJob' ? gatherForService(world, job) : gatherForRun(world, job);

function gatherForService(world: World, job: Job): AllowanceUse | undefined {
  const stored = storedAllowanceOf(job);
  const allowance = stored?.tasks ? stored : grantToService(world, job);
  if (allowance === undefined) return undefined;
  if (!allowsTask(allowance, sizeOf(job))) return { allowance, excess: 'size' };
  if (allowsInstances(allowance, job)) return { allowance };
  const live = tasksInNamedRole(world, job).filter(({ terminal }) => !terminal).length;
  const starts = allowance.tasks - live;
  // The members of a gang that start together need one role.
  const together = live === 0 ? (gangOf(job)?.minCount ?? 1) : 1;
  return starts < together ? { allowance, excess: 'instances' } : { allowance, starts };
}

/** Adopted tasks count only for a job that was there before its role closed. */
function grantToService(world: World, job: Job): AllowedSize | undefined {
  // The counts spare a job that runs in the role from a scan of its Pods.
  if (job.status?.role !== undefined && job.status.counts?.running) return undefined;
  const launched = isOlderThanClosing(job) ? tasksInNamedRole(world, job) : launchedBy(world, job);
  return launched.length === 0 ? undefined : presentSizeOf(job, launched);
}

/** A run ends in the role in which it began. Only its tier can grow, so it stores no allowance. */
function gatherForRun(world: World, run: Job): AllowanceUse | undefined {
  if (hasBegunInRole(run)) return undefined;
  const cron = cronJobOf(world, run);
  const shared = cron && allowanceOfCron(cron, run.spec.role);
  const launched = launchedBy(world, run);
  if (launched.length > 0 || hasBegun(run)) {
    const tier = highestTierOf(launched) ?? shared?.tier ?? sizeOf(run).tier;
    const allowance = { ...presentSizeOf(run, launched), tier };
    return allowsRun(allowance, run) ? { allowance } : { allowance, excess: 'size' };
  }
  if (cron === undefined || !shared?.tasks) return undefined;
  if (!allowsRun(shared, run)) return { allowance: shared, excess: 'size' };
  // A run that is not stored stands for the template of its CronJob.
  const isTaken =
    run.metadata.creationTimestamp !== undefined &&
    (hasEarlierRun(world, run, { cron, shared }) || areAllRunning(world, cron));
  return isTaken ? { allowance: shared, excess: 'runs' } : { allowance: shared };
}

/** The allowance of a CronJob covers one run at a time. */
function allowanceOfCron(cron: CronJobObject, role: string): AllowedSize | undefined {
  const { spec } = cron.spec.jobTemplate;
  if (spec.role !== role) return undefined;
  if (isOlderThanClosing(cron)) return presentSizeOf({ spec }, []);
  return isIn(cron.status?.allowance, role) ? cron.status?.allowance : undefined;
}

const storedAllowanceOf = ({ status }: Job | CronJobObject) =>
  status && 'allowance' in status ? status.allowance : undefined;

/** True if the status is of the present spec, and was written before the role closed. */
const isOlderThanClosing = (job: Job | CronJobObject): boolean =>
  job.status !== undefined &&
  job.status.observedGeneration === job.metadata.generation &&
  (job.status.role ?? storedAllowanceOf(job)) === undefined;

const hasBegun = ({ status = {} }: Job): boolean => 'placedAt' in status;
const hasBegunInRole = (run: Job): boolean => hasBegun(run) && run.status?.role !== undefined;

const sizeOf = ({ spec }: Sized): TaskSize => ({
  ...amountsOf(spec, undefined),
  tier: spec.tier ?? 'preemptible',
});

/** The size covers the running tasks too, so that an update in progress can be rolled back. */
const presentSizeOf = (job: Sized, launched: readonly TaskView[]): AllowedSize => ({
  ...allowanceFor(Math.max(desiredInstances(job), 1), [sizeOf(job), ...launched]),
  ...(isPerAgent(job) && { perAgent: true }),
});

const allowsInstances = ({ perAgent, tasks }: AllowedSize, job: Job): boolean =>
  isPerAgent(job) ? perAgent === true : desiredInstances(job) <= tasks;

const allowsRun = (allowance: AllowedSize, run: Job): boolean =>
  allowsInstances(allowance, run) && allowsTask(allowance, sizeOf(run));

const tasksInNamedRole = ({ pods }: World, { metadata, spec }: Job): readonly TaskView[] =>
  pods
    .byIndex('jobUid', metadata.uid ?? '')
    .filter(
      (pod) => pod.metadata.namespace === metadata.namespace && recordedRoleOf(pod) === spec.role,
    )
    .map(taskViewOf);

function launchedBy(world: World, job: Job): readonly TaskView[] {
  const prefix = `${job.metadata.name}-${uidHashOf(job)}-`;
  return tasksInNamedRole(world, job).filter(({ pod }) => pod.metadata.name.startsWith(prefix));
}

const isRunOf = ({ metadata }: Job, cron: CronJobObject): boolean =>
  metadata.namespace === cron.metadata.namespace &&
  metadata.ownerReferences?.some(({ uid }) => uid === cron.metadata.uid) === true;

function cronJobOf({ cronJobs }: World, run: Job): CronJobObject | undefined {
  const { namespace = '', ownerReferences = [] } = run.metadata;
  return ownerReferences
    .flatMap(({ name }) => cronJobs.get({ namespace, name }) ?? [])
    .find((cron) => isRunOf(run, cron));
}

function hasEarlierRun(
  { adhocJobs }: World,
  run: Job,
  { cron, shared }: { readonly cron: CronJobObject; readonly shared: AllowedSize },
): boolean {
  const ageOf = ({ metadata }: Job) => `${metadata.creationTimestamp} ${metadata.name}`;
  return adhocJobs
    .list()
    .some(
      (other) =>
        isRunOf(other, cron) &&
        other.spec.role === run.spec.role &&
        other.status?.result === undefined &&
        !hasBegunInRole(other) &&
        allowsRun(shared, other) &&
        ageOf(other) < ageOf(run),
    );
}

const liveByRole = memoize((pods: readonly Pod[]) =>
  Map.groupBy(
    pods.flatMap((pod) => chargedTaskOf(pod) ?? []).filter(({ terminal }) => !terminal),
    ({ role }): string => role,
  ),
);

/**
 * True if a namespace has as many runs in a role as it has CronJobs with an allowance there. Runs are counted
 * from Pods, because a user can detach a run from its CronJob, and a Pod from its run.
 */
function areAllRunning(world: World, cron: CronJobObject): boolean {
  const { namespace } = cron.metadata;
  const { role } = cron.spec.jobTemplate.spec;
  const since = cron.status?.allowance?.since;
  if (since === undefined) return false;
  const isNewRun = ({ jobKey, jobUid, pod }: TaskView): boolean => {
    const key = parseJobKey(jobKey ?? '//');
    if (key.kind !== 'AdhocJob' || pod.metadata.namespace !== namespace) return false;
    const { uid, creationTimestamp = '' } = world.adhocJobs.get(key)?.metadata ?? {};
    return uid !== jobUid || parseTime(creationTimestamp) >= parseTime(since);
  };
  const runs = (liveByRole(world.pods.list()).get(role) ?? []).filter(isNewRun);
  const crons = world.cronJobs
    .list()
    .filter(
      ({ metadata, status }) =>
        metadata.namespace === namespace &&
        isIn(status?.allowance, role) &&
        status?.allowance?.tasks,
    );
  return new Set(runs.map(({ jobUid }) => jobUid)).size >= crons.length;
}
