import { roleTableOf } from '../../capacity/roleTable.ts';
import { reservedIn } from '../../reservations/reservedByAgent.ts';
import type { World } from '../../runtime/world.ts';
import type { JobPolicy } from './decideJobFault.ts';

/** Reads the roles, quotas and reservations that decide whether a job can run as written. */
export const gatherJobPolicy = ({ roles, quotas, reservations }: World): JobPolicy => ({
  ...roleTableOf(roles.list(), quotas.list()),
  reserved: () => reservedIn(reservations.list()),
});
