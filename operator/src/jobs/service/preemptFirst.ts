/**
 * An update preempts first, and stops its own tasks last:
 *
 * 1. `roomForUpdate` names the old tasks whose successors need victims.
 * 2. The job shows these successors to the scheduler (`preemptingSuccessors`), and a pass stores
 *    ordinary preemptions for them. A preemption is abandoned if the job withdraws its successor.
 * 3. Once all victims of the batch have ended, the job checks the room again, and stops the old
 *    tasks (`afterVictims`).
 */
import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { equal } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import { isOpen, isReplacedBy } from '../../scheduler/records/preemptionRecords.ts';
import { roomBeingMade } from '../../scheduler/records/roomBeingMade.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { demandOf } from '../shared/decideSlotPlan.ts';
import type { ServiceJobFacts, SharedFacts, SuccessorRoom, UpdateStatus } from './types.ts';

/** Pairs the open preemptions with the old tasks among `tasks`, in the order of their planning. */
const begunAmong = ({ status: { preemptions = [] } }: SharedFacts, tasks: readonly TaskView[]) =>
  preemptions.filter(isOpen).flatMap((record) => {
    const old = tasks.find(
      (task) => task.instance === record.instance && isReplacedBy(task, record),
    );
    return old === undefined ? [] : { old, record };
  });

/** Returns when the update began. The delays of preemption and reclaim count from then. */
export const updateSinceMs = ({ status: { update }, nowMs }: SharedFacts): number =>
  (update?.finishedAt === undefined ? timeOf(update?.startedAt) : undefined) ?? nowMs;

/** If candidates have begun to preempt, asks `find` only about them, once their victims have ended. */
export function afterVictims(
  facts: SharedFacts,
  wish: ReplaceableInput<TaskView>,
  find: (wish: ReplaceableInput<TaskView>) => Replaceable<TaskView>,
): Replaceable<TaskView> {
  const begun = begunAmong(facts, wish.candidates);
  if (begun.length === 0) return find(wish);
  const candidates = begun.map(({ old }) => old);
  if (begun.some(({ record }) => record.phase !== 'Held'))
    return { tasks: [], preempting: candidates };
  const held = facts.status.preemptions?.filter(({ phase }) => phase === 'Held');
  const found = find({
    ...wish,
    candidates,
    served: new Set(held?.map(({ instance }) => instance)),
  });
  const isComing = begun.every(
    ({ record }) =>
      record.rule === 'NoVictims' && facts.nowMs <= (timeOf(record.graceDeadline) ?? 0),
  );
  return found.held !== undefined && isComing
    ? { ...found, held: `${found.held}; ${COMING}` }
    : found;
}

const COMING = 'nothing is preempted, because tasks that are about to end will free enough';

/**
 * Returns the successors that should preempt. One that has begun stays for as long as the update
 * runs and needs that size, even while its old task may not be stopped.
 */
export function preemptingSuccessors(
  facts: ServiceJobFacts,
  { status, successors }: { status: UpdateStatus | undefined; successors: SuccessorRoom },
) {
  if (!status?.state.startsWith('ROLLING_') || (facts.fault ?? facts.refusal)) return [];
  const records = new Map(begunAmong(facts, facts.tasks).map(({ old, record }) => [old, record]));
  return [...new Set([...records.keys(), ...successors.preempting])].flatMap((old) => {
    const group = facts.successorGroupOf?.(old) ?? facts.group;
    const record = records.get(old);
    const isResized = record && !equal(parseResources(record.resources), group.resources);
    if (isResized || old.templateHash === facts.templateHash) return [];
    const slot = { instance: old.instance, generation: old.generation + 1, flaps: 0, failures: 0 };
    return { ...demandOf(slot, { ...facts, group, sinceMs: updateSinceMs(facts) }), old };
  });
}

/**
 * True if successors preempt, and the extra instances have neither room nor victims. A pass takes the
 * old tasks for gone, so it could evict for an extra instance that cannot start beside them.
 */
export function goesOnWithoutExtras(
  { status, pendingReport }: SharedFacts,
  own: ReadonlySet<number>,
  { preempting }: SuccessorRoom,
): boolean {
  const open = status.preemptions?.filter(isOpen) ?? [];
  const hasBegun = preempting.length > 0 && open.length > 0;
  return (
    hasBegun && pendingReport?.fits === false && open.every(({ instance }) => own.has(instance))
  );
}

/** Says why the next instances are not stopped yet, if their successors preempt. */
export function describePreempting({ status }: SharedFacts, { preempting }: SuccessorRoom) {
  if (preempting.length === 0) return undefined;
  const detail = roomBeingMade(status.preemptions ?? []);
  return `old instances keep running until preemption has freed capacity for their replacements${detail === undefined ? '' : `: ${describeWait([detail])}`}`;
}
