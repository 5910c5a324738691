import { backOffMs } from '../../../../common/model/backOff.ts';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { isAllowedAddress } from '../../../../common/model/isAllowedAddress.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { Webhook, WebhookAnswer } from '../../../../common/ports/webhook.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { postWithin } from '../../runtime/postWithin.ts';
import { imagesOf } from './revisionsStatus.ts';
import type { StepAnswer } from './types.ts';

export interface StepGateOptions {
  readonly webhook: Webhook | undefined;
  readonly clock: Clock;
  /** Addresses that may be called, with all paths below them. */
  readonly allowed: readonly string[];
  /** Called with a job's key when the webhook's answer for that job changes. */
  readonly onAnswer: (key: string) => void;
}

export const CALL_TIMEOUT_MS = 10_000;
const RETRY = { firstMs: 10_000, longestMs: 60_000 };
/** Maximum number of concurrent webhook calls; further jobs retry later. */
const MAX_CONCURRENT_CALLS = 50;
const MAX_TEXT_LENGTH = 200;

/** State of one job's webhook request, which asks whether the update may continue after a step. */
interface Exchange {
  readonly about: string;
  readonly sinceMs: number;
  tries: number;
  answer: StepAnswer | undefined;
  cancel: CancelTimer;
}

/**
 * Calls the webhooks that decide whether updates continue, without delaying job reconciles. The
 * request is derived from `status.update`, so a new leader sends it again.
 */
export class StepGate {
  readonly #options: StepGateOptions;
  /** Webhook requests by job key. */
  readonly #exchanges = new Map<string, Exchange>();
  #calls = 0;

  constructor(options: StepGateOptions) {
    this.#options = options;
  }

  /**
   * Returns the latest answer of the webhook named in the job's status; undefined if none is named
   * or it has not answered yet.
   */
  answerFor(key: string, job: ServiceJobObject): StepAnswer | undefined {
    const { asks, targetHash = '', step = 0 } = job.status?.update ?? {};
    if (asks === undefined || job.metadata.deletionTimestamp !== undefined) {
      this.forget(key);
      return undefined;
    }
    if (!isAllowedAddress(this.#options.allowed, asks))
      return {
        detail:
          'the platform does not allow this address; add it to the chart value operator.updateWebhooks',
      };
    const about = `${job.metadata.uid} ${asks} ${targetHash} ${step}`;
    const exchange = this.#exchanges.get(key);
    if (exchange?.about === about) return exchange.answer;
    this.forget(key);
    const begun: Exchange = {
      about,
      sinceMs: this.#options.clock.nowMs(),
      tries: 0,
      answer: undefined,
      cancel: () => undefined,
    };
    this.#exchanges.set(key, begun);
    void this.#ask(key, begun, asks, questionOf(job));
    return undefined;
  }

  forget(key: string): void {
    this.#exchanges.get(key)?.cancel();
    this.#exchanges.delete(key);
  }

  async #ask(key: string, exchange: Exchange, url: string, question: object): Promise<void> {
    const { clock, onAnswer } = this.#options;
    const isFull = this.#calls >= MAX_CONCURRENT_CALLS;
    if (!isFull) exchange.tries += 1;
    const { allowed, text } = isFull
      ? { allowed: undefined, text: 'too many other webhook requests are in progress' }
      : await this.#call(url, question);
    if (this.#exchanges.get(key) !== exchange) return;
    const detail = `asked ${exchange.tries} times since ${isoTime(exchange.sinceMs)}, last answer: ${text}`;
    exchange.answer = { detail, ...(allowed === undefined ? {} : { allowed }) };
    if (allowed === undefined)
      exchange.cancel = clock.setTimer(
        backOffMs(RETRY, exchange.tries),
        () => void this.#ask(key, exchange, url, question),
      );
    onAnswer(key);
  }

  async #call(
    url: string,
    question: object,
  ): Promise<{ readonly allowed?: boolean | undefined; readonly text: string }> {
    this.#calls += 1;
    try {
      return verdictOf(
        await postWithin(this.#options, { url, body: question, timeoutMs: CALL_TIMEOUT_MS }),
      );
    } catch (error) {
      return { text: textOf(error) };
    } finally {
      this.#calls -= 1;
    }
  }
}

const questionOf = ({ metadata, spec, status }: ServiceJobObject): object => ({
  namespace: metadata.namespace,
  job: metadata.name,
  revision: status?.update?.revision,
  step: (status?.update?.step ?? 0) + 1,
  image: imagesOf(spec),
});

/**
 * Only status 200 with `{"allowed": true}` or `false` decides; after any other answer the call is
 * repeated.
 */
function verdictOf({ status, body }: WebhookAnswer): {
  readonly allowed?: boolean | undefined;
  readonly text: string;
} {
  if (status !== 200) return { text: `HTTP status ${status}` };
  let answer: unknown;
  try {
    answer = JSON.parse(body);
  } catch {
    return { text: 'not valid JSON' };
  }
  const { allowed, message } = (answer ?? {}) as { allowed?: unknown; message?: unknown };
  const text = typeof message === 'string' ? message.slice(0, MAX_TEXT_LENGTH) : undefined;
  if (typeof allowed !== 'boolean') return { text: text ?? 'not decided yet' };
  return { allowed, text: text ?? (allowed ? 'yes' : 'no') };
}

function textOf(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return errorMessage(cause).slice(0, MAX_TEXT_LENGTH);
}
