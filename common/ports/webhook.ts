/** Client for webhooks at user-specified URLs. */
export interface Webhook {
  /**
   * POSTs a JSON object and resolves with the response, whatever its status. Rejects if there is no
   * response.
   * Guarantees: follows no redirects, sends no credentials, and reads only the start of a long
   * response.
   * Does not: validate the URL; the caller must call only URLs that the platform allows.
   */
  post(url: string, body: object, signal: AbortSignal): Promise<WebhookAnswer>;
}

export interface WebhookAnswer {
  readonly status: number;
  readonly body: string;
}
