import type { IncomingMessage } from 'node:http';
import { ok, type Result, refuse } from '../model/result.ts';

/**
 * Maximum JSON nesting depth. Deeper JSON is rejected before parsing, because recursive code could
 * overflow the stack.
 */
export const MAX_JSON_DEPTH = 64;

export interface BodyFault {
  readonly status: 400 | 413 | 415;
  readonly message: string;
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/**
 * Maximum number of opening brackets in a body. Without this limit, a body could create millions of
 * objects, using only a few bytes for each.
 */
const MAX_JSON_BRACKETS = 400_000;

/**
 * Checks the brackets in `bytes`. Returns true if the nesting depth is at most `limit` and the
 * number of brackets is within `MAX_JSON_BRACKETS`. The bytes need not be valid JSON.
 */
export function isShallow(bytes: Uint8Array, limit = MAX_JSON_DEPTH): boolean {
  let depth = 0;
  let brackets = 0;
  let inText = false;
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index];
    if (inText) {
      if (byte === BACKSLASH) index += 1;
      else if (byte === QUOTE) inText = false;
    } else if (byte === QUOTE) inText = true;
    else if (byte === 0x7b || byte === 0x5b) {
      depth += 1;
      brackets += 1;
      if (depth > limit || brackets > MAX_JSON_BRACKETS) return false;
    } else if (byte === 0x7d || byte === 0x5d) depth -= 1;
  }
  return true;
}

/**
 * Reads a request body of at most `limitBytes`. Compressed bodies are refused, since their real
 * size is unknown.
 * If several bodies arrive in the same event loop turn, their promises resolve together.
 */
export async function readBody(
  request: IncomingMessage,
  limitBytes: number,
): Promise<Result<Buffer, BodyFault>> {
  const body = await new Promise<Result<Buffer, BodyFault>>((resolve) =>
    collectBody(request, limitBytes, resolve),
  );
  await endOfTurn();
  return body;
}

let turn: Promise<void> | undefined;

/**
 * Resolves after all sockets have been read in the current event loop turn. The calls from that
 * turn are then parsed as a batch, processed as a batch, and so on. Batching is faster, because no
 * system calls evict the CPU caches between calls.
 */
function endOfTurn(): Promise<void> {
  turn ??= new Promise((resolve) =>
    // This is not a timer, so `Clock` is not needed. It waits for sockets, and tests use real
    // sockets too.
    // oxlint-disable-next-line no-restricted-globals
    setImmediate(() => {
      turn = undefined;
      resolve();
    }),
  );
  return turn;
}

function collectBody(
  request: IncomingMessage,
  limitBytes: number,
  resolve: (body: Result<Buffer, BodyFault>) => void,
): void {
  const encoding = request.headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity') {
    const message = `Content-Encoding '${encoding.slice(0, 32)}' is not accepted`;
    resolve(refuse({ status: 415, message }));
    return;
  }
  const tooLarge: BodyFault = {
    status: 413,
    message: `The body is larger than ${limitBytes} bytes`,
  };
  if (Number(request.headers['content-length'] ?? 0) > limitBytes) {
    resolve(refuse(tooLarge));
    return;
  }
  const chunks: Buffer[] = [];
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size <= limitBytes) chunks.push(chunk);
    else {
      chunks.length = 0;
      resolve(refuse(tooLarge));
    }
  });
  request.on('end', () =>
    resolve(ok(chunks.length === 1 ? (chunks[0] ?? NOTHING) : Buffer.concat(chunks))),
  );
  const onBroken = (): void =>
    resolve(
      refuse({ status: 400, message: 'The connection was closed before the body was complete' }),
    );
  request.on('error', onBroken);
  request.on('close', onBroken);
}

const NOTHING = Buffer.alloc(0);

/** Parses JSON of bounded depth. */
export function parseJson(bytes: Buffer): Result<unknown, BodyFault> {
  if (!isShallow(bytes))
    return refuse({
      status: 400,
      message: `The JSON is nested deeper than ${MAX_JSON_DEPTH} levels or has more than ${MAX_JSON_BRACKETS} brackets`,
    });
  try {
    return ok(JSON.parse(bytes.toString('utf8')) as unknown);
  } catch {
    return refuse({ status: 400, message: 'The body is not valid JSON' });
  }
}
