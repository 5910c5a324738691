/** Maximum message size. The API server sends command output in messages of about 32 KiB. */
const MAX_BYTES = 4 * 1024 * 1024;
const CLOSE = 8;
const PING = 9;

export interface Message {
  readonly kind: 'data' | 'ping' | 'close';
  readonly bytes: Buffer;
}

interface Frame {
  readonly isLast: boolean;
  readonly code: number;
  readonly bytes: Buffer;
}

/**
 * Parses messages from a WebSocket server. Buffers at most one message, and throws if it is too
 * large.
 */
export class MessageReader {
  #rest: Buffer = Buffer.alloc(0);
  /** The frames of an incomplete message. */
  #parts: Buffer[] = [];

  push(chunk: Buffer): readonly Message[] {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const messages: Message[] = [];
    for (let frame = this.#take(); frame !== undefined; frame = this.#take()) {
      const { isLast, code, bytes } = frame;
      // Control frames may arrive between the frames of another message.
      if (code === CLOSE || code === PING) {
        messages.push({ kind: code === CLOSE ? 'close' : 'ping', bytes });
        continue;
      }
      this.#parts.push(bytes);
      refuseLarge(this.#parts.reduce((sum, { length }) => sum + length, 0));
      if (!isLast) continue;
      messages.push({ kind: 'data', bytes: Buffer.concat(this.#parts) });
      this.#parts = [];
    }
    return messages;
  }

  /**
   * Returns the next frame, or undefined until it has fully arrived. Server frames are not masked.
   */
  #take(): Frame | undefined {
    const bytes = this.#rest;
    const [first, second] = bytes;
    if (first === undefined || second === undefined) return undefined;
    const short = second & 0x7f;
    const start = short === 126 ? 4 : short === 127 ? 10 : 2;
    if (bytes.length < start) return undefined;
    const length =
      short === 126
        ? bytes.readUInt16BE(2)
        : short === 127
          ? Number(bytes.readBigUInt64BE(2))
          : short;
    refuseLarge(length);
    if (bytes.length < start + length) return undefined;
    this.#rest = bytes.subarray(start + length);
    const content = bytes.subarray(start, start + length);
    return { isLast: (first & 0x80) !== 0, code: first & 0x0f, bytes: content };
  }
}

function refuseLarge(bytes: number): void {
  if (bytes > MAX_BYTES) throw new Error(`a message of the API server has over ${MAX_BYTES} bytes`);
}

/**
 * Builds the pong for a ping, whose payload is at most 125 bytes. Clients must mask frames; an
 * all-zero mask leaves the payload unchanged.
 */
export const pongFor = ({ bytes }: Message): Buffer =>
  Buffer.concat([Buffer.from([0x8a, 0x80 | bytes.length, 0, 0, 0, 0]), bytes]);
