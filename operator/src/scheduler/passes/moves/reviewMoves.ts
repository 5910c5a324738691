/**
 * Advances the moves that make room for a waiting workload, the *waiter*. The waiter's status stores
 * them in preemption records. In the phase `Intended` the new room is held and prepared, and in the
 * phase `Evicting` the old task is stopped. A move has one of three orders:
 * - `StartFirst`: the old task stops once its replacement is ready.
 * - `OneByOne`: it stops before it is replaced, but only while its owner's other Pods are ready.
 * - `StopFirst`: it stops before it is replaced.
 */

import { parseTime } from '../../../../../common/model/timestamps.ts';
import { MAX_RECENT_MOVES } from '../../../../../common/schema/crd/moves.ts';
import { isNodeReady } from '../../../capacity/agents.ts';
import { holdKey } from '../../../capacity/hold.ts';
import { TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { type EndCause, endOf, endOfPod } from '../../../tasks/endCause.ts';
import { readyAtMs, timeOf } from '../../../tasks/podTimes.ts';
import { shownKeyOf } from '../../../tasks/shownFramework.ts';
import { chargedTaskOf, isLeaving, type TaskView } from '../../../tasks/taskView.ts';
import { dryRunEvictions } from '../../evictions/evictVictims.ts';
import { moveKey } from '../../holds/moveHolds.ts';
import { newTaskOf, oldTaskOf, openMoves } from '../../records/moveRecords.ts';
import {
  abandon,
  liveVictims,
  openPreemptions,
  saveChanges,
} from '../../records/preemptionRecords.ts';
import type { Preemption, TaskMove, Workload } from '../../workload.ts';
import type { Pass } from '../pass.ts';
import type { PlanTools } from '../planTools.ts';
import { REPLACEMENT_FAILED } from './decideMovePause.ts';
import { hasSpare, isReady, recentMovesOf, whyNoneMayStop } from './gatherMovers.ts';

/** An extra instance must have been ready for this long, so that a crash at its start is seen. */
export const STEADY_MS = 10_000;

/** The ways in which a task ends that another replacement would probably repeat. */
const OWN_FAILURES: ReadonlySet<EndCause | undefined> = new Set([
  'finished',
  'failed',
  'outOfMemory',
  'outOfDisk',
  'launchFailed',
  'unstartable',
  'unhealthy',
]);

interface Failure {
  /** Completes a sentence about the waiting instance. */
  readonly why: string;
  /** Set to `REPLACEMENT_FAILED` if the moved workload should be left alone in the next attempts. */
  readonly reason?: string;
}

/**
 * Abandons a workload's moves if they have failed, and lets their tasks be stopped once everything is
 * prepared. The moves for a gang take each of these steps together.
 */
export async function reviewMoves(tools: PlanTools, pass: Pass, waiter: Workload): Promise<void> {
  const open = openPreemptions(tools.workloads, waiter.key).filter(({ moves }) => moves);
  const batches = waiter.gang ? [open] : open.map((record) => [record]);
  for (const records of batches) {
    let failure = records
      .flatMap((record) => record.moves?.map((move) => whyFailed(tools, record, move)))
      .find(Boolean);
    if (failure === undefined) {
      const intended = records.filter(({ phase }) => phase === 'Intended');
      for (const record of intended) await announce(tools, waiter, record);
      failure = await maybeBeginEvicting(tools, pass, waiter, intended);
    }
    if (failure === undefined) continue;
    const causes = new Map(records.map(({ instance }) => [instance, failure]));
    await pass.call(abandon(tools, waiter.key, causes));
  }
}

function whyFailed(tools: PlanTools, record: Preemption, move: TaskMove): Failure | undefined {
  const { world, workloads, scheduler, clock } = tools;
  const old = oldTaskOf(world, move);
  const replacement = newTaskOf(world, move);
  const because = (cause: string) => `gets no capacity on ${record.agent}, because ${cause}`;
  const hasLostPlace =
    tools.holds.hasEnded(moveKey(record, move)) && (!replacement || isLeaving(replacement));
  const lostPlace = {
    why: because(`the replacement of ${move.pod} was stopped or has lost its place`),
  };
  // Give up only while that still saves a task. Once all are stopping, the waiter may as well start.
  if (hasLostPlace && record.phase === 'Evicting' && !liveVictims(world, record).every(isLeaving))
    return lostPlace;
  // The remaining checks protect the old task, so they end when it stops.
  if (old === undefined || isLeaving(old)) return undefined;
  const failed = (how: string) => ({
    why: because(`the replacement of ${move.pod} ${how}`),
    reason: REPLACEMENT_FAILED,
  });
  if (scheduler.rejectionOf(move.job) !== undefined) return failed('is refused by the API server');
  const workload = workloads.get(move.job);
  // A new leader cannot say what may move until it has reconciled the workload.
  const isReconciled = workload !== undefined && workload.isPendingKnown !== false;
  if (isReconciled && !workload.mobilityOf?.(old))
    return { why: because(`${move.pod} may no longer move`) };
  const mustStaySpread = record.phase === 'Intended' && workload?.mobilityOf?.(old)?.group.spread;
  if (mustStaySpread && endsOnOneAgent(tools, move))
    return { why: because(`a move of ${move.pod} would now leave its service on a single node`) };
  if (!replacement && hasLostPlace) return lostPlace;
  if (replacement && isStoppedFromOutside(tools, replacement)) return lostPlace;
  if (replacement && (replacement.terminal || isLeaving(replacement)))
    return failed('has ended or is being stopped');
  const isOverdue = clock.nowMs() >= (timeOf(record.readyBy) ?? 0);
  if (!isOverdue) return undefined;
  if (move.order === 'StartFirst' && !isReady(replacement))
    return failed(`was not ready by ${record.readyBy}`);
  const why = because(`${move.pod} could not be stopped safely by ${record.readyBy}`);
  return { why, reason: REPLACEMENT_FAILED };
}

/** True if the task has lost its node or was stopped from outside, which is no fault of its workload. */
function isStoppedFromOutside({ world }: PlanTools, task: TaskView): boolean {
  const node = world.nodes.get({ name: task.agent });
  if (node === undefined || !isNodeReady(node)) return true;
  if (!task.terminal && !isLeaving(task)) return false;
  return !OWN_FAILURES.has(endOfPod(task.pod) ?? endOf(task.pod, TASK_CONTAINER, true)?.cause);
}

/** True if the open moves take a job from several agents to one, as after it has lost an instance. */
function endsOnOneAgent({ world, workloads }: PlanTools, { job }: TaskMove): boolean {
  const moves = openMoves(workloads).flatMap(({ move }) => (move.job === job ? move : []));
  const involved = new Set(moves.flatMap((move) => [move.pod, newTaskOf(world, move)?.key]));
  const staying = world.pods
    .byIndex('job', job)
    .flatMap((pod) => chargedTaskOf(pod) ?? [])
    .filter((task) => !task.terminal && !isLeaving(task) && !involved.has(task.key))
    .map(({ agent }) => agent);
  const agents = (end: 'from' | 'to') => new Set([...staying, ...moves.map((move) => move[end])]);
  return agents('from').size > 1 && agents('to').size === 1;
}

/** Records a move on the workloads whose tasks move. */
async function announce(
  { world, workloads, recorder, clock }: PlanTools,
  waiter: Workload,
  { id, moves = [], startedAt: at, instance: waiting }: Preemption,
): Promise<void> {
  for (const [key, own] of Map.groupBy(moves, ({ job }) => job)) {
    const workload = workloads.get(key);
    const recent = workload ? recentMovesOf(workload, clock.nowMs()) : [];
    if (!workload || recent.some((entry) => entry.id === id && entry.at === at)) continue;
    const added = own.map(({ pod, from, to, instance }) => ({
      id,
      pod,
      by: shownKeyOf(world, waiter.key),
      from,
      to,
      instance,
      at,
    }));
    await workload.saveRecords({ moves: [...recent, ...added].slice(-MAX_RECENT_MOVES) });
    for (const { pod, from, to } of own) {
      const note = `${pod} is about to move from ${from} to ${to}, to free capacity for ${waiter.titleOf?.(waiting) ?? waiter.key}`;
      recorder.event(workloads.get(key)?.object ?? workload.object, 'Normal', 'TaskMoving', note);
    }
  }
}

/**
 * Advances the records to Evicting, if the tasks may stop and the waiting ones would then start.
 * Returns a failure if a dry run is refused. If they only have to wait, a later pass tries again.
 */
async function maybeBeginEvicting(
  tools: PlanTools,
  pass: Pass,
  waiter: Workload,
  records: readonly Preemption[],
): Promise<Failure | undefined> {
  const { world, kube, scheduler } = tools;
  const tasks = records.flatMap(
    ({ instance }) => waiter.pending.find(({ task }) => task.instance === instance)?.task ?? [],
  );
  if (tasks.length === 0 || tasks.length < records.length) return undefined;
  if (!records.every((record) => record.moves?.every((move) => isPrepared(tools, record, move))))
    return undefined;
  const admitted = await pass.call(scheduler.admittedCount(waiter, tasks, 0));
  if (admitted < tasks.length)
    return scheduler.rejectionOf(waiter.key) && { why: 'would be refused by the API server' };
  const moved = records.flatMap((record) => liveVictims(world, record));
  const failures: Failure[] = [];
  const asking = dryRunEvictions(kube, moved, (task, refusal) => {
    if (refusal !== undefined)
      failures.push({ why: `gets no capacity, because ${task.key} cannot be evicted: ${refusal}` });
  });
  await pass.call(asking);
  if (failures.length > 0) return failures[0];
  if (!hasAllHolds(pass, waiter, records)) return undefined;
  const evicting = records.map((record): Preemption => ({ ...record, phase: 'Evicting' }));
  await saveChanges(tools, waiter.key, evicting);
  return undefined;
}

/** True if the old task may stop now. A replacement that starts first must have proved steady. */
function isPrepared(tools: PlanTools, { startedAt }: Preemption, move: TaskMove): boolean {
  const old = oldTaskOf(tools.world, move);
  if (old === undefined || isLeaving(old)) return true;
  if (!maySafelyStop(tools, move)) return false;
  if (move.order !== 'StartFirst') return true;
  const readyMs = readyAtMs(newTaskOf(tools.world, move), tools.clock.nowMs());
  // The clock of the new task's node may be behind.
  return tools.clock.nowMs() - Math.max(readyMs, parseTime(startedAt)) >= STEADY_MS;
}

/** True if the task's workload stays as available as the order of the move promises. */
export function maySafelyStop({ world, workloads, clock }: PlanTools, move: TaskMove): boolean {
  const old = oldTaskOf(world, move);
  const workload = workloads.get(move.job);
  if (old === undefined || workload?.mobilityOf?.(old) === undefined) return false;
  switch (move.order) {
    case 'StartFirst':
      return isReady(newTaskOf(world, move)) && hasSpare(world, workload, old);
    case 'OneByOne':
      return whyNoneMayStop({ world, clock }, workload, old) === undefined;
    case 'StopFirst':
      return true;
  }
}

/** True if the waiting instances, the rest of their gang and the moved tasks can use their room. */
function hasAllHolds(pass: Pass, waiter: Workload, records: readonly Preemption[]): boolean {
  const { verdicts, accumulated, forecast } = pass.state();
  // `movesFor` marks the hold of a moved task, and names its waiter.
  const own = verdicts.filter(({ target }) => (target.movesFor ?? target).jobKey === waiter.key);
  const held = new Set(own.flatMap(({ target }) => (target.movesFor ? [] : holdKey(target))));
  const members = held.size + forecast.stayingOf(waiter.uid).length;
  const isGangShort =
    waiter.gang !== undefined &&
    (members < waiter.gang.minCount || Boolean(accumulated.of(waiter.key)?.lacking.length));
  return (
    !isGangShort &&
    own.every(({ whyBroken }) => whyBroken === undefined) &&
    records.every(({ instance }) => held.has(holdKey({ jobKey: waiter.key, instance })))
  );
}
