import { describe } from '@jest/globals';
import { describeScheduling } from '../../../test/contract/scheduling.contract.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { NO_METRICS } from '../../../test/support/operatorWorld.ts';
import { createFrameworkReservations } from '../reservations/frameworkReservations.ts';
import { createLauncher } from '../tasks/launcher.ts';
import { AllocationLoop } from './allocationLoop.ts';

describe('the allocation cycle', () => {
  describeScheduling(({ world, kube }, clock) => {
    const { signal } = new AbortController();
    const shared = { world, kube, clock, log: silentLog, signal, epoch: () => 3 };
    const loop = new AllocationLoop({
      ...shared,
      launcher: createLauncher({
        ...shared,
        whyOverLimit: () => undefined,
        observe: () => undefined,
        cached: ({ metadata: { name, namespace = '' } }) => world.pods.get({ name, namespace }),
        retentionMs: 60_000,
      }),
      metrics: NO_METRICS,
      mayAct: () => true,
      holds: () => [],
      reservations: () => new Map(),
      frameworkReservations: createFrameworkReservations(shared),
      inMaintenance: () => new Set(),
      unavailable: () => new Map(),
      onBackOff: () => undefined,
      batchMs: 10,
      sliceMs: 8,
      safetyNetMs: 5_000,
      offerTimeoutMs: 60_000,
      allocate: { minAllocatable: [{ cpus: 10 }], mode: 'mezzo', fairnessExclude: [] },
    });
    loop.start();
    return loop.scheduling;
  });
});
