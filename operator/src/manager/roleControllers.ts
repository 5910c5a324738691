import { totalsIn } from '../capacity/clusterTotals.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import { quotaLedgerAt } from '../placement/clusterFigures.ts';
import { createPoolController } from '../platform/pool/poolController.ts';
import { createQuotaController } from '../platform/role/quotaController.ts';
import type { RefreshOptions } from '../platform/role/refreshes.ts';
import { createRoleController } from '../platform/role/roleController.ts';
import { createTaskSizeController } from '../platform/taskSizeController.ts';
import type { Controller } from '../runtime/controller.ts';
import { roleViews, shownRoles, type ViewInput } from '../views/gatherViews.ts';

/** Creates the controllers of Roles, Quotas and Pools, and the one of the task sizes of Frameworks. */
export const roleControllers = (
  options: RefreshOptions,
  allocation: Pick<AllocationState, 'snapshot' | 'totals' | 'suspensions'>,
  viewInput: () => ViewInput,
): readonly Controller[] => [
  createRoleController({
    ...options,
    roleViews(root) {
      const input = viewInput();
      return roleViews(input, shownRoles(input, root));
    },
  }),
  createQuotaController({
    ...options,
    suspensions: allocation.suspensions,
    ledger: () => quotaLedgerAt(allocation.snapshot()),
    totals: (withoutHolds) =>
      (withoutHolds && allocation.snapshot().snapshot.sums?.withoutHolds().sums?.totals()) ||
      allocation.totals(),
  }),
  createTaskSizeController(options),
  createPoolController({
    ...options,
    capacityOf: (pool) => totalsIn(allocation.totals(), pool).total,
  }),
];
