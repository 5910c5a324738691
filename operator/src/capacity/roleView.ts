import type { PoolShare } from '../../../common/model/poolShare.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { PastShare } from '../../../common/model/usageHistory.ts';
import type { Sums } from './sums.ts';

/**
 * The view of one role. The share, the reserved amounts and the consumed amounts include all
 * sub-roles. The other amounts cover only the role itself.
 */
export interface RoleView extends Sums {
  readonly role: string;
  readonly weight: number;
  readonly dominantSharePpm: number;
  readonly guaranteed: Resources;
  readonly limit: Resources;
  readonly reserved: Resources;
  /** What counts against the role's limit: tasks and reservations (used or not), but not offers. */
  readonly consumed: Resources;
  /** Resources that the role's jobs would free if they requested only as much as they need. */
  readonly saves: Resources;
  /** The part of the cluster due to the role and its sub-roles. Only the leader knows it. */
  readonly entitlement?: Resources;
  /** Resources that the role and its sub-roles hold beyond the entitlement. */
  readonly borrowed?: Resources;
  /** Absent unless the role's level has a half-life. Only the leader knows it. */
  readonly pastUse?: readonly (PastShare & { readonly pool: string })[];
  /** Absent while no agent is in a Pool. */
  readonly pools?: readonly PoolShare[];
}
