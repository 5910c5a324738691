import type { Metrics } from '../../../../common/ports/metrics.ts';
import { hasGuarantees } from '../../allocator/poolRoles.ts';
import { rollbackQuotasIn } from '../../capacity/rollbackQuota.ts';
import { quotaLedgerAt } from '../../placement/clusterFigures.ts';
import type { GuaranteeInput } from '../../placement/guaranteeGuard.ts';
import { quotaUseOf } from '../../placement/quotaUse.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { frameworkKey } from '../frameworks/needs.ts';
import { isOpen, liveVictims } from '../records/preemptionRecords.ts';
import { StartTimes } from './startTimes.ts';
import { WorkloadScheduler, type WorkloadSchedulerOptions } from './workloadScheduler.ts';

interface Options extends Omit<WorkloadSchedulerOptions, 'starts' | 'shareTree' | 'jobUse'> {
  /** All workloads that can take room from others. Unlike `workloads`, this includes frameworks. */
  readonly takers: WorkloadSchedulerOptions['workloads'];
  /** Returns the entitlement and the running tasks of each role. */
  readonly books: () => ShareBooks;
  readonly metrics: Metrics;
}

export function wireScheduler(options: Options): WorkloadScheduler {
  const { world, clock, metrics } = options;
  const { state: allocation } = options.loop;
  const starts = new StartTimes({ clock, metrics });
  world.pods.subscribe((event) => starts.see(event));
  return new WorkloadScheduler({
    ...options,
    starts,
    shareTree: (pool) => allocation.shareTree(pool),
    precedence: {
      ...options,
      workloads: options.takers,
      roles: () => allocation.roles(),
      offers: () => allocation.offersAndParts(),
      frameworks: () =>
        world.frameworks.list().flatMap((object) => options.takers.get(frameworkKey(object)) ?? []),
    },
    jobUse: allocation.usageHistory().jobs,
    guarantees: () => guaranteesAtRisk(options),
    // The use of quotas, including what updating jobs keep for a rollback. Unset if none keeps any.
    kept: () => {
      if (rollbackQuotasIn(world).length === 0) return undefined;
      const gathered = allocation.snapshot();
      return quotaUseOf(gathered.snapshot, quotaLedgerAt(gathered));
    },
  });
}

/**
 * Returns the input for `GuaranteeGuard`, or undefined if no launch can endanger a guarantee. A
 * guarantee is in danger only while a task preempts lower-tier tasks of another role.
 */
function guaranteesAtRisk({ world, takers, loop: { state } }: Options): GuaranteeInput | undefined {
  const roles = state.roles();
  if (!hasGuarantees(roles)) return undefined;
  const victims = takers.preempting().flatMap(({ role, records }) =>
    records.preemptions
      .filter((record) => isOpen(record) && record.rule === 'TierAboveVictims')
      .flatMap((record) => liveVictims(world, record))
      .filter((task) => task.role !== role),
  );
  if (victims.length === 0) return undefined;
  return { snapshot: state.snapshot().snapshot, victims };
}
