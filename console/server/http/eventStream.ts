import type { ServerResponse } from 'node:http';
import { createReaderBound, type ReaderBound } from '../../../common/http/readerBound.ts';
import { type Clock, repeat } from '../../../common/ports/clock.ts';

const HEARTBEAT_MS = 15_000;
/**
 * Limit on a browser's unread data. A browser that stays above it for ten seconds is disconnected,
 * and then reconnects and resumes.
 */
const BUFFER_BYTES = 1024 * 1024;

/** Server-sent events for one browser, with bounded memory even for a slow reader. */
export class EventStream {
  readonly #response: ServerResponse;
  readonly #bound: ReaderBound;

  /** The stream ends when `signal` aborts or the browser disconnects; then `onClose` is called. */
  constructor(
    response: ServerResponse,
    { clock, signal, onClose }: { clock: Clock; signal: AbortSignal; onClose: () => void },
  ) {
    this.#response = response;
    this.#bound = createReaderBound(clock, BUFFER_BYTES);
    const end = (): void => this.end();
    const cancelHeartbeat = repeat(clock, HEARTBEAT_MS, () => this.#write(':\n\n'));
    signal.addEventListener('abort', end, { once: true });
    response.once('close', () => {
      cancelHeartbeat();
      signal.removeEventListener('abort', end);
      onClose();
    });
    response.writeHead(200, {
      'Content-Type': 'text/event-stream; charset=utf-8',
      'Cache-Control': 'no-store',
      // Otherwise nginx buffers events.
      'X-Accel-Buffering': 'no',
    });
    response.flushHeaders();
    if (signal.aborted) end();
  }

  /**
   * True while the browser has more unread data than the limit. Callers should then skip optional
   * events.
   */
  get isBehind(): boolean {
    return this.#response.writableLength > BUFFER_BYTES;
  }

  /** `data` is JSON. */
  send(event: string, data: string, id?: string): void {
    this.#write(`${id === undefined ? '' : `id: ${id}\n`}event: ${event}\ndata: ${data}\n\n`);
  }

  end(): void {
    this.#response.end();
  }

  #write(text: string): void {
    const response = this.#response;
    if (response.writableEnded || response.destroyed) return;
    response.write(text);
    if (this.#bound.isTooSlow(response.writableLength)) response.destroy();
  }
}
