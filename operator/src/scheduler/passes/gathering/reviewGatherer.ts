import { fits } from '../../../../../common/model/resources.ts';
import { gangDomainOf } from '../../../placement/gangStarts.ts';
import { checkPlaces, type PlacesInput } from '../../../placement/gathering/decidePlaces.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import { placesOf } from '../../records/gatheringRecords.ts';
import { membersOf } from '../gangs.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import { decideReview, type Review } from './decideReview.ts';
import type { JudgedGatherer, JudgedPlace } from './gatheredPlaces.ts';
import { placesInput, START_MARGIN_MS } from './runTimes.ts';

/**
 * Decides whether a workload goes on gathering room. An instance keeps its hold if the instance
 * still waits and enough room will still come free on its agent.
 */
export function reviewGatherer(
  state: GatheredState,
  gatherer: JudgedGatherer,
  { nowMs, endOf }: Pick<PlacesInput, 'nowMs' | 'endOf'>,
): Review {
  const { forecast, gathered } = state;
  const { record, group, pool } = gatherer;
  const isWaiting = (place: JudgedPlace): boolean =>
    place.group !== undefined && fits(place.group.resources, place.hold.resources);
  const open = new Set(gatherer.open.filter(({ isIdle }) => !isIdle));
  // `awaiting` lists the instances that wait for running tasks to end. The list is empty for a gang
  // in phase Starting, because such a gang waits only for terminating tasks.
  const awaiting = record.phase === 'Starting' ? [] : [...open].filter(isWaiting);
  const agents = awaiting.flatMap(({ hold }) => forecast.agents.get(hold.agent) ?? []);
  // Skip `checkPlaces` while another instance has a whole hold on one of these agents. The check
  // needs the end time of that instance's task, which is unknown until the task exists.
  const isLent = state.whole.some((hold) => agents.some(({ id }) => id === hold.agent));
  const checked = isLent
    ? { agents, freeAtMs: 0 }
    : checkPlaces(placesInput(state, group, { nowMs, endOf, pool }), agents);
  const coming = Map.groupBy(checked.agents, ({ id }) => id);
  const places = gatherer.places
    .filter(
      (place) => isWaiting(place) && (!open.has(place) || coming.get(place.hold.agent)?.pop()),
    )
    .map(({ hold }) => hold);
  const members = membersOf(state, group);
  const isForming = forecast.stayingOf(group.jobUid).length === 0;
  const domains = new Set(
    places.map(({ agent }) => gangDomainOf(group.gang, forecast.agents.get(agent)?.attributes)),
  );
  if (domains.size > 1) return { kind: 'end' };
  const superseded = record.phase === 'Starting' ? gatherer.superseded : [];
  const kept = new Set([...places, ...superseded].map(({ instance }) => instance));
  const elsewhere = members.length - superseded.length;
  return decideReview(record, {
    nowMs,
    places: placesOf(record).filter(({ instance }) => kept.has(instance)),
    minPlaces: isForming ? (group.gang?.minCount ?? 1) - elsewhere : 1,
    held: gathered.beside([gatherer], (held) => held),
    startsByMs:
      checked.freeAtMs > 0
        ? checked.freeAtMs + START_MARGIN_MS
        : (timeOf(record.startsBy) ?? Number.POSITIVE_INFINITY),
  });
}
