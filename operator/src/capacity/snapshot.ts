// Turns the tasks, offers and holds of agents into the `Allocation`s that the allocator counts. A
// hold is *open*, and counts, only until its instance has a task.

import {
  agentId,
  type FrameworkId,
  frameworkId,
  JOBS_FRAMEWORK,
} from '../../../common/model/ids.ts';
import { memoizeInKey } from '../../../common/model/memo.ts';
import { isEmpty, NO_RESOURCES } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import type {
  AgentReservation,
  Allocation,
  AllocatorAgent,
  AllocatorSnapshot,
} from '../allocator/types.ts';
import type { World } from '../runtime/world.ts';
import { isLeaving, type TaskView } from '../tasks/taskView.ts';
import { heldPodsOf } from './heldPods.ts';
import {
  displacesOffers,
  type Hold,
  type HoldTarget,
  isAssumed,
  isUsable,
  yieldsToHolds,
} from './hold.ts';
import { isLaunchCached, type Ledger, liveTaskOf } from './ledger.ts';
import type { Promises } from './quotaLedger.ts';

type Reservations = ReadonlyMap<string, readonly AgentReservation[]>;

export interface GatheredSnapshot {
  readonly snapshot: AllocatorSnapshot;
  readonly ledger: Ledger;
  readonly promises?: Promises;
}

/** One node's part of the snapshot, computed from that node's Pods only. */
export interface AgentFigures {
  readonly agent: AllocatorAgent;
  readonly ledger: Ledger;
  readonly offers: readonly OutstandingOffer[];
}

/** Returns the holds whose instance has no task yet. Once it has one, the task counts instead. */
export function openHolds<Target extends HoldTarget>(
  holds: readonly Target[],
  tasks: readonly TaskView[],
): readonly Target[] {
  if (holds.length === 0) return holds;
  const byJob = Map.groupBy(tasks, ({ jobKey }) => jobKey);
  return holds.filter((hold) => !byJob.get(hold.jobKey)?.some((task) => endsHold(task, hold)));
}

/** True if the task is the one for which the hold was made, and not the old task that it replaces. */
function endsHold(task: TaskView | undefined, hold: HoldTarget): boolean {
  if (task?.instance !== hold.instance) return false;
  const isStoppedByUpdate = task.state.state === 'RESTARTING';
  const isMovedAway = hold.movedPod !== undefined && hold.movedPod === task.pod.metadata.uid;
  if (isStoppedByUpdate || isMovedAway) return false;
  const needsStayingTask = hold.purpose.endsWith === 'stayingTask';
  return !(needsStayingTask && isLeaving(task));
}

/** True if the hold's instance has started: it has a cached task that is not being stopped. */
export const isUsed = ({ pods }: Pick<World, 'pods'>, hold: HoldTarget): boolean =>
  heldPodsOf(pods)
    .of(hold)
    .map(liveTaskOf)
    .some((task) => task !== undefined && !isLeaving(task) && endsHold(task, hold));

/** Like `openHolds`, but reads the cached Pods, and those that are being created (`launching`). */
export function openHoldsNow<Target extends HoldTarget>(
  world: Pick<World, 'pods'>,
  launching: Iterable<Pod>,
  holds: readonly Target[],
): readonly Target[] {
  if (holds.length === 0) return holds;
  const held = heldPodsOf(world.pods);
  const coming = [...launching].filter((pod) => !isLaunchCached(world.pods, pod));
  return openHolds(
    holds.filter((hold) => !held.of(hold).some((pod) => endsHold(liveTaskOf(pod), hold))),
    coming.flatMap((pod) => liveTaskOf(pod) ?? []),
  );
}

/** Returns the allocations for all tasks, offers and holds, in that order. */
export function allocationsOn(of: {
  readonly tasks: readonly TaskView[];
  readonly offers: Iterable<OutstandingOffer>;
  readonly holds: readonly Hold[];
  readonly reservations: Reservations;
}): readonly Allocation[] {
  const tasks = inChargeOrder(of.tasks);
  const offers = Array.from(of.offers, (offer) => offerAllocation(offer, of.reservations));
  return [...tasks.map(taskAllocation), ...offers, ...of.holds.map(holdAllocation)];
}

/** Sorts tasks so that list order does not affect which task is charged to which reservation. */
export const inChargeOrder = (tasks: readonly TaskView[]): readonly TaskView[] =>
  tasks.some((task) => !isEmpty(task.reserved))
    ? tasks.toSorted((left, right) => (left.key < right.key ? -1 : 1))
    : tasks;

/** Memoized, because most tasks do not change between snapshots. */
export const taskAllocation = memoizeInKey(
  (task: TaskView): Allocation => ({
    agent: task.agent,
    framework: task.framework,
    role: task.role,
    resources: task.resources,
    revocable: task.revocable,
    reserved: task.reserved,
    ...(task.volumes.length === 0 ? {} : { volumes: task.volumes }),
    tier: task.tier,
    ...(task.protectedBy !== undefined && { isProtected: true }),
    kind: 'task',
  }),
);

export function offerAllocation(offer: OutstandingOffer, reservations: Reservations): Allocation {
  const here = reservations.get(offer.agent) ?? [];
  const volumes = (offer.reservedBy ?? []).flatMap(({ reservationId: id }) =>
    here.some((reservation) => reservation.reservationId === id && reservation.volume !== undefined)
      ? [id]
      : [],
  );
  return {
    agent: offer.agent,
    framework: offer.framework,
    role: offer.role,
    resources: offer.resources,
    revocable: offer.revocable,
    reserved: offer.reserved,
    ...(volumes.length === 0 ? {} : { volumes }),
    fromHold: offer.fromHold,
    kind: 'offer',
  };
}

/** A hold as the allocator counts it. Like a task, it uses its role's reservations first. */
export const holdAllocation = memoizeInKey((hold: Hold): Allocation => {
  const { instance, tier, resources, revocable = NO_RESOURCES, inherits, promise } = hold;
  return {
    agent: agentId(hold.agent),
    framework: offeredTo(hold),
    role: hold.role,
    resources,
    revocable,
    reserved: resources,
    kind: 'hold',
    heldFor: hold.jobKey,
    holder: { instance, tier, resources, revocable, inherits, replaces: [], ...promise },
    ...(yieldsToHolds(hold) && { yieldsToHolds: true }),
    ...(displacesOffers(hold) && { displacesOffers: true }),
    ...(isAssumed(hold) && { isAssumed: true }),
  };
});

/**
 * Returns the framework that is offered the held room. An external framework would decline room
 * that is not usable yet, so such room belongs to an id that gets no offers.
 */
function offeredTo(hold: Hold): FrameworkId {
  if (hold.framework === undefined) return JOBS_FRAMEWORK;
  return isUsable(hold) ? hold.framework : frameworkId(hold.jobKey);
}
