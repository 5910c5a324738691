import type { Dispatcher } from 'undici';
import { errorMessage } from '../model/errorMessage.ts';

/** One HTTP request; `signal` ends it at any point. */
export interface ExchangeRequest {
  readonly origin: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body?: string;
  readonly signal: AbortSignal;
  /** Called just before the request is written to a socket; false cancels it. */
  readonly stillWanted?: (() => boolean) | undefined;
}

/** Receives the response as it arrives. If the reader throws, the exchange ends. */
export interface ReplyReader {
  onHead(
    httpStatus: number,
    headers: Readonly<Record<string, string | string[] | undefined>>,
  ): void;
  onData(chunk: Buffer): void;
}

/**
 * The connection failed. If `sent` is false, no byte can have reached the server, so the request
 * was certainly not executed. If it is true, the request may have been executed.
 */
export class ExchangeError extends Error {
  readonly sent: boolean;

  constructor(message: string, sent: boolean, cause: unknown) {
    super(message, { cause });
    this.name = 'ExchangeError';
    this.sent = sent;
  }
}

/**
 * Runs one exchange over a connection of the pool. Uses undici's handler interface instead of
 * `request`, because only a handler knows when a request is written to a socket. Before that moment
 * the request was certainly not carried out.
 *
 * Resolves when the response is complete.
 * Errors: `ExchangeError`, also for an abort (its cause is the signal's reason).
 */
export function exchange(
  pool: Dispatcher,
  request: ExchangeRequest,
  reader: ReplyReader,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const handler = new ExchangeHandler(request, reader, resolve, reject);
    if (handler.abortedEarly()) return;
    const { origin, method, path, headers, body } = request;
    try {
      // By default undici closes the connection after a DELETE with a body, which would cost a TLS
      // handshake for every Pod.
      pool.dispatch({ origin, method, path, headers, body: body ?? null, reset: false }, handler);
    } catch (error) {
      handler.fail(error);
    }
  });
}

class ExchangeHandler implements Dispatcher.DispatchHandler {
  readonly #request: ExchangeRequest;
  readonly #reader: ReplyReader;
  readonly #resolve: () => void;
  readonly #reject: (error: ExchangeError) => void;
  readonly #onAbort = (): void => this.#abort();
  #controller: Dispatcher.DispatchController | undefined;
  #settled = false;

  constructor(
    request: ExchangeRequest,
    reader: ReplyReader,
    resolve: () => void,
    reject: (error: ExchangeError) => void,
  ) {
    this.#request = request;
    this.#reader = reader;
    this.#resolve = resolve;
    this.#reject = reject;
    request.signal.addEventListener('abort', this.#onAbort, { once: true });
  }

  abortedEarly(): boolean {
    if (this.#request.signal.aborted) this.fail(this.#request.signal.reason);
    return this.#settled;
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    if (this.#settled) {
      controller.abort(new Error('cancelled while it waited for a connection'));
      return;
    }
    if (this.#request.stillWanted?.() === false) {
      const reason = new Error('not sent: it is no longer wanted');
      this.fail(reason);
      controller.abort(reason);
      return;
    }
    this.#controller = controller;
  }

  onResponseStart(
    _controller: Dispatcher.DispatchController,
    httpStatus: number,
    headers: Readonly<Record<string, string | string[] | undefined>>,
  ): void {
    if (!this.#settled && httpStatus >= 200) this.#reader.onHead(httpStatus, headers);
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (!this.#settled) this.#reader.onData(chunk);
  }

  onResponseEnd(): void {
    if (this.#settle()) this.#resolve();
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    this.fail(error);
  }

  fail(cause: unknown): void {
    if (!this.#settle()) return;
    const { method, path } = this.#request;
    const message = errorMessage(cause);
    const sent = this.#controller !== undefined;
    this.#reject(new ExchangeError(`${method} ${path}: ${message}`, sent, cause));
  }

  #abort(): void {
    const reason: unknown = this.#request.signal.reason;
    const controller = this.#controller;
    this.fail(reason);
    controller?.abort(reason instanceof Error ? reason : new Error('aborted'));
  }

  #settle(): boolean {
    if (this.#settled) return false;
    this.#settled = true;
    this.#request.signal.removeEventListener('abort', this.#onAbort);
    return true;
  }
}
