import type { Logger } from '../../../common/ports/logger.ts';
import type { AgentReport } from '../../../common/schema/http/agentReport.ts';
import type { ReportSender, SendOutcome } from '../ports/reportSender.ts';
import type { UsageSample } from '../usage/usageSample.ts';
import type { Backoff } from './backoff.ts';
import { buildReport, withoutPeaks } from './buildReport.ts';

export type ReportOutcome = 'accepted' | 'failed' | 'skipped';

export interface UsageReporterOptions {
  readonly node: string;
  readonly sender: ReportSender;
  readonly backoff: Backoff;
  readonly log: Logger;
  readonly onOutcome: (outcome: ReportOutcome) => void;
  /** Receives the replies of the operator. */
  readonly onAnswer?: ((answer: string) => void) | undefined;
}

/**
 * Reports that go without peaks after an operator has refused them: five minutes at the default
 * interval. No peak of a running Pod is lost, since each report repeats it.
 */
const REPORTS_WITHOUT_PEAKS = 60;

/**
 * Posts a report for the newest sample, one request at a time. A report that cannot be sent is
 * dropped, because the next report replaces it.
 */
export class UsageReporter {
  readonly #options: UsageReporterOptions;
  #sending = false;
  #reportsUntilPeaks = 0;

  constructor(options: UsageReporterOptions) {
    this.#options = options;
  }

  async offer(sample: UsageSample): Promise<void> {
    const { node, backoff, log, onOutcome, onAnswer } = this.#options;
    const report = buildReport(node, sample);
    if (report === undefined) return;
    if (this.#sending || !backoff.ready) {
      onOutcome('skipped');
      return;
    }
    this.#sending = true;
    const outcome = await this.#send(report);
    this.#sending = false;
    onOutcome(outcome.kind);
    switch (outcome.kind) {
      case 'accepted':
        backoff.succeeded();
        onAnswer?.(outcome.answer);
        break;
      case 'failed': {
        const delayMs = backoff.failed(outcome.retryAfterMs);
        log.warn('usage report not delivered', { reason: outcome.reason, retryInMs: delayMs });
        break;
      }
    }
  }

  /** During an upgrade or a rollback, the operator may be too old to accept peaks. */
  async #send(report: AgentReport): Promise<SendOutcome> {
    const { sender } = this.#options;
    if (this.#reportsUntilPeaks > 0) {
      this.#reportsUntilPeaks -= 1;
      return await sender.send(withoutPeaks(report));
    }
    const outcome = await sender.send(report);
    if (outcome.kind === 'accepted' || !outcome.isInvalid) return outcome;
    const second = await sender.send(withoutPeaks(report));
    if (second.kind === 'accepted') this.#reportsUntilPeaks = REPORTS_WITHOUT_PEAKS;
    return second;
  }
}
