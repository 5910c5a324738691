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
 * Decides whether a workload goes on accumulating room. An instance keeps its hold if the instance
 * still waits and enough room will still come free on its agent.
 */
export function reviewAccumulation(
  state: GatheredState,
  accumulation: JudgedAccumulation,
  outlook: Outlook,
): Review {
  const { forecast, accumulated } = state;
  const { record, group, pool } = accumulation;
  const lost = accumulation.open.some(({ isIdle }) => isIdle)
    ? lostPlaces(state, accumulation)
    : [];
  const isWaiting = ({ group: own, hold }: JudgedPlace): boolean =>
    own !== undefined && fits(own.resources, hold.resources) && !lost.includes(hold);
  const open = new Set(accumulation.open.filter(({ isIdle }) => !isIdle));
  // `awaiting` lists the instances that wait for running tasks to end. The list is empty for a gang
  // in phase Starting, because such a gang waits only for terminating tasks.
  const awaiting = record.phase === 'Starting' ? [] : [...open].filter(isWaiting);
  const chosen = awaiting.flatMap((place) => {
    const agent = forecast.agents.get(place.hold.agent);
    return agent ? { agent, group: place.group ?? group } : [];
  });
  // Skip `checkPlaces` while another instance has a whole hold on one of these agents. The check
  // needs the end time of that instance's task, which is unknown until the task exists.
  const isLent = state.whole.some((hold) => chosen.some(({ agent }) => agent.id === hold.agent));
  const checked = isLent
    ? { placed: chosen, freeAtMs: 0 }
    : checkPlaces(placesInput(state, group, { ...outlook, pool }), chosen);
  const keyOf = (agent: string, own: TaskGroup | undefined) => `${agent} ${own?.gang?.part}`;
  const coming = Map.groupBy(checked.placed, (place) => keyOf(place.agent.id, place.group));
  const valid = accumulation.places.filter(
    (place) =>
      isWaiting(place) &&
      (!open.has(place) || coming.get(keyOf(place.hold.agent, place.group))?.pop()),
  );
  const places = valid.map(({ hold }) => hold);
  const members = membersOf(state, group);
  const isForming = forecast.stayingOf(group.jobUid).length === 0;
  const superseded = record.phase === 'Starting' ? accumulation.superseded : [];
  if (isScattered(state, [...valid, ...withGroups(accumulation, superseded)]))
    return { kind: 'scattered' };
  const kept = new Set([...places, ...superseded].map(({ instance }) => instance));
  const elsewhere = members.length - superseded.length;
  return decideReview(record, {
    nowMs: outlook.nowMs,
    places: placesOf(record).filter(({ instance }) => kept.has(instance)),
    minPlaces: isForming ? (group.gang?.minCount ?? 1) - elsewhere : 1,
    held: accumulated.beside([accumulation], (held) => held),
    isPreempting:
      record.phase === 'Starting' && accumulation.workload.records.preemptions.some(isOpen),
    startsByMs:
      checked.freeAtMs > 0
        ? checked.freeAtMs + START_MARGIN_MS
        : (timeOf(record.startsBy) ?? Number.POSITIVE_INFINITY),
  });
}

/**
 * Returns the holds of expected members in whose room another workload can now start. Only one that
 * began to accumulate after `gang` counts, because only more important work may begin on such an
 * agent.
 */
function lostPlaces({ accumulated }: GatheredState, gang: JudgedAccumulation) {
  const ready = accumulated.accumulations
    .filter(({ record }) => record.phase === 'Gathering' && record.since >= gang.record.since)
    .flatMap(({ places, open }) => places.filter((place) => !open.includes(place)));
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

/** True if the places have left their one topology domain, or those of a group their one pool. */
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
