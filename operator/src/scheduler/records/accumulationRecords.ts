// Reads and writes the record of an accumulation, the workload's `status.gathering`.

import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import { stableJson } from '../../../../common/model/hash.ts';
import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { equal } from '../../../../common/model/resources.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { StoredAccumulation } from '../workload.ts';

/** Where one instance accumulates room. `resources`, if set, overrides that of the record. */
export interface Place extends Pick<StoredAccumulation['places'][number], 'part' | 'resources'> {
  readonly agent: AgentId;
  readonly instance: number;
}

export const placesOf = memoize((gathering: StoredAccumulation): readonly Place[] =>
  gathering.places.flatMap(({ agent, instances, ...size }) =>
    Array.from(decodeIndexRanges(instances), (instance) => ({
      agent: agentId(agent),
      instance,
      ...size,
    })),
  ),
);

/** The reverse of `placesOf`. Places that differ only in their instance share one entry. */
export const encodePlaces = (places: readonly Place[]): StoredAccumulation['places'] =>
  Array.from(
    Map.groupBy(places, ({ agent, part, resources }) =>
      stableJson([agent, part ?? '', resources ?? {}]),
    ).values(),
    (alike) => {
      const { instance: _first, ...shared } = alike[0] as Place;
      return { ...shared, instances: encodeIndexRanges(alike.map(({ instance }) => instance)) };
    },
  );

/** Returns the fields of a record that holds room for each task on the agent with the same index. */
export function recordPlaces(
  tasks: readonly PendingTask[],
  agents: readonly { readonly id: AgentId }[],
): Pick<StoredAccumulation, 'places' | 'resources'> {
  const defaultSize = tasks[0]?.group.resources ?? {};
  const places = agents.map(({ id }, at): Place => {
    const { instance, group } = tasks[at] as PendingTask;
    return {
      agent: id,
      instance,
      ...(group.gang?.part !== undefined && { part: group.gang.part }),
      ...(!equal(group.resources, defaultSize) && { resources: formatResources(group.resources) }),
    };
  });
  return { places: encodePlaces(places), resources: formatResources(defaultSize) };
}

/** Sums up the accumulated room, for pending reports and events. */
export function accumulationCause({ phase, places, startsBy }: StoredAccumulation): WaitCause {
  const nodes = [...new Set(places.map(({ agent }) => agent))];
  if (phase === 'Starting') return { code: 'ReservedForGang', nodes };
  const untilMs = startsBy === undefined ? undefined : parseTime(startsBy);
  return { code: 'ReservingCapacity', nodes, untilMs };
}
