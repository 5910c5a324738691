import type { OfferId } from '../../../common/model/ids.ts';
import { inSlices } from '../runtime/inSlices.ts';
import { AllocationCycle } from './allocationCycle.ts';
import { AllocationState } from './allocationState.ts';
import { CyclePacer } from './cyclePacer.ts';
import { CycleParts } from './cycleParts.ts';
import { FrameworkCalls, type Scheduling } from './frameworkCalls.ts';
import type { OwnScheduler } from './ownScheduler.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

/** Maximum time between cycles while a hold, a promise or an obstacle can end without an event. */
const RECHECK_MS = 1_000;

/** Runs allocation cycles between `start` and `stop`. */
export class AllocationLoop extends CyclePacer {
  /** The interface for frameworks. */
  readonly scheduling: Scheduling;
  /** The read-only interface for the rest of the operator. */
  readonly state: AllocationState;
  readonly #parts: CycleParts;
  readonly #cycle: AllocationCycle;

  constructor(options: SchedulingOptions) {
    const { metrics, mayAct } = options;
    super({
      ...options,
      begin: (startedMs) => (mayAct() ? this.#cycle.run(startedMs) : undefined),
      onDone: (busyMs) => metrics.allocationCycle(busyMs, this.#cycle.offered),
      untilNextMs: () => this.#untilNextExpiry(),
    });
    this.#parts = new CycleParts(options, () => this.trigger());
    this.scheduling = new FrameworkCalls(this.#parts);
    this.state = new AllocationState(this.#parts);
    this.#cycle = new AllocationCycle(this.#parts);
  }

  /** Rescinds offers for waiting work, and divides their agents task by task. */
  takeBack(ids: readonly OfferId[]): void {
    this.#parts.divided.add(this.#parts.outstanding.rescind({ kind: 'rescind', ids }));
    if (ids.length > 0) this.trigger();
  }

  /** Lets the cycles give turns to Mezzo's own scheduler. */
  serve(scheduler: OwnScheduler): void {
    this.#parts.scheduler = scheduler;
  }

  /**
   * Compares the allocator's state with the Kubernetes objects, repairs the state, and returns the
   * differences.
   */
  async audit(): Promise<readonly string[]> {
    const faults = await inSlices(this.#parts.updater.audit(), this.#parts.options);
    if (faults.length > 0) this.trigger();
    return faults;
  }

  /** Time until the next filter, back-off or offer expires, capped at `safetyNetMs`. */
  #untilNextExpiry(): number {
    const { clock, safetyNetMs, offerTimeoutMs } = this.#parts.options;
    const { holdWatch, scheduler, updater } = this.#parts;
    const isKeeping = holdWatch.hasHolds || updater.promised.length > 0;
    const monotonicMs = clock.monotonicMs();
    const untilMs = Math.min(
      safetyNetMs,
      isKeeping || scheduler?.hasWork(this.#parts.cycles + 1) ? RECHECK_MS : safetyNetMs,
      (updater.allocator.nextExpiryMs() ?? Number.POSITIVE_INFINITY) - clock.nowMs(),
      this.#parts.backOffs.firstEndMs(monotonicMs) - monotonicMs,
      this.#parts.withheld.nextReviewMs() - monotonicMs,
      this.#parts.inverse.nextChangeMs() - monotonicMs,
      this.#parts.outstanding.oldestAtMs() + offerTimeoutMs - monotonicMs,
    );
    return Math.max(untilMs, 1);
  }
}
