import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Gathering } from '../workload.ts';

/** The agent on which room is gathered for one instance. */
export interface Place {
  readonly agent: AgentId;
  readonly instance: number;
}

const decoded = new WeakMap<Gathering, readonly Place[]>();

export function placesOf(gathering: Gathering): readonly Place[] {
  const places =
    decoded.get(gathering) ??
    gathering.places.flatMap(({ agent, instances }) =>
      Array.from(decodeIndexRanges(instances), (instance) => ({ agent: agentId(agent), instance })),
    );
  decoded.set(gathering, places);
  return places;
}

export const encodePlaces = (places: readonly Place[]): Gathering['places'] =>
  Array.from(
    Map.groupBy(places, ({ agent }) => agent),
    ([agent, here]) => ({
      agent,
      instances: encodeIndexRanges(here.map(({ instance }) => instance)),
    }),
  );

const MAX_NAMED_AGENTS = 3;

/** Describes the gathered room, for pending reports and events. */
export function describeGathering({ phase, places, startsBy }: Gathering): string {
  const names = places.slice(0, MAX_NAMED_AGENTS).map(({ agent }) => agent);
  const more =
    places.length > names.length ? ` and ${places.length - names.length} more agents` : '';
  const agents = names.join(', ') + more;
  if (phase === 'Starting') return `room for the gang is held on ${agents}`;
  const when =
    startsBy === undefined
      ? ''
      : `, for a start by ${startsBy} at the latest unless more important work takes it`;
  return `room is being gathered on ${agents} as other tasks end${when}`;
}
