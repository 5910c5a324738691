import {
  candidatesFor,
  type Dependency,
  isSkipped,
  isStoppingTasks,
  type LinkedJob,
  mainCondition,
  type Until,
  untilFor,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import type { JobObject } from '../../../../../common/schema/mezzoKinds.ts';
import type { Neighbours } from './neighbours.ts';

export type AfterStatus = NonNullable<NonNullable<JobObject['status']>['after']>;
type ParentState = AfterStatus['parents'][number]['state'];

/** One parent, as a waiting job sees it. */
export interface ParentView {
  readonly state: ParentState;
  /** For Waiting: the words after "waits for". For Failed: the first cause. */
  readonly text: string;
  /** The reason of the job's condition, if the entry or the parent needs a correction. */
  readonly fault?: 'ParentNotFound' | 'InvalidParent';
}

const GOALS = {
  Succeeded: 'succeed',
  Ended: 'end',
  Ready: 'have a healthy instance',
} as const satisfies Record<Until, string>;

/** Returns the state of a parent in the job's stored status. */
export const recordedState = ({ status }: JobObject, parent: string): ParentState | undefined =>
  status?.after?.parents.find(({ job }) => job === parent)?.state;

/** Reads the state of a parent. A recorded result counts once the parent or its run is gone. */
export function viewParent(child: JobObject, entry: Dependency, jobs: Neighbours): ParentView {
  const name = entry.job;
  const [parent, other] = candidatesFor(entry, jobs.find);
  const recorded = recordedState(child, name);
  const result = recorded === 'Succeeded' || recorded === 'Failed' ? recorded : undefined;
  if (parent === undefined) {
    if (result !== undefined) return { state: result, text: causeOfDeleted(child, name) };
    const text = `${entry.kind === undefined ? '' : `${entry.kind} `}${name}, which does not exist`;
    return { state: 'Waiting', text, fault: 'ParentNotFound' };
  }
  const until = untilFor(entry, parent.kind);
  const invalid = whyInvalid(parent, other, until);
  if (invalid !== undefined)
    return { state: 'Waiting', text: `${name}, ${invalid}`, fault: 'InvalidParent' };
  if (parent.kind !== 'CronJob') return viewJob(parent, until);
  const runs = jobs.runsOf(name).filter((run) => !isStoppingTasks(run));
  const results = new Set([result, ...runs.map(({ status }) => status?.result)]);
  const text = `a run of ${name} to ${GOALS[until]}`;
  if (parent.status?.lastSuccessfulTime !== undefined || results.has('Succeeded'))
    return { state: 'Succeeded', text };
  return { state: until === 'Ended' && results.has('Failed') ? 'Failed' : 'Waiting', text };
}

/** The stored cause belongs to the first failed parent. */
function causeOfDeleted({ status }: JobObject, name: string): string {
  const isFirst = status?.after?.parents.find(({ state }) => state === 'Failed')?.job === name;
  const cause = (isFirst ? status?.after?.cause : undefined) ?? `${name} failed`;
  const note = `; ${name} was deleted`;
  return cause.endsWith(note) ? cause : `${cause}${note}`;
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
  // A skip waits too, or a clean-up further down would run beside these tasks.
  if (isStoppingTasks(parent)) return { state: 'Waiting', text: `the tasks of ${name} to stop` };
  if (result === 'Failed') {
    const cause = isSkipped(parent) ? after?.cause : undefined;
    return { state: result, text: cause ?? `${name} failed: ${mainCondition(parent)?.message}` };
  }
  const isReady = until === 'Ready' && (counts?.running ?? 0) > 0;
  return { state: result ?? (isReady ? 'Ready' : 'Waiting'), text: `${name} to ${GOALS[until]}` };
}
