/**
 * Says which running tasks may move now (`gatherMovers`), and why the others may not.
 *
 * A move has one of three orders. With `StartFirst`, the replacement is ready before the task
 * stops. With `OneByOne`, the task stops first, but only while all its peers are ready. With
 * `StopFirst`, it stops without a condition.
 */

import { GUEST_SETTING } from '../../../../../common/model/guest.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { entryOf, memoize } from '../../../../../common/model/memo.ts';
import { isoTime, parseTime } from '../../../../../common/model/timestamps.ts';
import { MAX_MOVED, MAX_RECENT_MOVES } from '../../../../../common/schema/crd/moves.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../../capacity/ledger.ts';
import type { World } from '../../../runtime/world.ts';
import { isLostWithNode } from '../../../tasks/endCause.ts';
import { hasClaims } from '../../../tasks/hasClaims.ts';
import { ownerKindOf } from '../../../tasks/ownerKinds.ts';
import { ownerKeyOfPod } from '../../../tasks/shownJob.ts';
import { chargedTaskOf, isLeaving, type TaskView, taskViewOf } from '../../../tasks/taskView.ts';
import { isStuckTerminating } from '../../../tasks/terminating.ts';
import { withoutRevocable } from '../../holds/moveHolds.ts';
import { revisionOf } from '../../holds/storedReplacements.ts';
import { openMoves } from '../../records/moveRecords.ts';
import type { RecentMove, Workload } from '../../workload.ts';
import type { PlanTools } from '../planTools.ts';
import type { Mover } from './decideDestination.ts';
import type { MovePause } from './decideMovePause.ts';
import type { MoveQuestion } from './decideMoves.ts';

/** A task moves at most once in this time. */
export const REST_MS = 3_600_000;
/** Claims are not watched, so one search reads those of at most this many tasks. */
const MAX_CLAIM_READS = 32;

/** The limits that a Pod's claims of volumes and devices put on its replacement. */
export interface MovedClaims extends Pick<TaskGroup, 'constraints'> {
  /** True if the replacement cannot use a claim while the Pod runs. */
  readonly isExclusive: boolean;
  /** True if kube-scheduler must bind a claim together with the Pod. */
  readonly boundLater: boolean;
}

/** Resolves to undefined if the claims let no replacement start. */
export type ClaimReader = (pod: Pod) => Promise<MovedClaims | undefined>;
export type ClaimsByTask = ReadonlyMap<string, MovedClaims | undefined>;

type Sources = Pick<PlanTools, 'world' | 'workloads' | 'clock'>;

export const isReady = (task: TaskView | undefined): task is TaskView =>
  task?.readySinceMs !== undefined && !task.terminal && !isLeaving(task);

export const recentMovesOf = ({ records }: Workload, nowMs: number): readonly RecentMove[] =>
  records.moves?.filter(({ at }) => nowMs - parseTime(at) < REST_MS) ?? [];

/** Returns the Pods of the task's job, gang or owner, including the task and gated Pods. */
function peersOf({ pods }: World, { pod, jobKey = '', jobUid = '' }: TaskView): readonly Pod[] {
  if (pod.guest === undefined) return pods.byIndex('jobUid', jobUid);
  return pod.guest.gang
    ? pods.byIndex('podSet', jobKey)
    : pods.byIndex('guestOwner', ownerKeyOfPod(pod) ?? '');
}

/** True if the workload keeps its `minAvailable` without one of its ready tasks. */
export const hasSpare = (world: World, { minAvailable = 0 }: Workload, task: TaskView): boolean =>
  peersOf(world, task).map(taskViewOf).filter(isReady).length > minAvailable;

const INCOMPLETE = 'may not move while its job is incomplete or is updated';

/**
 * Returns why the task may not stop before it is replaced. Returns undefined if all Pods of its
 * owner are ready and of one revision, and the owner can do without one of them for a while.
 */
export function whyNoneMayStop(
  { world, clock }: Pick<Sources, 'world' | 'clock'>,
  workload: Workload,
  task: TaskView,
): string | undefined {
  const { lost = [], peers = [] } = Object.groupBy(
    peersOf(world, task).filter((pod) => !hasEnded(pod)),
    (pod) => (isLostWithNode(pod) || isStuckTerminating(pod, clock.nowMs()) ? 'lost' : 'peers'),
  );
  const isAlike = (pod: Pod) =>
    workload.gang !== undefined || revisionOf(pod) === revisionOf(task.pod);
  const isSteady =
    workload.pending.length === 0 &&
    lost.every((pod) => isReplaced(pod, peers, workload)) &&
    peers.every((pod) => isReady(taskViewOf(pod)) && isAlike(pod));
  if (!isSteady) return INCOMPLETE;
  if (peers.length <= (workload.minAvailable ?? 0))
    return 'may not move, because its job would fall below sla.minAvailable';
  if (!task.pod.guest || peers.length > 1 || workload.mobilityOf?.(task)?.mayBeLast)
    return undefined;
  return workload.gang
    ? INCOMPLETE
    : `may not move, because it is the only replica; ${GUEST_SETTING.movable}: "true" on its template allows that`;
}

/**
 * True if a Pod that is lost with its node, or stuck terminating, has been replaced. Such a Pod may
 * exist for good, and some owners, such as a StatefulSet, replace it only once it is gone.
 */
function isReplaced(lost: Pod, peers: readonly Pod[], { gang }: Workload): boolean {
  return lost.guest && !ownerKindOf(lost.guest.owner).succession.isNumbered
    ? peers.length >= (gang?.minCount ?? 0)
    : peers.some((pod) => taskViewOf(pod).instance === taskViewOf(lost).instance);
}

/** Reads the claims of the tasks that have some and may move. Lightly used agents come first. */
export async function gatherMovedClaims(
  { world, workloads }: Sources,
  read: ClaimReader,
): Promise<ClaimsByTask> {
  const load = ({ agent }: TaskView) => world.pods.byIndex('node', agent).length;
  const tasks = world.pods
    .list()
    .flatMap((pod) => (hasClaims(pod) ? (chargedTaskOf(pod) ?? []) : []))
    .filter((task) => isReady(task) && workloads.get(task.jobKey ?? '')?.mobilityOf?.(task))
    .sort((left, right) => load(left) - load(right))
    .slice(0, MAX_CLAIM_READS);
  return new Map(
    await Promise.all(tasks.map(async ({ key, pod }) => [key, await read(pod)] as const)),
  );
}

/**
 * Returns functions that say how a task would move for `waiting`, or why it may not.
 * A workload keeps its tasks if it is in another move, or its replacement has failed (`spared`).
 * `tried` has the uids of the Pods in abandoned moves, which need not rest for `REST_MS`.
 */
export function gatherMovers(
  { world, workloads, clock, holds }: PlanTools,
  waiting: TaskGroup,
  { claims, spared = [], tried = [] }: { readonly claims: ClaimsByTask } & Partial<MovePause>,
): Pick<MoveQuestion, 'moverOf' | 'whyFixed'> {
  const busy = new Set([waiting.jobKey, ...spared]);
  for (const { waiter, move } of openMoves(workloads)) busy.add(waiter.key).add(move.job);
  for (const { jobKey, movesFor } of holds.assumed.list)
    if (movesFor) busy.add(movesFor.jobKey).add(jobKey);
  const stopVerdicts = new Map<string, { readonly why: string | undefined }>();
  const whyNotNow = (workload: Workload, { task, order }: Mover): string | undefined => {
    if (order === 'OneByOne')
      return entryOf(stopVerdicts, workload.key, () => ({
        why: whyNoneMayStop({ world, clock }, workload, task),
      })).why;
    return order === 'StopFirst' || workload.pending.length === 0 ? undefined : INCOMPLETE;
  };
  const read = memoize((task: TaskView): { readonly mover?: Mover; readonly why?: string } => {
    const workload = workloads.get(task.jobKey ?? '');
    if (workload === undefined) return { why: 'may not move' };
    if (workload.key === waiting.jobKey)
      return { why: `may not move for its own ${waiting.offer ? 'framework' : 'job'}` };
    const mover = moverOf(workload, task, claims);
    if (mover === undefined) {
      const setting = task.pod.guest ? GUEST_SETTING.movable : 'spec.movable';
      return { why: `may not move (see ${setting} in docs/concepts/large-pods.md)` };
    }
    if (!isReady(task)) return { why: 'may not move while it is not ready' };
    const recent = moveThatDelays(recentMovesOf(workload, clock.nowMs()), task, tried);
    if (recent)
      return { why: `may not move again before ${isoTime(parseTime(recent.at) + REST_MS)}` };
    if (busy.has(workload.key))
      return { why: 'may not move now, because its job is in another move, or one has failed' };
    const why = whyNotNow(workload, mover);
    return why === undefined ? { mover } : { why };
  });
  return { moverOf: (task) => read(task).mover, whyFixed: (task) => read(task).why };
}

/** Returns the recent move that keeps the task from moving until `REST_MS` after it, if any. */
function moveThatDelays(recent: readonly RecentMove[], task: TaskView, tried: MovePause['tried']) {
  const wasAbandoned = tried.includes(task.pod.metadata.uid ?? '');
  // A job may give the name to an unrelated task. A guest of the same name is the moved one.
  const isOfTask = ({ pod, at, instance }: RecentMove) =>
    instance === task.instance ||
    (pod === task.key && (task.pod.guest !== undefined || task.createdAtMs <= parseTime(at)));
  const own = wasAbandoned ? undefined : recent.findLast(isOfTask);
  if (own) return own;
  // The status needs space for the moves of one more search, so this many old entries must expire.
  const mustExpire = recent.length + MAX_MOVED - MAX_RECENT_MOVES;
  return mustExpire > 0 ? recent[mustExpire - 1] : undefined;
}

/** Returns how the task would move, or undefined if its workload or its claims forbid a move. */
function moverOf(workload: Workload, task: TaskView, claims: ClaimsByTask): Mover | undefined {
  const mobility = workload.mobilityOf?.(task);
  if (mobility === undefined) return undefined;
  const group = withoutRevocable(mobility.group);
  if (!hasClaims(task.pod)) return { ...mobility, task, group };
  const own = claims.get(task.key);
  if (own === undefined) return undefined;
  const mustStopFirst = own.isExclusive && mobility.order === 'StartFirst';
  return {
    ...mobility,
    ...(mustStopFirst && { order: 'OneByOne', keepsNumber: true }),
    task,
    group: { ...group, constraints: [...group.constraints, ...own.constraints] },
  };
}
