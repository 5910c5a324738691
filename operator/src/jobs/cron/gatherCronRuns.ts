import { SCHEDULED_AT } from '../../../../common/model/dependencies/round.ts';
import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { resultRecordedAt } from '../../../../common/model/resultRecordedAt.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { deadlineOf } from '../shared/decideRunTime.ts';
import { slotPodOf } from '../shared/decideSlotPlan.ts';
import { tasksOf } from '../shared/gatherJob.ts';
import { templateHashOf } from '../shared/revision.ts';
import { DEFAULT_BACKOFF } from '../shared/rules/flapping.ts';
import { decideSlots } from '../shared/rules/jobSlots.ts';
import { uidHashOf } from '../shared/uidHashOf.ts';
import type { CronRun, CronRunState } from './rules/cron.ts';
import { hasCurrentTemplate } from './rules/runSpec.ts';

const MINUTE_MS = 60_000;

/** A run whose AdhocJob exists. */
export interface RunView extends CronRun {
  readonly object: AdhocJobObject;
  /** True if the run uses the CronJob's current template. */
  readonly isOfTemplate: boolean;
  readonly hasStarted: boolean;
  readonly createdMs: number;
  /** When its first Pod was created, or 0. */
  readonly placedMs: number;
  /** When its result was recorded. */
  readonly finishedMs: number | undefined;
}

export interface CronRuns {
  /** The runs, newest first. */
  readonly runs: readonly RunView[];
  /**
   * Runs whose AdhocJob was deleted but whose Pods are still running. They still count as
   * collisions for a new run.
   */
  readonly vanished: readonly CronRun[];
}

/**
 * Reads a CronJob's runs from their AdhocJobs and Pods. The list in the CronJob's status is not
 * used, because it may be stale after a leader change.
 */
export function gatherCronRuns(world: World, cron: CronJobObject, nowMs: number): CronRuns {
  const runs = world.adhocJobs
    .list()
    .filter((job) => job.metadata.ownerReferences?.some(({ uid }) => uid === cron.metadata.uid))
    .map((object) => runViewOf(world, cron, object, nowMs))
    .toSorted(
      (left, right) =>
        (right.scheduledMs || right.createdMs) - (left.scheduledMs || left.createdMs) ||
        left.id.localeCompare(right.id),
    );
  return { runs, vanished: vanishedRuns(world, cron, new Set(runs.map((run) => run.id))) };
}

function runViewOf(
  world: World,
  cron: CronJobObject,
  object: AdhocJobObject,
  nowMs: number,
): RunView {
  const tasks = tasksOf(world, object.metadata.uid ?? '');
  const hasStarted =
    object.status?.startedAt !== undefined || tasks.some((task) => task.startedAtMs !== undefined);
  const isOfTemplate = hasCurrentTemplate(object.spec, cron.spec);
  const stateOf = (): CronRunState => {
    if (hasEnded(object, tasks, nowMs))
      return tasks.some((task) => !task.terminal) ? 'ending' : 'ended';
    if (object.metadata.deletionTimestamp !== undefined) return 'ending';
    const isStuck = tasks.some((task) => !task.terminal && STUCK_REASONS.has(task.state.reason));
    return !hasStarted && (isStuck || !isOfTemplate) ? 'stuck' : 'active';
  };
  return {
    id: object.metadata.name,
    scheduledMs: timeOf(object.metadata.annotations?.[SCHEDULED_AT]) ?? 0,
    state: stateOf(),
    object,
    isOfTemplate,
    hasStarted,
    createdMs: timeOf(object.metadata.creationTimestamp) ?? 0,
    placedMs: tasks.map((task) => task.createdAtMs).toSorted((left, right) => left - right)[0] ?? 0,
    finishedMs: timeOf(resultRecordedAt(object.status ?? {})),
  };
}

/**
 * Whether a run has ended. The end is either recorded in its status, or inferred from its Pods or
 * its deadline. The inference is needed because the end is recorded late after an outage.
 */
function hasEnded(run: AdhocJobObject, tasks: readonly TaskView[], nowMs: number): boolean {
  const { spec, status = {} } = run;
  if (status.result !== undefined) return true;
  const deadlineMs = deadlineOf({ spec, status, tasks, nowMs });
  if (deadlineMs !== undefined && deadlineMs <= nowMs) return true;
  // With `perAgent`, the number is 0 until the agents are chosen.
  const replicas = desiredInstances(run);
  const uidHash = uidHashOf(run);
  const { finished, failed } = decideSlots({
    replicas,
    jobUidHash: uidHash,
    templateHash: templateHashOf(run),
    pods: tasks.map((task) => slotPodOf(task, uidHash)),
    nowMs,
    retentionMs: 0,
    restart: {
      kind: 'completion',
      maxRetries: spec.maxRetries ?? 0,
      finished: status.finished ?? '',
      failed: status.failed ?? '',
    },
    backoff: DEFAULT_BACKOFF,
  });
  const ended = new Set([...decodeIndexRanges(finished), ...decodeIndexRanges(failed)]);
  return replicas > 0 && ended.size >= replicas;
}

function vanishedRuns(
  world: World,
  { metadata: { namespace = '' }, status }: CronJobObject,
  known: ReadonlySet<string>,
): readonly CronRun[] {
  return (status?.active ?? [])
    .filter(
      (name) =>
        !known.has(name) &&
        world.pods
          .byIndex('job', jobKeyOf('AdhocJob', namespace, name))
          .some((pod) => !taskViewOf(pod).terminal),
    )
    .map((name) => ({
      id: name,
      scheduledMs: Number(name.slice(name.lastIndexOf('-') + 1)) * MINUTE_MS || 0,
      state: 'ending',
    }));
}
