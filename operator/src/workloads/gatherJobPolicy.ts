import type { RolePath } from '../../../common/model/ids.ts';
import { poolNamed } from '../../../common/schema/poolTable.ts';
import { gatherTenancy } from '../capacity/namespaceRoles.ts';
import { poolOfAgentOrDefault } from '../capacity/poolBook.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { reservedByAgent } from '../reservations/reservedByAgent.ts';
import type { World } from '../runtime/world.ts';
import type { JobPolicy } from './decideJobFault.ts';
import { gatherGangRoom } from './gatherGangRoom.ts';

/** Reads the roles, quotas, reservations and agents that decide whether a job can run. */
export const gatherJobPolicy = (world: World, keptRole?: RolePath): JobPolicy => ({
  keptRole,
  tenancy: gatherTenancy(world),
  ...roleTableOf(world.roles.list(), world.quotas.list()),
  gangRoom: (group) => (world.canGrow ? Number.POSITIVE_INFINITY : gatherGangRoom(world, group)),
  hasPool: (name) => poolNamed(world.pools.list(), name) !== undefined,
  poolOf: (agent) => poolOfAgentOrDefault(world.nodes, agent),
  reserved: () => reservedByAgent(world.reservations.list()),
});
