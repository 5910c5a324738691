import type { Clock } from '../../../common/ports/clock.ts';
import type { Webhook } from '../../../common/ports/webhook.ts';
import { Semaphore } from '../../../common/system/semaphore.ts';
import { postWithin, WebhookTimeout } from '../runtime/postWithin.ts';
import { failureOf } from './rules/answers.ts';
import type { Address, Failure } from './types.ts';

export const TIMEOUT_MS = 10_000;
const QUEUE_TIMEOUT_MS = 60_000;
/**
 * Limits of concurrent requests. Servers share no limit, so one that hangs delays no other, and the
 * platform's list bounds their number. Addresses that differ only in their query share a path.
 */
const PER_PATH = 4;
const PER_SERVER = 64;

/** Posts to webhooks, and describes failures without the address. */
export class Poster {
  readonly #ports: { readonly webhook?: Webhook | undefined; readonly clock: Clock };
  readonly #limits = new Map<string, { readonly slots: Semaphore; users: number }>();

  constructor(ports: { readonly webhook?: Webhook | undefined; readonly clock: Clock }) {
    this.#ports = ports;
  }

  /** Returns undefined if the receiver accepted the request. */
  async post(address: Address, body: object): Promise<Failure | undefined> {
    const { origin, pathname } = new URL(address.url);
    const abort = new AbortController();
    const cancel = this.#ports.clock.setTimer(QUEUE_TIMEOUT_MS, () => abort.abort());
    try {
      return await this.#limited({ key: origin + pathname, max: PER_PATH }, abort.signal, () =>
        this.#limited({ key: origin, max: PER_SERVER }, abort.signal, () =>
          this.#call(address, body),
        ),
      );
    } catch {
      return { problem: 'too many other requests wait for the same server; check that it answers' };
    } finally {
      cancel();
    }
  }

  async #limited<T>(
    { key, max }: { readonly key: string; readonly max: number },
    signal: AbortSignal,
    run: () => Promise<T>,
  ): Promise<T> {
    const limit = this.#limits.get(key) ?? { slots: new Semaphore(max), users: 0 };
    this.#limits.set(key, limit);
    limit.users += 1;
    try {
      const release = await limit.slots.acquire(signal);
      return await run().finally(release);
    } finally {
      limit.users -= 1;
      if (limit.users === 0) this.#limits.delete(key);
    }
  }

  async #call(address: Address, body: object): Promise<Failure | undefined> {
    try {
      const answer = await postWithin(this.#ports, { ...address, body, timeoutMs: TIMEOUT_MS });
      return failureOf(answer, this.#ports.clock.nowMs());
    } catch (error) {
      const detail =
        error instanceof WebhookTimeout ? ` within ${TIMEOUT_MS / 1000} s` : codeOf(error);
      return {
        problem: `the last request got no answer${detail}; check that the operator can reach the server`,
      };
    }
  }
}

/** Returns only a code such as ECONNREFUSED, because the message may contain the address. */
function codeOf(error: unknown): string {
  const code = (error as { code?: unknown } | undefined)?.code;
  return typeof code === 'string' && /^[A-Z_]{1,64}$/.test(code) ? ` (${code})` : '';
}
