import { KILL_WORDS } from '../../../../../common/explain/stops.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { killTask } from '../../../tasks/killTask.ts';
import { isLeaving, type TaskView } from '../../../tasks/taskView.ts';
import { decideStep, finished } from '../../records/decideStep.ts';
import { recordKey } from '../../records/inheritedRecords.ts';
import { newTaskOf, type OpenMove, oldTaskOf } from '../../records/moveRecords.ts';
import { isOpen, liveVictims, openPreemptions } from '../../records/preemptionRecords.ts';
import type { Preemption, TaskMove, Workload } from '../../workload.ts';
import type { PlanTools } from '../planTools.ts';
import { isReady } from './gatherMovers.ts';
import { maySafelyStop } from './reviewMoves.ts';

/** How long the new place stays held for a replacement after all old tasks have ended. */
const REPLACEMENT_MS = 60_000;

/** `moves` is unset if moves are turned off. */
type Tools = PlanTools & { readonly moves?: object | undefined };

/**
 * Takes the next step in moving running (*old*) tasks out of the way of an instance of `waiter`.
 * Returns the record to store. `placedOn` is set once that instance has an agent. The phases are:
 * - `Intended`: the replacements are prepared. Only `reviewMoves` advances the record from here.
 * - `Evicting`: this function stops each old task as soon as that is safe.
 * - `Held`: the old tasks have ended, and their room waits for the instance.
 */
export async function stepMove(
  tools: Tools,
  waiter: Workload,
  record: Preemption,
  placedOn: string | undefined,
): Promise<Preemption> {
  const { world, clock } = tools;
  const { moves = [], phase } = record;
  const nowMs = clock.nowMs();
  const abandoned = (why: string) => finished(record, 'Abandoned', why, nowMs);
  if (!tools.moves) return abandoned('gets no capacity by a move, because moves are off');
  const oldTasks = liveVictims(world, record);
  if (placedOn !== undefined && phase === 'Intended')
    return abandoned(`was placed on ${placedOn} without a move`);

  // Ask what a preemption would do next, if it evicted nothing itself.
  const { next } = decideStep(record, {
    nowMs,
    placedOn,
    isNeeded: waiter.needs(record.instance),
    hasHoldEnded: tools.holds.hasEnded(recordKey(waiter, record)),
    whyHoldEnded: tools.holds.whyEnded(recordKey(waiter, record)),
    victims: oldTasks,
    leadsSinceMs: tools.holds.inheritedAtMs,
    isDue: () => false,
  });
  const wouldEnd = !isOpen(next);
  if (phase === 'Intended') return wouldEnd ? next : record;

  // The new places of the moved tasks are held only while the record is open. So it stays open for
  // up to `REPLACEMENT_MS`, even if the waiter needs it no more. That time counts from
  // `graceDeadline`, which is set here to the moment when no old task is left.
  const becomesHeld = oldTasks.length === 0 && phase !== 'Held';
  const keptOpen: Preemption = becomesHeld
    ? { ...record, phase: 'Held', graceDeadline: isoTime(nowMs) }
    : record;
  const awaitsReplacement =
    moves.some((move) => isUnreplaced(tools, move)) &&
    nowMs < parseTime(keptOpen.graceDeadline) + REPLACEMENT_MS;
  if (wouldEnd) return awaitsReplacement ? keptOpen : next;
  if (next.phase === 'Held') return keptOpen;

  // Stop the old tasks, unless a pass must first check that the plan still works.
  if (tools.holds.isInDoubt(record)) return next;
  for (const move of moves) {
    const old = oldTaskOf(world, move);
    if (old && !isLeaving(old) && isNextToStop(tools, waiter, move) && maySafelyStop(tools, move))
      await stopTask(tools, { waiter, record, move }, old);
  }
  return next;
}

/** True if the old task is stopping or gone, and room is still held for its replacement. */
const isUnreplaced = ({ world, holds }: Tools, move: TaskMove): boolean =>
  move.order !== 'StartFirst' &&
  (oldTaskOf(world, move)?.deleting ?? true) &&
  holds.requests().some(({ movedPod }) => movedPod === move.uid);

/** Of the tasks that stop one by one, each waits until the one before it has a ready replacement. */
function isNextToStop({ world }: Tools, { records }: Workload, move: TaskMove): boolean {
  if (move.order !== 'OneByOne') return true;
  const first = records.preemptions
    .flatMap((record) => (isOpen(record) ? (record.moves ?? []) : []))
    .find((other) => other.job === move.job && !isReady(newTaskOf(world, other)));
  return first?.uid === move.uid;
}

/** Evicts a task as a drain does, so every budget applies. A refused eviction is tried again. */
async function stopTask(tools: Tools, { waiter, record, move }: OpenMove, task: TaskView) {
  const { clock, workloads, recorder, protectHolds } = tools;
  const workload = workloads.get(move.job);
  const to = newTaskOf(tools.world, move)?.agent ?? move.to;
  const title = waiter.titleOf?.(record.instance) ?? waiter.key;
  // Keep kube-scheduler out of the room that comes free, and out of the replacement's room.
  for (const agent of [record.agent, move.to]) await protectHolds?.(agent);
  const outcome = await killTask(tools, task, {
    cause: 'move',
    killCause: 'Moved',
    why: KILL_WORDS.Moved({ id: record.id, to, waiter: title }),
    nowMs: clock.nowMs(),
    leavesFirst: workload?.mobilityOf?.(task)?.leavesFirst === true,
    isWithdrawn: () => openPreemptions(workloads, waiter.key).every(({ id }) => id !== record.id),
  });
  if (outcome.kind === 'blocked')
    recorder.event(
      waiter.object,
      'Warning',
      'MoveBlocked',
      `${task.key} cannot be evicted now: ${outcome.message}`,
    );
}
