import type { AgentReport } from '../../../common/schema/http/agentReport.ts';

export type SendOutcome =
  | { readonly kind: 'accepted'; readonly answer: string }
  /** Not delivered; `retryAfterMs` is set when the receiver asked for a delay. */
  | {
      readonly kind: 'failed';
      readonly reason: string;
      readonly retryAfterMs: number | undefined;
    };

/** Delivers one report. Never rejects, and every call finishes within the adapter's timeout. */
export interface ReportSender<Report extends object = AgentReport> {
  send(report: Report): Promise<SendOutcome>;
}
