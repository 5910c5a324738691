/** Client for webhooks at user-specified URLs. */
export interface Webhook {
  /**
   * POSTs a JSON object and resolves with the response, whatever its status. Rejects if there is no
   * response; the error may have a `code`, which contains nothing of the URL.
   * Guarantees: follows no redirects, sends only the given credentials, and reads only the start of
   * a long response.
   * Does not: validate the URL; the caller must call only URLs that the platform allows.
   */
  post(url: string, body: object, options: PostOptions): Promise<WebhookAnswer>;
}

interface PostOptions {
  readonly signal: AbortSignal;
  /** Value of the header `Authorization`. */
  readonly authorization?: string | undefined;
}

export interface WebhookAnswer {
  readonly status: number;
  readonly body: string;
  /** Value of the header `Retry-After`. */
  readonly retryAfter?: string | undefined;
}
