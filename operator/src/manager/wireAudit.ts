import { ledgerOf } from '../capacity/ledger.ts';
import { auditTaskTable } from '../capacity/taskTable.ts';
import { withGuest } from '../guests/guestBook.ts';
import type { AllocationLoop } from '../offers/allocationLoop.ts';
import { LedgerAudit, type LedgerAuditOptions } from '../offers/ledgerAudit.ts';
import { inSlices } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import type { OperatorConfig } from './operatorConfig.ts';

interface Options extends Pick<LedgerAuditOptions, 'kube' | 'clock' | 'log' | 'metrics'> {
  readonly world: World;
  readonly config: OperatorConfig;
  readonly relistPods: () => Promise<unknown>;
}

export function wireAudit(options: Options, loop: AllocationLoop): LedgerAudit {
  const { world, kube, clock, log, metrics } = options;
  const sliceMs = options.config.workSliceMs ?? Number.POSITIVE_INFINITY;
  return new LedgerAudit({
    kube,
    clock,
    log,
    metrics,
    pods: () => world.pods.list(),
    followPods: (follower) => world.pods.subscribeToChanges(({ object }) => follower(object)),
    ledgerOf: (pods) =>
      ledgerOf(
        pods.map((pod) => withGuest(world, pod)),
        [],
      ),
    allocator: async () => [
      ...(await loop.audit()),
      ...(await inSlices(auditTaskTable(world.pods), { clock, sliceMs })),
    ],
    relist: options.relistPods,
  });
}
