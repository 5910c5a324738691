import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { BodyFault } from '../../../common/http/jsonBody.ts';
import type { Result } from '../../../common/model/result.ts';
import type { Refusal } from '../../wire.ts';

const zipped = promisify(gzip);
/**
 * Gzip level that compresses rows almost as well as the highest level, in a fraction of the time.
 */
const LEVEL = 4;
/** Shorter replies fit into one packet without compression. */
const MIN_GZIP_BYTES = 1_400;

/**
 * Error for a refused request. Handlers throw it, and a shared error handler sends the response.
 */
export class Refused extends Error {
  readonly status: number;

  /** `message` states what is wrong, where, and what to do. */
  constructor(status: number, message: string) {
    super(message);
    this.name = 'Refused';
    this.status = status;
  }
}

/** Unwraps the result of reading or parsing a request body. Throws `Refused`. */
export function taken<Value>(read: Result<Value, BodyFault>): Value {
  if (read.ok) return read.value;
  throw new Refused(read.refusal.status, read.refusal.message);
}

export async function sendJson(
  request: IncomingMessage,
  response: ServerResponse,
  value: unknown,
): Promise<void> {
  await sendText(request, response, JSON.stringify(value));
}

/** Sends JSON text, compressed if the client accepts that. */
export async function sendText(
  request: IncomingMessage,
  response: ServerResponse,
  text: string,
  status = 200,
): Promise<void> {
  const plain = Buffer.from(text, 'utf8');
  const isZipped = plain.length >= MIN_GZIP_BYTES && takesGzip(request);
  const body = isZipped ? await zipped(plain, { level: LEVEL }) : plain;
  if (response.destroyed) return;
  sendBody(response, status, body, {
    Vary: 'Accept-Encoding',
    ...(isZipped ? { 'Content-Encoding': 'gzip' } : {}),
  });
}

export const takesGzip = ({ headers }: IncomingMessage): boolean =>
  /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/.test(headers['accept-encoding']?.toString() ?? '');

export function sendRefusal(response: ServerResponse, status: number, error: string): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const refusal: Refusal = { error };
  sendBody(response, status, Buffer.from(JSON.stringify(refusal), 'utf8'));
}

function sendBody(
  response: ServerResponse,
  status: number,
  body: Buffer,
  more: { readonly [header: string]: string } = {},
): void {
  response.writeHead(status, {
    'Content-Type': 'application/json; charset=utf-8',
    'Content-Length': body.length,
    'Cache-Control': 'no-store',
    ...more,
  });
  response.end(body);
}
