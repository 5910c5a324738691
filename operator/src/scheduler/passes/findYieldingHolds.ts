import { isEssential } from '../../../../common/model/grade.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { holdKey } from '../../capacity/hold.ts';
import type { Placed } from '../../placement/preemption/forecast.ts';
import { keepsSuccessorFromTier } from '../../placement/preemption/protection.ts';
import { booksFor, Rights } from '../../placement/preemption/rights.ts';
import type { Terms } from '../../placement/preemption/terms.ts';
import { compareRanks } from '../../sharing/rank.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { liveVictims, openPreemptions } from '../records/preemptionRecords.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

export interface YieldTerms extends Terms {
  /** The victims of the room that the group has found beside all holds, if it has found any. */
  readonly insteadOf?: readonly TaskView[] | undefined;
  /** The tasks of an update or a preview, which are not waiting. */
  readonly imagined?: Parameters<typeof gatherPreemption>[1];
}

/**
 * Returns the holds that *yield* to a waiting group: it may take their room. The rule is that a hold
 * yields to whoever could preempt or reclaim its task if that task ran. Otherwise the task would
 * start only to be evicted.
 * A group that has found other victims (`insteadOf`) must pass a second test: one of them outranks
 * the hold, or has its rank and either is essential or the hold `isCheap`.
 * Output: `placedFor` gives the task that stands for a hold in the forecast, by `holdKey`. More holds
 * may yield from `changesAtMs` on.
 */
export function findYieldingHolds(
  tools: PlanTools,
  state: GatheredState,
  group: TaskGroup,
  terms: YieldTerms,
) {
  const { holds } = tools;
  const places = completePlaces(state);
  const placedInAccumulations = new Map(places.map(({ hold, placed }) => [holdKey(hold), placed]));
  const placedFor = (key: string) => state.placed.get(key) ?? placedInAccumulations.get(key);
  const all = [...holds.requests(), ...places.map(({ hold }) => hold)];
  const hasOtherRoom = terms.insteadOf !== undefined;
  const victims = (terms.insteadOf ?? []).map((victim) => ({
    rank: state.order.standingOf(victim),
    isSpare: !isEssential(state.forecast.essentials.judge(victim).grade),
  }));
  // With the plans for the other room in `state`, the group's role would seem to have its fair
  // share already. That matters only if shares decide what the group may evict (`booksFor`).
  const stateBeforePlans = lazy(() =>
    hasOtherRoom && booksFor(state, group) ? gatherPreemption(tools, terms.imagined) : state,
  );
  const rightsByPool = new Map<string, Rights>();
  const yielding = all.filter((hold) => {
    // `held` is the task that the room is for, as the forecast has placed it.
    const held = placedFor(holdKey(beneficiaryOf(hold)));
    if (held === undefined || held.group.tier === 'revocable') return false;
    if (servesOwnMove(tools, hold, group.jobKey)) return false;
    const pool = poolOf(held.agent).name;
    const rights = entryOf(rightsByPool, pool, () =>
      rightsOf(stateBeforePlans(), group, { ...terms, pool }),
    );
    const someVictimMattersMore = victims.some(({ rank, isSpare }) => {
      const rankAboveHold = compareRanks(rank, held.group);
      if (rankAboveHold !== 0) return rankAboveHold > 0;
      return !isSpare || isCheap(tools, state, { hold, held }, rights);
    });
    if (hasOtherRoom && !someVictimMattersMore) return false;
    // True if the holder's own role would otherwise lose an essential task.
    const savesEssential = victims.some(
      ({ rank, isSpare }) => !isSpare && rank.role === held.group.role,
    );
    // A successor's hold lists its old task as a victim. If the tier `production` alone could not
    // evict that task, it cannot take the hold either (`keepsSuccessorFromTier`).
    const oldTask = savesEssential
      ? undefined
      : hold.victims.find((task) => task.jobKey === hold.jobKey);
    const mayDisplace =
      rights.mayDisplace(held, { savesEssential }) &&
      !keepsSuccessorFromTier(state.forecast, group, held, oldTask);
    // A successor is protected if no preemption could have evicted its old task.
    return mayDisplace && !holds.successors.isProtected(hold);
  });
  state.forecast.visits += all.length;
  const changesAtMs = Math.min(...rightsByPool.values().map((rights) => rights.changesAtMs));
  return { yielding, placedFor, changesAtMs };
}

/**
 * Returns the instance for whose sake the room is held. Until a move has stopped a task, the task's
 * new place serves only the instance that waits for the move.
 */
export const beneficiaryOf = (hold: HoldRequest) =>
  hold.purpose.isForWaiter && hold.movesFor ? hold.movesFor : hold;

/**
 * True for a new place in a move for this job, while the move must still stop a task. To take the
 * place would abandon the move, so the job would lose the room that it has stopped other tasks for.
 */
const servesOwnMove = ({ world, workloads }: PlanTools, { movesFor }: HoldRequest, key: string) =>
  movesFor?.jobKey === key &&
  openPreemptions(workloads, key).some(
    (record) =>
      record.instance === movesFor.instance && !liveVictims(world, record).every(isLeaving),
  );

/**
 * Returns the places of accumulations that have all their room, or soon will. Those of a gang that
 * runs are left out, because they never yield.
 */
export const completePlaces = ({ accumulated, forecast }: GatheredState) =>
  accumulated.accumulations
    .filter(({ workload, group }) => !group.gang || forecast.stayingOf(workload.uid).length === 0)
    .flatMap(({ places, lacking }) => places.filter((place) => !lacking.includes(place)));

/** True if giving up the hold wastes no eviction, or else delays only a spare task. */
function isCheap(
  { holds: { successors }, workloads }: PlanTools,
  { forecast }: GatheredState,
  { hold, held }: { readonly hold: HoldRequest; readonly held: Placed },
  rights: Rights,
): boolean {
  if (hold.purpose.costsNothing || successors.isUnusable(hold)) return true;
  if (hold.purpose.startsGang && !workloads.get(hold.jobKey)?.isUpdating)
    return openPreemptions(workloads, hold.jobKey).length === 0;
  if (held.group.gang) return false;
  // A spare task gives way to a guarantee. It gives way to others too if it replaces a task that
  // another party has evicted, because Mezzo has stopped nothing for that room.
  if (!rights.isGuaranteed && !successors.followsEviction(hold)) return false;
  return !isEssential(forecast.essentials.gradeOfWaiting(held.group, { isPlaced: held.isWhole }));
}

/**
 * Returns what the group may evict. A guarantee evicts tasks that are not borrowed as a last
 * resort. That applies to holds too, unless the group has found other room without it.
 */
function rightsOf(state: GatheredState, group: TaskGroup, terms: YieldTerms): Rights {
  const usual = new Rights(state, group, terms);
  if (!usual.isGuaranteed) return usual;
  const hasOnlyUsualVictims = terms.insteadOf?.every((task) => usual.ruleFor(task));
  return hasOnlyUsualVictims ? usual : new Rights(state, group, { ...terms, isLastResort: true });
}
