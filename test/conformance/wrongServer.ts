import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Json } from './wire/protobuf.ts';

/** A request as the client sent it. */
export interface ClientRequestInfo {
  readonly method: string;
  readonly path: string;
  /** The request body, if it is JSON. */
  readonly call: Json | undefined;
}

/** The traffic so far, for faults that depend on earlier events. */
export interface StreamHistory {
  /** Number of this event stream, starting at 1. */
  readonly stream: number;
  /** Events of all streams, as the server sent them, the newest last. */
  readonly events: readonly Json[];
}

/** A fault to inject. Traffic is forwarded unchanged unless one of these fields applies to it. */
export interface Fault {
  /**
   * Rewrites a call before the server sees it. If this function returns undefined, the proxy drops
   * the call and answers 202.
   */
  readonly call?: (call: Json, asked: ClientRequestInfo) => Json | undefined;
  readonly status?: (status: number, asked: ClientRequestInfo) => number;
  readonly headers?: { readonly [name: string]: string };
  /** Rewrites a complete JSON response. */
  readonly reply?: (body: Json, asked: ClientRequestInfo) => Json;
  /** Returns the events to send in place of an event. */
  readonly event?: (event: Json, passed: StreamHistory) => readonly Json[];
  /** Splits a length-prefixed record into chunks. */
  readonly chunks?: (record: string) => readonly string[];
  /** Keeps streams open after the server has ended them. */
  readonly staysOpen?: true;
  /** Closes connections that have been idle for this long. */
  readonly cutsIdleAfterMs?: number;
}

export interface WrongServer {
  readonly url: string;
  close(): void;
}

/** Starts a proxy in front of a conforming server, and injects one fault into the traffic. */
export async function startWrongServer(rightUrl: string, fault: Fault): Promise<WrongServer> {
  const way: ProxyState = { rightUrl, fault, events: [], streams: 0 };
  const server = createServer((incoming, outgoing) => {
    void bodyOf(incoming).then((body) => passOn(way, incoming, body, outgoing));
  });
  if (fault.cutsIdleAfterMs !== undefined) server.keepAliveTimeout = fault.cutsIdleAfterMs;
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** State of the proxy between callers and the conforming server. */
interface ProxyState {
  readonly rightUrl: string;
  readonly fault: Fault;
  /** Events of all streams so far. */
  readonly events: Json[];
  streams: number;
}

function passOn(
  way: ProxyState,
  incoming: IncomingMessage,
  body: Buffer,
  outgoing: ServerResponse,
): void {
  const { method = 'GET', url = '/' } = incoming;
  const asked = { method, path: url, call: jsonOf(body) };
  const passed = passedOn(way.fault, asked, body);
  if (passed === undefined) {
    outgoing.writeHead(202, { 'content-length': '0' }).end();
    return;
  }
  const length = body.length === 0 ? {} : { 'content-length': String(passed.length) };
  const headers = { ...incoming.headers, ...length };
  const onward = request(way.rightUrl + url, { method, headers }, (answer) => {
    if (answer.headers['transfer-encoding'] === 'chunked') passStream(way, asked, answer, outgoing);
    else void passAnswer(way, asked, answer, outgoing);
  });
  onward.on('error', () => outgoing.destroy());
  outgoing.on('close', () => onward.destroy());
  onward.end(passed);
}

const statusOf = (
  { fault }: ProxyState,
  asked: ClientRequestInfo,
  { statusCode = 0 }: IncomingMessage,
): number => fault.status?.(statusCode, asked) ?? statusCode;

async function bodyOf(message: IncomingMessage): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of message) parts.push(part as Buffer);
  return Buffer.concat(parts);
}

function jsonOf(body: Buffer): Json | undefined {
  try {
    return JSON.parse(body.toString('utf8')) as Json;
  } catch {
    return undefined;
  }
}

function passedOn({ call }: Fault, asked: ClientRequestInfo, body: Buffer): Buffer | undefined {
  if (call === undefined || asked.call === undefined) return body;
  const changed = call(asked.call, asked);
  return changed === undefined ? undefined : Buffer.from(JSON.stringify(changed));
}

async function passAnswer(
  way: ProxyState,
  asked: ClientRequestInfo,
  answer: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const { reply, headers } = way.fault;
  const body = await bodyOf(answer).catch(() => Buffer.alloc(0));
  const json = reply === undefined ? undefined : jsonOf(body);
  const changed = json === undefined ? body : Buffer.from(JSON.stringify(reply?.(json, asked)));
  const length = { 'content-length': String(changed.length) };
  outgoing.writeHead(statusOf(way, asked, answer), { ...answer.headers, ...length, ...headers });
  outgoing.end(changed);
}

function passStream(
  way: ProxyState,
  asked: ClientRequestInfo,
  answer: IncomingMessage,
  outgoing: ServerResponse,
): void {
  const { fault } = way;
  way.streams += 1;
  outgoing.writeHead(statusOf(way, asked, answer), { ...answer.headers, ...fault.headers });
  outgoing.flushHeaders();
  const isJson = answer.headers['content-type'] === 'application/json';
  const changes = isJson && (fault.event !== undefined || fault.chunks !== undefined);
  const take = changes ? recordsTo(way, outgoing) : (chunk: Buffer) => void outgoing.write(chunk);
  answer.on('data', take);
  answer.on('end', () => fault.staysOpen !== true && outgoing.end());
  answer.on('error', () => fault.staysOpen !== true && outgoing.destroy());
}

/**
 * Returns a handler that parses the chunks of one stream and writes its records with the fault
 * applied.
 */
function recordsTo(way: ProxyState, outgoing: ServerResponse): (chunk: Buffer) => void {
  const { fault, events, streams: stream } = way;
  let pending = Buffer.alloc(0);
  return (chunk) => {
    pending = Buffer.concat([pending, chunk]);
    for (;;) {
      const lineEnd = pending.indexOf(0x0a);
      const end = lineEnd + 1 + Number(pending.subarray(0, lineEnd).toString());
      if (lineEnd < 0 || pending.length < end) return;
      const event = JSON.parse(pending.subarray(lineEnd + 1, end).toString('utf8')) as Json;
      pending = pending.subarray(end);
      for (const outgoingEvent of fault.event?.(event, { stream, events }) ?? [event]) {
        const text = JSON.stringify(outgoingEvent);
        const record = `${Buffer.byteLength(text)}\n${text}`;
        for (const part of fault.chunks?.(record) ?? [record]) outgoing.write(part);
      }
      events.push(event);
    }
  };
}
