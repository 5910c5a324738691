import { setImmediate } from 'node:timers/promises';
import type { CancelTimer, Clock } from '../../common/ports/clock.ts';
import { TimerHeap } from '../../sandbox/clock/timerHeap.ts';
import { type StepTimes, threadMs } from './threadTime.ts';

const EPOCH_MS = Date.UTC(2026, 0, 1);
/** Reading the thread's time is a system call, which would itself be measured. */
const READ_EVERY_MS = 0.1;

/**
 * Simulated time in which the operator has a core of its own. Each of its steps takes the processor
 * time that it really took, and the next one waits for it. The rest of the cluster takes no time.
 */
export class OwnCore {
  nowMs = 0;
  /** The clock of the API server, the controllers and the kubelets. */
  readonly clusterClock: Clock = {
    nowMs: () => Math.floor(EPOCH_MS + this.nowMs),
    monotonicMs: () => this.nowMs,
    setTimer: (ms, fire) => this.#plan(this.#clusterTimers, ms, fire),
  };
  /** Unlike the cluster's clock, it advances during a step. */
  readonly operatorClock: Clock = {
    nowMs: () => Math.floor(EPOCH_MS + this.#withStepMs()),
    monotonicMs: () => this.#withStepMs(),
    setTimer: (ms, fire) => this.queueStep(Math.max(1, Math.ceil(ms)), fire),
  };
  readonly #clusterTimers = new TimerHeap();
  #steps = new TimerHeap();
  #freeAtMs = 0;
  #seq = 0;
  #step: { readonly beganMs: number; usedMs: number; readAt: number } | undefined;

  /** Runs `fire` as a step of the operator, after `ms` and once its thread is free. */
  queueStep(ms: number, fire: () => void): CancelTimer {
    return this.#plan(this.#steps, ms, fire);
  }

  dropSteps(): void {
    this.#steps = new TimerHeap();
  }

  async run(seconds: number, isDone = () => false, times?: StepTimes): Promise<void> {
    const endMs = this.nowMs + seconds * 1000;
    while (!isDone()) {
      const clusterMs = this.#clusterTimers.peek()?.atMs ?? Infinity;
      const stepMs = Math.max(this.#freeAtMs, this.#steps.peek()?.atMs ?? Infinity);
      this.nowMs = Math.max(this.nowMs, Math.min(clusterMs, stepMs, endMs));
      if (this.nowMs === endMs) return;
      if (clusterMs <= stepMs) this.#clusterTimers.pop()?.fire();
      else await this.#runStep(times);
    }
  }

  async #runStep(times: StepTimes | undefined): Promise<void> {
    const [from, beganMs] = [performance.now(), threadMs()];
    this.#step = { beganMs, usedMs: 0, readAt: from };
    this.#steps.pop()?.fire();
    // The promises that the step resolves belong to it.
    await setImmediate();
    const ms = threadMs() - beganMs;
    this.#step = undefined;
    this.#freeAtMs = this.nowMs + ms;
    times?.add({ ms, from, to: performance.now() });
  }

  #withStepMs(): number {
    const step = this.#step;
    if (step === undefined) return this.nowMs;
    if (performance.now() - step.readAt > READ_EVERY_MS) {
      step.readAt = performance.now();
      step.usedMs = threadMs() - step.beganMs;
    }
    return this.nowMs + step.usedMs;
  }

  #plan(heap: TimerHeap, ms: number, fire: () => void): CancelTimer {
    const timer = { atMs: this.#withStepMs() + ms, seq: this.#seq++, fire, cancelled: false };
    heap.push(timer);
    return () => {
      timer.cancelled = true;
    };
  }
}
