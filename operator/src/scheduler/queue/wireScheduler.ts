import type { Metrics } from '../../../../common/ports/metrics.ts';
import { hasGuarantees } from '../../allocator/poolRoles.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import { rollbackQuotasIn } from '../../capacity/rollbackQuota.ts';
import type { AllocationLoop } from '../../offers/allocationLoop.ts';
import { quotaLedgerAt } from '../../placement/clusterFigures.ts';
import type { GuaranteeInput } from '../../placement/guaranteeGuard.ts';
import { quotaUseOf } from '../../placement/quotaUse.ts';
import { frameworkKey } from '../frameworks/needs.ts';
import { isOpen, liveVictims } from '../records/preemptionRecords.ts';
import { StartTimes } from './startTimes.ts';
import {
  createWorkloadScheduler,
  type WorkloadScheduler,
  type WorkloadSchedulerOptions,
} from './workloadScheduler.ts';

interface Options
  extends Pick<
    WorkloadSchedulerOptions,
    | 'world'
    | 'clock'
    | 'log'
    | 'workloads'
    | 'kube'
    | 'priorityClasses'
    | 'onUnusable'
    | 'onSync'
    | 'shares'
    | 'isDrained'
    | 'decided'
  > {
  /** All workloads that preempt, including frameworks. */
  readonly takers: WorkloadSchedulerOptions['workloads'];
  readonly metrics: Metrics;
  readonly loop: Pick<AllocationLoop, 'state' | 'serve' | 'trigger'>;
}

/** Creates the scheduler. Connects it to the allocation loop and to the start-time metrics. */
export function wireScheduler(options: Options): WorkloadScheduler {
  const { world, clock, log, metrics, workloads, kube, priorityClasses, onUnusable } = options;
  const { state: allocation } = options.loop;
  const starts = new StartTimes({ clock, metrics });
  world.pods.subscribe((event) => starts.see(event));
  return createWorkloadScheduler({
    loop: options.loop,
    world,
    clock,
    log,
    starts,
    onUnusable,
    shareTree: (pool) => allocation.shareTree(pool),
    onSync: options.onSync,
    shares: options.shares,
    frameworks: () =>
      world.frameworks.list().flatMap((object) => options.takers.get(frameworkKey(object)) ?? []),
    offersIn: (pool) =>
      allocation.offers().filter(({ agent }) => poolOfAgentOrDefault(world.nodes, agent) === pool),
    isDrained: options.isDrained,
    decided: options.decided,
    jobUse: allocation.jobUse(),
    guarantees: () => guaranteesAtRisk(options),
    kept: () => {
      if (rollbackQuotasIn(world).length === 0) return undefined;
      const gathered = allocation.snapshot();
      return quotaUseOf(gathered.snapshot, quotaLedgerAt(gathered));
    },
    workloads,
    kube,
    priorityClasses,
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
