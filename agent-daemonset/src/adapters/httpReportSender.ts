import {
  type OperatorAccess,
  OperatorClient,
  OperatorRefusal,
} from '../../../common/http/operatorClient.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { AgentReport } from '../../../common/schema/http/agentReport.ts';
import type { ReportSender, SendOutcome } from '../ports/reportSender.ts';

const TIMEOUT_MS = 5_000;
const MAX_REPLY_BYTES = 256 * 1024;

/** Posts reports to `url` over one persistent connection. */
export class HttpReportSender<Report extends object = AgentReport> implements ReportSender<Report> {
  readonly #url: string;
  readonly #client: OperatorClient;

  constructor({ timeoutMs = TIMEOUT_MS, ...access }: OperatorAccess & { timeoutMs?: number }) {
    this.#url = access.url;
    this.#client = new OperatorClient(access, {
      connections: 1,
      connectMs: timeoutMs,
      timeoutMs,
      maxReplyBytes: MAX_REPLY_BYTES,
      cachesLeader: true,
    });
  }

  async send(report: Report): Promise<SendOutcome> {
    try {
      const answer = await this.#client.text(this.#url, { body: JSON.stringify(report) });
      return { kind: 'accepted', answer };
    } catch (error) {
      const refusal = error instanceof OperatorRefusal ? error : undefined;
      return {
        kind: 'failed',
        reason: errorMessage(error),
        retryAfterMs: refusal?.retryAfterMs,
      };
    }
  }

  close(): void {
    this.#client.close();
  }
}
