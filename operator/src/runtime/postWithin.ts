import type { Clock } from '../../../common/ports/clock.ts';
import type { Webhook, WebhookAnswer } from '../../../common/ports/webhook.ts';

export class WebhookTimeout extends Error {}

/** Posts to a webhook. Rejects with `WebhookTimeout` if it does not answer in time. */
export async function postWithin(
  { webhook, clock }: { readonly webhook?: Webhook | undefined; readonly clock: Clock },
  {
    url,
    body,
    timeoutMs,
    authorization,
  }: {
    readonly url: string;
    readonly body: object;
    readonly timeoutMs: number;
    readonly authorization?: string | undefined;
  },
): Promise<WebhookAnswer> {
  if (webhook === undefined) throw new Error('there are no webhooks');
  const abort = new AbortController();
  const late = Promise.withResolvers<never>();
  const cancel = clock.setTimer(timeoutMs, () => {
    const reason = new WebhookTimeout(`none within ${timeoutMs / 1000} s`);
    late.reject(reason);
    abort.abort(reason);
  });
  try {
    return await Promise.race([
      webhook.post(url, body, { signal: abort.signal, authorization }),
      late.promise,
    ]);
  } finally {
    cancel();
  }
}
