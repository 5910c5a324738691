import { textOf } from '../../../common/http/httpConnection.ts';
import { OperatorConnection, redirectOf } from '../../../common/http/operatorConnection.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { AgentReport } from '../../../common/schema/http/agentReport.ts';
import type { ReportSender, SendOutcome } from '../ports/reportSender.ts';

export interface HttpReportSenderOptions {
  readonly url: string;
  /** File with the ServiceAccount token. If undefined, no Authorization header is sent. */
  readonly tokenFile: string | undefined;
  /** File with the operator's CA certificate (PEM). If undefined, the system CAs are used. */
  readonly caFile: string | undefined;
  /** Timeout of each request. A redirected request gets a new timeout. */
  readonly timeoutMs?: number;
}

const DEFAULT_TIMEOUT_MS = 5_000;
const ANSWER_BYTES = 256 * 1024;

type Attempt = SendOutcome | { readonly kind: 'redirected'; readonly url: URL };

/**
 * Posts reports over one persistent connection. Follows a standby's redirect once, and caches the
 * leader's address until a request fails. Never follows a redirect from https to http, because
 * requests contain the token.
 */
export class HttpReportSender<Report extends object = AgentReport> implements ReportSender<Report> {
  readonly #url: URL;
  readonly #timeoutMs: number;
  readonly #connection: OperatorConnection;
  #leaderUrl: URL | undefined;

  constructor({ timeoutMs = DEFAULT_TIMEOUT_MS, ...options }: HttpReportSenderOptions) {
    this.#url = new URL(options.url);
    this.#timeoutMs = timeoutMs;
    this.#connection = new OperatorConnection({ ...options, connections: 1, connectMs: timeoutMs });
  }

  async send(report: Report): Promise<SendOutcome> {
    const body = JSON.stringify(report);
    try {
      const first = await this.#post(this.#leaderUrl ?? this.#url, body);
      if (first.kind !== 'redirected') return this.#noteOutcome(first);
      const second = await this.#post(first.url, body);
      if (second.kind === 'redirected') {
        return this.#noteOutcome(failed('redirected twice: the operator has no leader yet'));
      }
      if (second.kind === 'accepted') this.#leaderUrl = first.url;
      return this.#noteOutcome(second);
    } catch (error) {
      return this.#noteOutcome(failed(errorMessage(error)));
    }
  }

  close(): void {
    this.#connection.close();
  }

  #noteOutcome(outcome: SendOutcome): SendOutcome {
    if (outcome.kind === 'failed') this.#leaderUrl = undefined;
    return outcome;
  }

  async #post(url: URL, body: string): Promise<Attempt> {
    const reply = await this.#connection.post(url, body, AbortSignal.timeout(this.#timeoutMs));
    const { statusCode = 0, headers } = reply;
    if (statusCode >= 200 && statusCode < 300) {
      return { kind: 'accepted', answer: await textOf(reply, ANSWER_BYTES) };
    }
    reply.on('error', () => undefined).resume();
    const to = redirectOf(reply, url);
    if (to !== undefined) return { kind: 'redirected', url: to };
    const seconds = Number(headers['retry-after']);
    return failed(
      `the operator answered ${statusCode}`,
      Number.isFinite(seconds) && seconds > 0 ? seconds * 1000 : undefined,
    );
  }
}

function failed(reason: string, retryAfterMs?: number): SendOutcome {
  return { kind: 'failed', reason, retryAfterMs };
}
