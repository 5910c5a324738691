import type { AgentId } from '../../../../../common/model/ids.ts';
import { encodePlaces, placesOf } from '../../records/gatheringRecords.ts';
import type { GatheredState, PreemptionSources } from '../gatherPreemption.ts';

/**
 * Removes the places of expected members from their records, if the gang `jobKey` has just taken
 * that room. The older record would otherwise get the room back as soon as its Pods exist.
 * Assumes: the forecast contains the members of the gang, on `agents`.
 */
export async function dropTakenPlaces(
  { workloads, holds }: Pick<PreemptionSources, 'workloads' | 'holds'>,
  { gathered }: GatheredState,
  { jobKey, agents }: { readonly jobKey: string; readonly agents: ReadonlySet<AgentId> },
): Promise<void> {
  for (const [key, taken] of Map.groupBy(gathered.takenOn(agents), (hold) => hold.jobKey)) {
    const workload = workloads.get(key);
    const record = workload?.records.gathering;
    if (key === jobKey || workload === undefined || record === undefined) continue;
    const instances = new Set(taken.map(({ instance }) => instance));
    const places = encodePlaces(placesOf(record).filter((place) => !instances.has(place.instance)));
    const gathering = places.length > 0 ? { ...record, places } : undefined;
    await holds.gathered.save(workload, { gathering });
  }
}
