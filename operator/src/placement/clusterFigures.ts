import type { AgentId } from '../../../common/model/ids.ts';
import { memoize, memoizeInKey } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { consumptionWithoutOffers } from '../allocator/quotaCheck.ts';
import type {
  AgentRoom,
  Allocation,
  AllocatorAgent,
  AllocatorSnapshot,
  RoleConsumption,
} from '../allocator/types.ts';
import {
  NO_PROMISES,
  type Promises,
  type QuotaLedger,
  quotaLedgerOf,
} from '../capacity/quotaLedger.ts';
import { isTaken, roomBeside } from '../capacity/roomFor.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';

/** Sums and lookups over the whole cluster. They are computed once per snapshot, and shared by all jobs. */
export interface ClusterFigures {
  readonly consumption: RoleConsumption;
  readonly roomOn: (agent: AllocatorAgent) => AgentRoom;
  readonly attributesOf: (agent: AgentId) => AllocatorAgent['attributes'];
}

/** A snapshot may carry running `sums`. Without them, the figures are added up from its allocations. */
export const clusterFigures = memoizeInKey((snapshot: AllocatorSnapshot): ClusterFigures => {
  const byId = agentsById(snapshot.agents);
  return {
    consumption: consumptionWithoutOffers(snapshot),
    roomOn: snapshot.sums?.roomOn ?? roomsIn(snapshot),
    attributesOf: (agent) => byId.get(agent)?.attributes ?? {},
  };
});

function roomsIn({ allocations }: AllocatorSnapshot): ClusterFigures['roomOn'] {
  const byAgent = Map.groupBy(allocations.filter(isTaken), (allocation) => allocation.agent);
  return memoize((agent) => roomBeside(agent, byAgent.get(agent.id) ?? []));
}

export const agentsById = memoize(
  (agents: readonly AllocatorAgent[]): ReadonlyMap<AgentId, AllocatorAgent> =>
    new Map(agents.map((agent) => [agent.id, agent])),
);

export const agentsByPool = memoize((agents: readonly AllocatorAgent[]) =>
  Map.groupBy(agents, (agent) => poolOf(agent).name),
);

export const holdsIn = (snapshot: AllocatorSnapshot) =>
  snapshot.sums?.holds() ?? snapshot.allocations.filter(({ kind }) => kind === 'hold');

function ledgerFor(snapshot: AllocatorSnapshot, promises: Promises, holds: readonly Allocation[]) {
  const factsOf = (id: AgentId) => {
    const agent = agentsById(snapshot.agents).get(id);
    return agent && { agent, allocations: clusterFigures(snapshot).roomOn(agent).taken };
  };
  return quotaLedgerOf({ roles: snapshot.roles, holds, factsOf }, promises);
}

/** Returns the promises to holds, to other coming starts, and to the rollbacks of updates. */
export const quotaLedgerAt = memoize(({ snapshot, promises = NO_PROMISES }: GatheredSnapshot) =>
  ledgerFor(snapshot, promises, holdsIn(snapshot)),
);

/** Like `quotaLedgerAt`, without the promises to holds. The caller counts their tasks itself. */
export function ledgerWithoutHolds(gathered: GatheredSnapshot): QuotaLedger {
  const { snapshot, promises = NO_PROMISES } = gathered;
  const starts = quotaLedgerAt(gathered).filter(({ kind }) => kind === 'start');
  return [...starts, ...ledgerFor(snapshot, { ...promises, starts: [] }, [])];
}
