import { attached } from '../../../common/model/attached.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { consumptionWithoutOffers } from '../allocator/quotaCheck.ts';
import type {
  AgentRoom,
  AllocatorAgent,
  AllocatorSnapshot,
  RoleConsumption,
} from '../allocator/types.ts';
import { isTaken, roomBeside } from '../capacity/agentRoom.ts';
import {
  type RollbackQuota,
  type RollbackQuotaSources,
  rollbackQuotasIn,
} from '../capacity/rollbackQuota.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';

/**
 * The sums and lookups over the whole cluster that decisions about jobs need. They are computed
 * once per snapshot, and all jobs share them.
 */
export interface ClusterFigures {
  readonly consumption: RoleConsumption;
  readonly roomOn: (agent: AllocatorAgent) => AgentRoom;
  readonly attributesOf: (agent: AgentId) => AllocatorAgent['attributes'];
}

const figures = attached<AllocatorSnapshot, ClusterFigures>();
const kept = attached<GatheredSnapshot, readonly RollbackQuota[]>();

export function clusterFigures(snapshot: AllocatorSnapshot): ClusterFigures {
  const known = figures.get(snapshot) ?? readFigures(snapshot);
  figures.set(snapshot, known);
  return known;
}

const readFigures = (snapshot: AllocatorSnapshot): ClusterFigures => ({
  consumption: consumptionWithoutOffers(snapshot),
  roomOn: snapshot.sums?.roomOn ?? roomsIn(snapshot),
  attributesOf: attributesIn(snapshot),
});

function roomsIn({ allocations }: AllocatorSnapshot): ClusterFigures['roomOn'] {
  const byAgent = Map.groupBy(allocations.filter(isTaken), (allocation) => allocation.agent);
  const rooms = new Map<AllocatorAgent, AgentRoom>();
  return (agent) => {
    const room = rooms.get(agent) ?? roomBeside(agent, byAgent.get(agent.id) ?? []);
    rooms.set(agent, room);
    return room;
  };
}

export const agentsById = memoize(
  (agents: readonly AllocatorAgent[]): ReadonlyMap<AgentId, AllocatorAgent> =>
    new Map(agents.map((agent) => [agent.id, agent])),
);

export const holdsIn = (snapshot: AllocatorSnapshot) =>
  snapshot.sums?.holds() ?? snapshot.allocations.filter(({ kind }) => kind === 'hold');

export const agentsWithHolds = memoize((snapshot: AllocatorSnapshot) => {
  const ids = new Set(holdsIn(snapshot).map(({ agent }) => agent));
  return [...ids].flatMap((id) => agentsById(snapshot.agents).get(id) ?? []);
});

export function attributesIn({ agents }: AllocatorSnapshot): ClusterFigures['attributesOf'] {
  const byId = agentsById(agents);
  return (agent) => byId.get(agent)?.attributes ?? {};
}

/** Returns the quota that updates keep for their rollbacks. It is read once per snapshot. */
export function rollbackQuotasAt(
  reading: GatheredSnapshot,
  world: RollbackQuotaSources,
): readonly RollbackQuota[] {
  const known = kept.get(reading) ?? rollbackQuotasIn(world);
  kept.set(reading, known);
  return known;
}
