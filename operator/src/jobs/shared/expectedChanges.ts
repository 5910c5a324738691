import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { isUnbound } from '../../tasks/agentOfPod.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { isLingering } from '../../tasks/program.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isUpdating } from './gatherJob.ts';
import type { JobFacts, JobPlan, JobStatus } from './types.ts';

/**
 * Returns a test for the Pod changes that merely follow from a plan. They change the job's counts,
 * and call for no action. The last creation, start or finish is not among them: it changes the job's
 * state. Call the test once for each change.
 */
export function expectedChanges(
  { kind, tasks, starts, part, pendingReport }: JobFacts<unknown, unknown>,
  { status, demand, kills, releases, steady }: JobPlan<JobStatus>,
): (event: CacheEvent<Pod>) => boolean {
  const live = tasks.filter(({ terminal }) => !terminal);
  // The first task starts a job's run time, and with `starts` each task admits the next.
  if (live.length === 0 || starts !== undefined) return () => false;
  const occupied = new Set(live.map(({ instance }) => instance));
  const { running = 0, pending = 0 } = status.counts ?? {};
  const hasBacklog = kind === 'AdhocJob' && pending > demand.length;
  // Instances that already wait for room take the place of finished ones without a decision.
  const queued = part && pendingReport ? demand.filter((slot) => !slot.notBeforeMs).length : 0;
  const liveCount = live.length + (part?.others.size ?? 0);
  const needsNoPod = ({ instance }: TaskView) =>
    occupied.has(instance) || steady?.ended?.has(instance);
  return testFor({
    starting: new Set([
      ...demand.map(({ task }) => task.podName),
      ...live.filter(isOnItsWay).map(nameOf),
    ]),
    stopped: new Set(kills.flatMap(({ task, leavesFirst }) => (leavesFirst ? [] : nameOf(task)))),
    released: new Set(releases.filter(needsNoPod).map(nameOf)),
    creating: demand.length,
    finishing: kind === 'AdhocJob' ? Math.min(liveCount, hasBacklog ? queued : Infinity) : 0,
    hasBacklog: hasBacklog && running > 0,
    isWatched: isUpdating({ status }),
  });
}

interface Expected {
  readonly starting: Set<string>;
  readonly stopped: ReadonlySet<string>;
  readonly released: ReadonlySet<string>;
  creating: number;
  /** The number of tasks that may finish without making way for another instance. */
  finishing: number;
  /** True if further instances wait behind those of the plan, so none of these is the last. */
  readonly hasBacklog: boolean;
  /** True if an update measures how long each task has been ready. */
  readonly isWatched: boolean;
}

const testFor = (expected: Expected) => (event: CacheEvent<Pod>) => {
  const { starting, stopped, released, hasBacklog, isWatched } = expected;
  const task = taskViewOf(event.object);
  const name = nameOf(task);
  if (released.has(name)) return task.terminal;
  if (event.kind === 'deleted') return false;
  if (event.kind === 'added' && --expected.creating <= 0 && !hasBacklog) return false;
  if (stopped.has(name)) return !task.terminal;
  if (task.state.state === 'FINISHED')
    return --expected.finishing > 0 && !task.deleting && !isLingering(task.pod);
  if (task.state.state === 'RUNNING')
    return !isWatched && starting.delete(name) && (starting.size > 0 || hasBacklog);
  return starting.has(name) && isOnItsWay(task);
};

const nameOf = ({ pod }: TaskView): string => pod.metadata.name;

const isOnItsWay = ({ pod, state: { state, reason } }: TaskView): boolean =>
  (state === 'ASSIGNED' || state === 'STARTING') &&
  !STUCK_REASONS.has(reason) &&
  !isUnbound(pod) &&
  lastCrashOf(pod) === undefined;
