import type { TaskGroup } from '../../../../common/model/job.ts';
import { decidePause } from '../records/decidePause.ts';
import { abandon, openPreemptions } from '../records/preemptionRecords.ts';
import type { Bursts } from './accumulation/bursts.ts';
import { commitPlan } from './commitPlan.ts';
import { type Contender, searchKeyOf } from './decideSearchOrder.ts';
import { expectReturns } from './expectReclaims.ts';
import type { LastOutcomes } from './lastOutcomes.ts';
import { evictionRefused } from './outcome.ts';
import { releaseTakenRoom } from './ownRoom.ts';
import type { Pass } from './pass.ts';
import type { PassWrites } from './passWrites.ts';
import type { PlanTools } from './planTools.ts';
import type { SearchOrder } from './searchOrder.ts';
import { searchRoom } from './yieldingHolds.ts';

export interface SearchParts {
  readonly tools: PlanTools;
  readonly outcomes: LastOutcomes;
  readonly order: SearchOrder;
  readonly writes: PassWrites;
  readonly bursts: Pick<Bursts, 'notePlan'>;
}

/** What a search leaves for the rest of its pass to do. */
export interface FollowUp {
  /** The group, if it has found nothing, but may find room once a delay is over. */
  readonly delayed?: Contender | undefined;
  /** The key of the workload that has moved up to the front of a backlog, because this one got a plan. */
  readonly movedUp?: string | undefined;
}

type FoundRoom = ReturnType<typeof searchRoom>;

/**
 * Searches for room for one waiting group, records the outcome, and begins to store the plans.
 * `version` is that of the cluster when the pass began. A *contender* is a waiting group, and
 * `pass.latest` returns its present form, or undefined if it needs room no longer.
 */
export async function searchForGroup(
  parts: SearchParts,
  { pass, version }: { readonly pass: Pass; readonly version: number },
  waiting: Contender,
): Promise<FollowUp> {
  const { tools, outcomes, writes, bursts } = parts;
  const contender = pass.latest(waiting);
  const found = contender && maybeSearch(parts, pass, contender);
  if (!contender || !found) return {};
  const { group } = contender.tasks[0];
  // A plan in free room needs no record or hold, and is not among `toStore`.
  const { plans, due: toStore, isWhole: isGang, noPlan, changesAtMs } = found.roomPlan;
  // A gang's unfinished preemptions are useless if the search finds no room for the other members.
  const isGangStuck = isGang && noPlan !== undefined;
  const useless = isGangStuck ? openPreemptions(tools.workloads, group.jobKey) : [];
  // A pass lets other work run now and then, but keeps its cached state. A write must rest on
  // current data, so a search on older data is repeated first.
  const mustWrite = toStore.length > 0 || useless.length > 0;
  if (mustWrite && found.usedOldData) {
    if (pass.isSliceOver) await pass.yield();
    pass.refresh();
    return await searchForGroup(parts, { pass, version }, contender);
  }

  const victims = toStore.flatMap(({ plan }) => plan.victims);
  bursts.notePlan(group, victims, found.state.forecast.bursts);
  const isDelayed = plans.length === 0 && Number.isFinite(changesAtMs);
  const movedUp = plans.length > 0 ? tools.scheduler.backlogs.leave(group.jobKey) : undefined;
  outcomes.noteSearch(contender, found, version);

  if (toStore.length > 0) writes.addPlan(commit(parts, pass, contender, found));
  if (useless.length > 0) {
    const why = 'cannot start, because other members of its gang have lost their capacity';
    const causes = new Map(useless.map(({ instance }) => [instance, { why }]));
    await writes.tolerate(pass.call(abandon(tools, group.jobKey, causes)));
  }
  return { delayed: isDelayed ? contender : undefined, movedUp: movedUp?.key };
}

/**
 * Returns undefined if the group must wait: for an older workload that is next in line, for a plan
 * that is being stored, or for the end of a pause after abandoned preemptions.
 */
function maybeSearch({ tools, outcomes, order }: SearchParts, pass: Pass, contender: Contender) {
  const { scheduler, workloads, clock, openPlans } = tools;
  const { group } = contender.tasks[0];
  if (scheduler.nextInLine.delays(group) || !openPlans.requestSearch(contender.tasks))
    return undefined;
  const pause = decidePause(workloads.get(group.jobKey)?.records.preemptions ?? [], clock.nowMs());
  const isPaused = pause !== undefined;
  if (isPaused) outcomes.noteBlocked(contender, pause);
  // A paused gang still searches, without victims, because it needs a plan even for free room.
  if (isPaused && group.gang === undefined) return undefined;
  // Record the search before any write to the API server. Otherwise a workload with failing writes
  // would stay first in its queues in every pass.
  order.noteSearch(contender);
  const stopsNothing = contender.stopsNothing === true || isPaused;
  const isHopeless = outcomes.hopeless.get(searchKeyOf(contender)) !== undefined;
  const found = searchRoom(tools, pass.state(), { ...contender, stopsNothing }, isHopeless);
  const usedOldData = pass.isAged;
  expireState(pass, group, found);
  return isPaused && found.roomPlan.plans.length === 0 ? undefined : { ...found, usedOldData };
}

/**
 * A search leaves its plans in the pass's cached forecast. A dropped state is read again for the
 * next search. An aged one still serves searches, but is read again before a write.
 */
function expireState(pass: Pass, { tier }: TaskGroup, { roomPlan }: FoundRoom): void {
  const { due: toStore, plans, hasChangedState } = roomPlan;
  if (toStore.length > 0 || hasChangedState) pass.dropState();
  // The plans use free room, which only a production task is sure to get.
  else if (plans.length > 0 && tier !== 'production') pass.ageState();
}

/** Stores the plans. If an eviction is refused, records that as the group's outcome. */
async function commit(
  { tools, outcomes }: SearchParts,
  pass: Pass,
  contender: Contender,
  { state, roomPlan, displace }: FoundRoom,
): Promise<void> {
  const { due: planned, isWhole } = roomPlan;
  const onStored = async (): Promise<void> => {
    releaseTakenRoom(tools, contender.tasks[0].group.jobKey, roomPlan);
    if (isWhole) tools.scheduler.nextInLine.noteHolds(() => tools.holds.list());
    // `displace` is set if the plans take room that was held for others. It clears those holds.
    await displace?.(roomPlan.plans.map(({ agent }) => agent.id));
  };
  if (planned[0]) expectReturns(tools, planned[0]);
  const { refusal } = await commitPlan(tools, pass, { planned, state, isWhole, onStored });
  if (!refusal) return;
  outcomes.noteBlocked(contender, evictionRefused(refusal));
  outcomes.publish();
}
