import type { Clock } from '../../common/ports/clock.ts';
import { AllocationLoop } from '../../operator/src/offers/allocationLoop.ts';
import type { SchedulingOptions } from '../../operator/src/offers/schedulingOptions.ts';
import { createFrameworkReservations } from '../../operator/src/reservations/frameworkReservations.ts';
import { silentLog as log } from './frameworkHarness.ts';
import { HandLauncher } from './loopFakes.ts';
import { NO_METRICS, type OperatorWorld } from './operatorWorld.ts';

/**
 * Returns a real allocation loop that has not been started. Unless `options` say otherwise, it
 * leads, knows of no holds, reservations or maintenance, and completes no launch.
 */
export function testLoop(
  { world, kube }: Pick<OperatorWorld, 'world' | 'kube'>,
  clock: Clock,
  options: Partial<SchedulingOptions> = {},
): AllocationLoop {
  const { signal } = new AbortController();
  return new AllocationLoop({
    world,
    clock,
    log,
    launcher: new HandLauncher(),
    metrics: NO_METRICS,
    epoch: () => 1,
    mayAct: () => true,
    holds: () => [],
    reservations: () => new Map(),
    frameworkReservations: createFrameworkReservations({ world, kube, clock, log, signal }),
    inMaintenance: () => new Set(),
    unavailable: () => new Map(),
    onBackOff: () => undefined,
    batchMs: 10,
    sliceMs: 8,
    safetyNetMs: 5_000,
    offerTimeoutMs: 60_000,
    allocate: { minAllocatable: [{ cpus: 10 }], mode: 'mezzo', fairnessExclude: [] },
    ...options,
  });
}
