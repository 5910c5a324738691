import { type TaskGroup } from '../../../../../common/model/job.ts';
import { fits } from '../../../../../common/model/resources.ts';
import { checkPlaces } from '../../../placement/accumulation/decidePlaces.ts';
import { gangDomainOf } from '../../../placement/gangStarts.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import { START_MARGIN_MS } from '../../goneByMs.ts';
import { placesOf } from '../../records/accumulationRecords.ts';
import { isOpen } from '../../records/preemptionRecords.ts';
import { membersOf } from '../gangs.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { JudgedAccumulation, JudgedPlace } from './accumulatedPlaces.ts';
import { decideReview, type Review } from './decideReview.ts';
import { type Outlook, placesInput } from './runTimes.ts';

/**
 * Decides in each pass whether an accumulation goes on. A *place* is the growing hold of one instance.
 *
 * 1. An instance keeps its place if it still waits, and enough room will still come free there.
 * 2. A gang whose places no longer lie in one topology domain or pool is `scattered`, and stops.
 * 3. `decideReview` judges whether enough places remain, and whether their room still grows.
 */
export function reviewAccumulation(
  state: GatheredState,
  accumulation: JudgedAccumulation,
  outlook: Outlook,
): Review {
  const { forecast, accumulated } = state;
  const { record, group, workload } = accumulation;
  const { viable, freeAtMs } = findViablePlaces(state, accumulation, outlook);
  const members = membersOf(state, group);
  const isUnstarted = forecast.stayingOf(group.jobUid).length === 0;
  // A member of a starting gang also keeps its place while it has another hold, such as a preemption's.
  const superseded = record.phase === 'Starting' ? accumulation.superseded : [];
  if (isScattered(state, [...viable, ...withGroups(accumulation, superseded)]))
    return { kind: 'scattered' };
  const keptHolds = [...viable.map(({ hold }) => hold), ...superseded];
  const keptInstances = new Set(keptHolds.map(({ instance }) => instance));
  const membersWithoutPlace = members.length - superseded.length;
  const hasEstimate = freeAtMs > 0;
  return decideReview(record, {
    nowMs: outlook.nowMs,
    places: placesOf(record).filter(({ instance }) => keptInstances.has(instance)),
    minPlaces: isUnstarted ? (group.gang?.minCount ?? 1) - membersWithoutPlace : 1,
    // `beside` passes the sum of the room that is accumulated so far to its callback.
    held: accumulated.beside([accumulation], (held) => held),
    isPreempting: record.phase === 'Starting' && workload.records.preemptions.some(isOpen),
    startsByMs: hasEstimate ? freeAtMs + START_MARGIN_MS : (timeOf(record.startsBy) ?? Infinity),
  });
}

/**
 * Returns the places whose instance still waits, and has its room or will get it. `freeAtMs` is
 * when the last of that room will be free, or 0 if no end of a running task was looked for.
 */
function findViablePlaces(
  state: GatheredState,
  accumulation: JudgedAccumulation,
  outlook: Outlook,
) {
  const { record, lacking } = accumulation;
  // A `lacking` place, or its gang, is short of room, or it has room but no Pod yet (`isIdle`).
  const takenByOthers = lacking.some(({ isIdle }) => isIdle) ? lostPlaces(state, accumulation) : [];
  const isWanted = ({ group: own, hold }: JudgedPlace): boolean =>
    own !== undefined && fits(own.resources, hold.resources) && !takenByOthers.includes(hold);
  const shortOfRoom = new Set(lacking.filter(({ isIdle }) => !isIdle));
  // A gang in the phase Starting may wait only for terminating tasks, so its short places are lost.
  const awaitingEnds = record.phase === 'Starting' ? [] : [...shortOfRoom].filter(isWanted);
  const { placed: confirmed, freeAtMs } = checkComingRoom(
    state,
    accumulation,
    awaitingEnds,
    outlook,
  );
  // If an agent has three equal places and room will come for two, the first two stay.
  const keyOf = (agent: string, own: TaskGroup | undefined) => `${agent} ${own?.gang?.part}`;
  const unassigned = Map.groupBy(confirmed, (place) => keyOf(place.agent.id, place.group));
  const viable: JudgedPlace[] = [];
  for (const place of accumulation.places) {
    if (!isWanted(place)) continue;
    if (shortOfRoom.has(place)) {
      const room = unassigned.get(keyOf(place.hold.agent, place.group))?.pop();
      if (room === undefined) continue;
    }
    viable.push(place);
  }
  return { viable, freeAtMs };
}

/** Returns those of the places for which the ends of running tasks will free enough room, and when. */
function checkComingRoom(
  state: GatheredState,
  { group, pool }: JudgedAccumulation,
  places: readonly JudgedPlace[],
  outlook: Outlook,
) {
  const toCheck = places.flatMap((place) => {
    const agent = state.forecast.agents.get(place.hold.agent);
    return agent ? { agent, group: place.group ?? group } : [];
  });
  // Trust all places while another instance is about to start in a hold on one of these agents. The
  // check needs the end time of that instance's task, which is unknown until the task exists.
  const hasOtherHold = state.whole.some((hold) =>
    toCheck.some(({ agent }) => agent.id === hold.agent),
  );
  if (hasOtherHold) return { placed: toCheck, freeAtMs: 0 };
  return checkPlaces(placesInput(state, group, { ...outlook, pool }), toCheck);
}

/**
 * A running gang keeps an `isIdle` place for each member whose Pod does not exist yet. Returns the
 * holds of those places in whose room another accumulating workload can start now. Only a workload
 * that began later counts: it must be more important, or it could not have chosen that agent.
 */
function lostPlaces({ accumulated }: GatheredState, gang: JudgedAccumulation) {
  const ready = accumulated.accumulations
    .filter(({ record }) => record.phase === 'Gathering' && record.since >= gang.record.since)
    .flatMap(({ places, lacking }) => places.filter((place) => !lacking.includes(place)));
  return accumulated.takenOn(new Set(ready.map(({ hold }) => hold.agent)));
}

type Place = Pick<JudgedPlace, 'hold' | 'group'>;

/** Returns the places of those holds whose instance is pending. */
function withGroups(
  { workload }: JudgedAccumulation,
  holds: readonly Place['hold'][],
): readonly Place[] {
  if (holds.length === 0) return [];
  const groups = new Map(workload.pending.map(({ task }) => [task.instance, task.group]));
  return holds
    .map((hold) => ({ hold, group: groups.get(hold.instance) }))
    .filter(({ group }) => group);
}

/** True if the places span several topology domains, or those of one group several pools. */
function isScattered({ forecast }: GatheredState, places: readonly Place[]): boolean {
  const spans = (some: readonly Place[], bounds: Parameters<typeof gangDomainOf>[0]) =>
    new Set(
      some.map(({ hold }) => gangDomainOf(bounds, forecast.agents.get(hold.agent)?.attributes)),
    ).size > 1;
  return (
    spans(places, { topologyKey: places[0]?.group?.gang?.topologyKey }) ||
    [...Map.groupBy(places, ({ group }) => group)].some(([group, own]) => spans(own, group?.gang))
  );
}
