import type { Socket } from 'node:net';
import { connectTo, type Reply, type Target } from './rawHttp.ts';

interface PendingRequest {
  readonly text: string;
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
}

/** A pool of open connections. A request waits until a connection is free. */
export class CallPool {
  readonly #free: Connection[] = [];
  readonly #all: Connection[] = [];
  readonly #waiting: PendingRequest[] = [];

  constructor(target: Target, connections: number) {
    for (let index = 0; index < connections; index += 1) {
      const connection = new Connection(target, () => this.#next(connection));
      this.#all.push(connection);
      this.#free.push(connection);
    }
  }

  /**
   * Sends a complete request (see `postText`) and returns its response. Rejects if the connection
   * breaks.
   */
  send(text: string): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const waiting = { text, resolve, reject };
      const free = this.#free.pop();
      if (free === undefined) this.#waiting.push(waiting);
      else free.send(waiting);
    });
  }

  destroy(): void {
    for (const connection of this.#all) connection.destroy();
  }

  #next(connection: Connection): void {
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.#free.push(connection);
    else connection.send(waiting);
  }
}

class Connection {
  readonly #socket: Socket;
  readonly #onFree: () => void;
  #held = '';
  #now: PendingRequest | undefined;

  constructor(target: Target, onFree: () => void) {
    this.#onFree = onFree;
    this.#socket = connectTo(target);
    this.#socket.setEncoding('latin1');
    this.#socket.on('data', (text: string) => this.#onData(text));
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#now?.reject(new Error('the connection was closed'));
      this.#now = undefined;
    });
  }

  send(waiting: PendingRequest): void {
    this.#now = waiting;
    this.#socket.write(waiting.text);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #onData(text: string): void {
    this.#held = this.#held === '' ? text : this.#held + text;
    const end = this.#held.indexOf('\r\n\r\n');
    if (end < 0) return;
    const head = this.#held.slice(0, end);
    const length = Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1] ?? 0);
    if (this.#held.length < end + 4 + length) return;
    const body = this.#held.slice(end + 4, end + 4 + length);
    this.#held = this.#held.slice(end + 4 + length);
    const now = this.#now;
    this.#now = undefined;
    this.#onFree();
    now?.resolve({ status: Number(head.slice(9, 12)), body });
  }
}
