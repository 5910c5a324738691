import type { FakeApiServer } from '../../../support/fakeApiServer.ts';
import { recordedJobOf } from '../../guests/guestJobs.ts';
import { isOpen, type PreemptionRecord, recordsOf } from './cluster.ts';

// Source: docs/concepts/preemption.md.
const FREE_ATTEMPTS = 3;
const FIRST_PAUSE_MS = 30_000;
const MAX_PAUSE_MS = 600_000;

/** Counts the abandoned preemptions of each instance, and computes when its job may try again. */
export class Pauses {
  readonly #clock: FakeApiServer['clock'];
  readonly #abandoned = new Map<string, number>();
  readonly #untilMs = new Map<string, number>();

  constructor(api: FakeApiServer) {
    this.#clock = api.clock;
    api.onCommit(({ change: { object, previous } }) => {
      const job = recordedJobOf(object);
      if (job === undefined) return;
      const open = recordsOf(previous).filter(isOpen);
      for (const record of recordsOf(object))
        if (!isOpen(record) && open.some(({ id }) => id === record.id)) this.#finish(job, record);
    });
  }

  has(job: string): boolean {
    return this.#clock.monotonicMs() < (this.#untilMs.get(job) ?? 0);
  }

  /** The monotonic time at which the last pause ends or has ended; 0 if there was none. */
  get endMs(): number {
    return Math.max(0, ...this.#untilMs.values());
  }

  #finish(job: string, { instance, phase, reason }: PreemptionRecord): void {
    const key = `${job}#${instance}`;
    const count = phase === 'Completed' ? 0 : (this.#abandoned.get(key) ?? 0) + 1;
    this.#abandoned.set(key, count);
    // A stuck victim is never chosen again, so the job may try the next victim immediately.
    if (count < FREE_ATTEMPTS || reason === 'VictimStuck') return;
    const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** (count - FREE_ATTEMPTS), MAX_PAUSE_MS);
    this.#untilMs.set(job, this.#clock.monotonicMs() + pauseMs);
  }
}
