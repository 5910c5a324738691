import type { Charge, RoleSpec } from '../../../operator/src/allocator/types.ts';
import { type LimitUse, totalChargeOf } from '../../../operator/src/capacity/limits.ts';
import {
  NO_PROMISES,
  type QuotaLedger,
  quotaLedgerOf,
} from '../../../operator/src/capacity/quotaLedger.ts';
import type { RollbackQuota } from '../../../operator/src/capacity/rollbackQuota.ts';

/** The limits of `roles` with these live tasks. No Quota is forced or over-committed. */
export const limitUseOf = (roles: readonly RoleSpec[], live: readonly Charge[]): LimitUse => ({
  roles,
  used: (limit) => totalChargeOf(live, limit),
  isOverCommitted: () => false,
});

/** The ledger of a cluster in which one update keeps quota for its rollback. */
export const rollbackLedger = (roles: readonly RoleSpec[], quota: RollbackQuota): QuotaLedger =>
  quotaLedgerOf(
    { roles, holds: [], factsOf: () => undefined },
    { ...NO_PROMISES, rollbacks: [quota] },
  );
