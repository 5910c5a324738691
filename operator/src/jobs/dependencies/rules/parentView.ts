import { storedSkip } from '../../../../../common/explain/storedPhrases.ts';
import type { Skip, SkipCode } from '../../../../../common/model/causes/jobCause.ts';
import {
  candidatesFor,
  type Dependency,
  isPassedOver,
  isSkipped,
  isStoppingTasks,
  type LinkedJob,
  mainCondition,
  type Until,
  untilFor,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import type { AdhocJobObject, JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import {
  adhocParent,
  attemptOf,
  isInEndedCycle,
  isOver,
  isParentRun,
  OPEN,
  type ParentRecord,
  recordOf,
  SKIP_CAUSE,
} from './attempts.ts';
import { isUnderWay, unfinishedWork } from './cleanUp.ts';
import { earlierSteps, guardedSteps } from './earlierSteps.ts';
import type { Neighbours } from './neighbours.ts';

type ParentState = ParentRecord['state'];

/** One parent, as a waiting job sees it. */
export interface ParentView {
  readonly state: ParentState;
  /** For Waiting: the words after "waits for". For Failed: the first cause. */
  readonly text: string;
  /** For Failed: the code of that cause, unless it is ParentFailed. */
  readonly code?: SkipCode;
  /** For an AdhocJob that no longer waits for its own parents: see `attemptOf`. */
  readonly attempt?: string | undefined;
  /** For an AdhocJob: see `earlierSteps`. */
  readonly before?: string[] | undefined;
  /** The reason of the job's condition, if the entry or the parent needs a correction. */
  readonly fault?: 'ParentNotFound' | 'InvalidParent';
}

const GOALS = {
  Succeeded: 'succeed',
  Ended: 'end',
  Ready: 'have a healthy instance',
} as const satisfies Record<Until, string>;

/** Returns the state of a parent in the job's stored status. */
export const recordedState = (job: JobObject, parent: string): ParentState | undefined =>
  recordOf(job, parent)?.state;

/** Reads the state of a parent. A recorded result counts once the parent or its run is gone. */
export function viewParent(child: JobObject, entry: Dependency, jobs: Neighbours): ParentView {
  const view = viewAlone(child, entry, jobs);
  const before = earlierSteps(child, entry, jobs);
  const awaited =
    view.state === 'Waiting' || view.state === 'Ready'
      ? undefined
      : guardedSteps(entry.job, before, jobs).find(
          (step) => step !== entry.job && isUnderWay(step, jobs),
        );
  return awaited === undefined
    ? { ...view, before }
    : { state: 'Waiting', text: `${awaited} to end`, attempt: OPEN, before };
}

/** Reads the state of a parent without the jobs before it. */
function viewAlone(child: JobObject, entry: Dependency, jobs: Neighbours): ParentView {
  const name = entry.job;
  const [parent, other] = candidatesFor(entry, jobs.find);
  if (parent === undefined) return viewMissing(child, entry, jobs);
  const until = untilFor(entry, parent.kind);
  const invalid = whyInvalid(parent, other, until);
  if (invalid !== undefined)
    return { state: 'Waiting', text: `${name}, ${invalid}`, fault: 'InvalidParent' };
  const adhoc = adhocParent(entry, jobs);
  if (adhoc !== undefined) return viewAdhocJob(adhoc, until, jobs);
  if (parent.kind !== 'CronJob') return viewJob(parent, until);
  const runs = jobs.runsOf(name).filter((run) => !isStoppingTasks(run));
  const results = new Set([
    recordedState(child, name),
    ...runs.map(({ status }) => status?.result),
  ]);
  const text = `a run of ${name} to ${GOALS[until]}`;
  if (parent.status?.lastSuccessfulTime !== undefined || results.has('Succeeded'))
    return { state: 'Succeeded', text };
  return { state: until === 'Ended' && results.has('Failed') ? 'Failed' : 'Waiting', text };
}

const DELETED = 'deleted';

const stopping = (name: string): ParentView => ({
  state: 'Waiting',
  text: `the tasks of ${name} to stop`,
  attempt: OPEN,
});

const deleted = (name: string): ParentView => ({
  state: 'Failed',
  text: `${name} was deleted`,
  attempt: DELETED,
});

/** An AdhocJob that was deleted before its end has failed, once its tasks have stopped. */
function viewMissing(child: JobObject, entry: Dependency, jobs: Neighbours): ParentView {
  const { job: name, kind } = entry;
  const { state, attempt, before } = recordOf(child, name) ?? {};
  const isBatch = child.kind === 'AdhocJob' && (kind ?? 'AdhocJob') === 'AdhocJob';
  if (isBatch && jobs.hasLiveTasks(name)) return stopping(name);
  if (attempt === DELETED) return deleted(name);
  if (state === 'Succeeded' || state === 'Failed')
    return { state, ...causeOfDeleted(child, name), attempt };
  const hasExisted = attempt === OPEN || before !== undefined || wasCreatedAfter(child, name, jobs);
  if (isBatch && hasExisted) return deleted(name);
  const text = `${kind === undefined ? '' : `${kind} `}${name}, which does not exist`;
  return { state: 'Waiting', text, fault: 'ParentNotFound' };
}

/** Only a run that its CronJob has skipped may name a run that has not existed yet. */
const wasCreatedAfter = (child: JobObject, name: string, jobs: Neighbours): boolean =>
  isParentRun(child, name, jobs) && child.metadata.annotations?.[SKIP_CAUSE] === undefined;

function viewAdhocJob(parent: AdhocJobObject, until: Until, jobs: Neighbours): ParentView {
  const { metadata, spec, status = {} } = parent;
  if (status.result === undefined) {
    const isUnblocked = (spec.after ?? []).length === 0 || status.after?.state === 'Met';
    return { ...viewJob(parent, until), attempt: isUnblocked ? OPEN : undefined };
  }
  // A skip waits too, or a clean-up further down would run beside these tasks.
  if (!isOver(parent, jobs)) return stopping(metadata.name);
  // A mark as succeeded replaces one step, and not the jobs before it.
  const isMarked =
    status.result === 'Succeeded' && isPassedOver(parent) && !isInEndedCycle(parent, jobs);
  const unfinished = until === 'Ended' || isMarked ? unfinishedWork(parent, jobs) : undefined;
  return unfinished === undefined
    ? { ...viewJob(parent, until), attempt: attemptOf(parent, jobs) }
    : { state: 'Waiting', text: `${unfinished} to end`, attempt: OPEN };
}

/** The stored cause belongs to the first failed parent. */
function causeOfDeleted({ status }: JobObject, name: string): Skip {
  const isFirst = status?.after?.parents.find(({ state }) => state === 'Failed')?.job === name;
  const stored = isFirst ? storedSkip(status?.after) : undefined;
  const code = `ParentDeleted:${name}` as const;
  if (stored?.code === code || stored?.code === 'Suspended') return stored;
  return { code, text: `${stored?.text ?? `${name} failed`}; ${name} was deleted` };
}

function whyInvalid(
  { kind }: LinkedJob,
  other: LinkedJob | undefined,
  until: Until,
): string | undefined {
  if (other !== undefined)
    return `which is the name of several jobs (set kind in spec.after to ${kind} or ${other.kind})`;
  if (kind === 'ServiceJob' && until !== 'Ready')
    return 'a ServiceJob, which never ends (set until in spec.after to Ready)';
  if (kind === 'CronJob' && until === 'Ready')
    return 'a CronJob, which has no instances (set until in spec.after to Succeeded or Ended)';
  return undefined;
}

function viewJob(parent: LinkedJob, until: Until): ParentView {
  const { name } = parent.metadata;
  const { result, counts, after } = parent.status ?? {};
  if (result === 'Failed') {
    const inherited = isSkipped(parent) ? storedSkip(after) : undefined;
    const own = { text: `${name} failed: ${mainCondition(parent)?.message}` };
    return { state: result, ...(inherited ?? own) };
  }
  const isReady = until === 'Ready' && (counts?.running ?? 0) > 0;
  return { state: result ?? (isReady ? 'Ready' : 'Waiting'), text: `${name} to ${GOALS[until]}` };
}
