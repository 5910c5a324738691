import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import type { Socket } from 'node:net';
import { IDLE_OPTIONS, keepIdle } from '../../../common/http/idleConnections.ts';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import {
  JSON_TYPE,
  PROTOBUF_TYPE,
  replyType,
  unsupportedTypeMessage,
  type WireType,
  wireTypeOf,
} from '../../../common/http/mediaType.ts';
import { encodeJsonRecord, frameRecord } from '../../../common/http/recordIo.ts';
import { type Result, refuse } from '../../../common/model/result.ts';
import { type Clock, repeat } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { parseExecutorCall, readExecutorJson } from '../../../common/schema/mesos/executorCall.ts';
import type { WireObject } from '../../../common/schema/mesos/proto/types.ts';
import type {
  CallAnswer,
  ExecutorRelay,
  ExecutorStream,
  MadeCall,
  RelayEvent,
} from '../executor/executorRelay.ts';
import { type Listener, listen } from '../http/listen.ts';

export interface ExecutorServerOptions {
  readonly host: string;
  /** Port to listen on; 0 picks a free port. */
  readonly port: number;
  readonly relay: Pick<ExecutorRelay, 'handle'>;
  /** Handles requests that are not executor calls. If omitted, such requests get 404. */
  readonly reads?: RequestListener;
  readonly clock: Clock;
  readonly log: Logger;
}

/** The two paths of the executor API on Mesos agents. */
const PATHS: ReadonlySet<string> = new Set(['/api/v1/executor', '/slave(1)/api/v1/executor']);
const MAX_BODY_BYTES = 1024 * 1024;
const MAX_CONNECTIONS = 2_000;
/**
 * Maximum data buffered for an executor that is not reading. Above this limit the stream is closed,
 * and the executor reconnects.
 */
const MAX_UNREAD_BYTES = 4 * 1024 * 1024;
/** Source: Mesos `src/slave/constants.hpp`, `DEFAULT_EXECUTOR_HEARTBEAT_INTERVAL`. */
const HEARTBEAT_MS = 30 * 60_000;

/** Loaded on first use, because `protobufjs` takes memory on every node. */
const protobufCodecs = () => import('../../../common/schema/mesos/executorCodec.ts');

/** Serves the v1 executor API of a Mesos agent; resolves when it listens. */
export async function startExecutorServer(options: ExecutorServerOptions): Promise<Listener> {
  const server = createServer(
    {
      ...IDLE_OPTIONS,
      maxHeaderSize: 16 * 1024,
    },
    (request, response) => {
      answer(options, request, response).catch((error: unknown) => {
        options.log.error('executor call failed with an internal error', { error });
        send(response, 500, 'Internal error');
      });
    },
  );
  const closeIdle = keepIdle(server, MAX_CONNECTIONS);
  const listener = await listen(server, options, '--executor-port');
  return {
    port: listener.port,
    close: () => {
      closeIdle();
      return listener.close();
    },
  };
}

/** Checks requests in Mesos's order. Source: Mesos `src/slave/http.cpp`, `Http::executor`. */
async function answer(
  options: ExecutorServerOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const path = URL.parse(request.url ?? '', 'http://agent')?.pathname ?? '';
  if (path === '/health') return send(response, 200, '');
  if (!PATHS.has(path))
    return options.reads === undefined
      ? send(response, 404, 'No such path')
      : options.reads(request, response);
  if (request.method !== 'POST') {
    response.setHeader('Allow', 'POST');
    return send(response, 405, "Expecting one of { 'POST' }, but received another method");
  }
  const type = request.headers['content-type'];
  if (type === undefined) return send(response, 400, "Expecting 'Content-Type' to be present");
  const wireType = wireTypeOf(type);
  if (wireType === undefined) return send(response, 415, unsupportedTypeMessage(type));
  const body = await readBody(request, MAX_BODY_BYTES);
  if (!body.ok) {
    response.setHeader('Connection', 'close');
    return send(response, body.refusal.status, body.refusal.message);
  }
  const wire = await wireOf(body.value, wireType);
  const call = wire.ok ? parseExecutorCall(wire.value) : wire;
  if (!wire.ok || !call.ok) {
    const why = wire.ok && !call.ok ? call.refusal : !wire.ok ? wire.refusal : '';
    return send(response, 400, `Failed to validate executor call: ${why}`);
  }
  const accepted = replyType(request.headers.accept);
  if (call.value.kind === 'SUBSCRIBE' && accepted === undefined) {
    const expected = `Expecting 'Accept' to allow '${JSON_TYPE}' or '${PROTOBUF_TYPE}'`;
    return send(response, 406, expected);
  }
  const made = { call: call.value, wire: wire.value, ...callerOf(request) };
  const encoder = await encoderOf(call.value.kind === 'SUBSCRIBE' ? accepted : undefined);
  finish(options, await options.relay.handle(made), encoder, response);
}

async function wireOf(body: Buffer, wireType: WireType): Promise<Result<WireObject, string>> {
  if (wireType === PROTOBUF_TYPE)
    return (await protobufCodecs()).EXECUTOR_CALL_CODEC.fromProto(body);
  const json = parseJson(body);
  return json.ok ? readExecutorJson(json.value) : refuse(json.refusal.message);
}

interface EventEncoder {
  readonly type: WireType;
  encode(event: RelayEvent): Buffer;
}

async function encoderOf(type: WireType = JSON_TYPE): Promise<EventEncoder> {
  if (type === JSON_TYPE)
    return { type, encode: (event) => Buffer.from(encodeJsonRecord(event), 'latin1') };
  const { EXECUTOR_EVENT_CODEC } = await protobufCodecs();
  return { type, encode: (event) => frameRecord(EXECUTOR_EVENT_CODEC.toProto(event)) };
}

function callerOf(request: IncomingMessage): Pick<MadeCall, 'peer' | 'token'> {
  const [, token] = /^Bearer\s+(\S+)$/i.exec(request.headers.authorization ?? '') ?? [];
  return { peer: addressOf(request.socket), token };
}

/** A dual-stack socket reports IPv4 callers as IPv4-mapped IPv6 addresses. */
const addressOf = ({ remoteAddress = '' }: Socket): string =>
  remoteAddress.replace(/^::ffff:(?=\d+\.)/, '');

function finish(
  options: ExecutorServerOptions,
  result: CallAnswer,
  encoder: EventEncoder,
  response: ServerResponse,
): void {
  if (result.kind === 'reply') {
    send(response, result.status, result.message);
    return;
  }
  response.writeHead(200, { 'Content-Type': encoder.type, 'Cache-Control': 'no-store' });
  response.flushHeaders();
  const stream = streamOf(response, encoder, options.log);
  const onClose = result.attach(stream);
  const cancel = repeat(options.clock, HEARTBEAT_MS, () => stream.send({ type: 'HEARTBEAT' }));
  response.once('close', () => {
    cancel();
    onClose();
  });
  // The connection may have closed before the listener was added.
  if (response.destroyed) onClose();
}

function streamOf(response: ServerResponse, encoder: EventEncoder, log: Logger): ExecutorStream {
  return {
    send: (event) => {
      if (response.destroyed || response.writableEnded) return;
      const record = recordOf(event, encoder, log);
      if (record !== undefined) response.write(record);
      if (response.writableLength > MAX_UNREAD_BYTES) response.destroy();
    },
    end: () => response.end(),
  };
}

/**
 * Encodes an event, or logs the error and returns undefined. An invalid event must not end the
 * stream between the agent and the operator, because all executors share that stream.
 */
function recordOf(event: RelayEvent, encoder: EventEncoder, log: Logger): Buffer | undefined {
  try {
    return encoder.encode(event);
  } catch (error) {
    log.error('failed to encode an event for an executor', { type: event.type, error });
    return undefined;
  }
}

function send(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const refusal = status >= 400;
  response.writeHead(status, {
    ...(message === '' ? {} : { 'Content-Type': 'text/plain; charset=utf-8' }),
    'Content-Length': Buffer.byteLength(message),
    'Cache-Control': 'no-store',
    ...(status === 401 ? { 'WWW-Authenticate': 'Bearer realm="mezzo"' } : {}),
    ...(refusal && status === 503 ? { 'Retry-After': '1' } : {}),
  });
  response.end(message);
}
