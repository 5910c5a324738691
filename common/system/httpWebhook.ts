import type { Webhook } from '../ports/webhook.ts';

/** Maximum length of a response. Longer responses are truncated. */
const MAX_CHARS = 65_536;

export function createHttpWebhook(): Webhook {
  return {
    async post(url, body, signal) {
      const response = await fetch(url, {
        method: 'POST',
        // Do not follow redirects, because an allowed address could redirect to a forbidden
        // address.
        redirect: 'manual',
        credentials: 'omit',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
        signal,
      });
      let text = '';
      for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += part;
        if (text.length >= MAX_CHARS) break;
      }
      return { status: response.status, body: text.slice(0, MAX_CHARS) };
    },
  };
}
