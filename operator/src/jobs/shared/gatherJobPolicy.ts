import { roleTableOf } from '../../capacity/roleTable.ts';
import { reservedIn } from '../../reservations/reservedByAgent.ts';
import type { World } from '../../runtime/world.ts';
import { gatherGangRoom } from '../gang/gatherGangRoom.ts';
import type { JobPolicy } from './decideJobFault.ts';

/** Reads the roles, quotas, reservations and agents that decide whether a job can run. */
export const gatherJobPolicy = ({
  roles,
  quotas,
  reservations,
  nodes,
  agents,
  canGrow,
}: World): JobPolicy => ({
  ...roleTableOf(roles.list(), quotas.list()),
  gangRoom: (group) =>
    canGrow ? Number.POSITIVE_INFINITY : gatherGangRoom({ nodes, agents }, group),
  reserved: () => reservedIn(reservations.list()),
});
