import { entryOf } from '../../../common/model/memo.ts';
import { type Clock, within } from '../../../common/ports/clock.ts';
import type { PresentReport } from '../../../common/schema/http/presentReports.ts';

/** A reconcile may wait in its queue, fail, or decide nothing, as for an unreadable job. */
const ANSWER_MS = 2_000;

/**
 * Lets `mezzo job why` read a status that `StatusPace` has not let through yet. A question causes an
 * ordinary reconcile, which explains the wait as in a quiet cluster, and answers before it writes. So
 * the answer and the stored status come from the same code. Keys are those of workloads.
 */
export class StatusQuestions {
  readonly #clock: Clock;
  readonly #open = new Map<string, PromiseWithResolvers<PresentReport | undefined>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns undefined if no reconcile answers in time. Concurrent callers share one answer. */
  async ask(workload: { readonly key: string; requestReport(): void }) {
    const { key } = workload;
    const question = entryOf(this.#open, key, () => Promise.withResolvers());
    workload.requestReport();
    const report = await within(this.#clock, ANSWER_MS, question.promise);
    if (this.#open.get(key) === question) this.#close(key, undefined);
    return report;
  }

  isAsked(key: string): boolean {
    return this.#open.has(key);
  }

  /** Passes on only the explanation. The records in a status name the Pods of other teams. */
  answer(
    key: string,
    { metadata: { name, namespace, uid }, status, ...rest }: PresentReport,
  ): void {
    const { conditions, pending } = status;
    this.#close(key, {
      ...rest,
      metadata: { name, namespace, uid },
      status: { conditions, pending },
    });
  }

  #close(key: string, report: PresentReport | undefined): void {
    this.#open.get(key)?.resolve(report);
    this.#open.delete(key);
  }
}
