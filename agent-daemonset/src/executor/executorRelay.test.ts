import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type {
  RelayCommand,
  RelayedCall,
  RelayHello,
  RelayReply,
} from '../../../common/schema/http/executorRelay.ts';
import {
  EXECUTOR_CALL_CODEC,
  EXECUTOR_EVENT_CODEC,
} from '../../../common/schema/mesos/executorCodec.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { startExecutorServer } from '../adapters/httpExecutorServer.ts';
import { agentAtLeast } from '../http/agentAlone.ts';
import { mesosReads } from '../http/mesosServer.ts';
import type { OperatorLink } from '../ports/operatorLink.ts';
import { ExecutorRelay, type RelayEvent } from './executorRelay.ts';

/** Tests the relay behind its real server, over TCP, with a fake operator. */

const IDS = { framework_id: { value: 'fw-1' }, executor_id: { value: 'Exec_1' } };
const UUID = Buffer.alloc(16, 7).toString('base64');
const SUBSCRIBED = {
  type: 'SUBSCRIBED',
  subscribed: {
    executor_info: { executor_id: { value: 'Exec_1' } },
    framework_info: { user: 'u', name: 'n' },
    agent_info: { hostname: 'h' },
  },
};
const launchOf = (task: string): RelayEvent => ({
  type: 'LAUNCH',
  launch: {
    task: { name: task, task_id: { value: task }, agent_id: { value: 'node-1' }, resources: [] },
  },
});
const acknowledgedOf = (task: string): RelayEvent => ({
  type: 'ACKNOWLEDGED',
  acknowledged: { task_id: { value: task }, uuid: UUID },
});

/** An operator that may be unavailable, with scripted answers. */
class HandLink implements OperatorLink {
  readonly calls: RelayedCall[] = [];
  readonly hellos: RelayHello[] = [];
  isAway = false;
  answer: (call: RelayedCall) => RelayReply = () => ({ status: 202, events: [] });
  command: (command: RelayCommand) => void = () => undefined;
  breakStream: () => void = () => undefined;

  call(call: RelayedCall): Promise<RelayReply | undefined> {
    if (this.isAway) return Promise.resolve(undefined);
    this.calls.push(call);
    return Promise.resolve(this.answer(call));
  }

  follow(
    hello: RelayHello,
    onCommand: (command: RelayCommand) => void,
    signal: AbortSignal,
  ): Promise<string> {
    this.hellos.push(hello);
    this.command = onCommand;
    return new Promise((resolve) => {
      this.breakStream = () => resolve('broken');
      signal.addEventListener('abort', () => resolve('stopped'), { once: true });
    });
  }
}

let link: HandLink;
let stop: AbortController;
let running: Promise<void>;
let server: Awaited<ReturnType<typeof startExecutorServer>>;

beforeEach(async () => {
  link = new HandLink();
  link.answer = ({ call }) =>
    call['type'] === 'SUBSCRIBE'
      ? { status: 200, pod: 'pod-1', events: [SUBSCRIBED] }
      : { status: 202, events: call['type'] === 'UPDATE' ? [acknowledgedOf('one')] : [] };
  stop = new AbortController();
  const log = new RecordingLogger();
  const relay = new ExecutorRelay({
    node: 'node-1',
    endpoint: () => '192.0.2.1:5051',
    link,
    clock: createSystemClock(),
    log,
  });
  server = await startExecutorServer({
    host: '127.0.0.1',
    port: 0,
    relay,
    reads: mesosReads({
      node: 'node-1',
      clock: createSystemClock(),
      log,
      views: agentAtLeast({
        viewFor: async () => {
          await delay(20);
          return { kind: 'rejected', message: 'send a token' };
        },
      }),
      newestSample: () => undefined,
    }),
    clock: createSystemClock(),
    log,
  });
  running = relay.run(stop.signal);
});
afterEach(async () => {
  stop.abort();
  await running;
  await server.close();
});

const url = (path = '/api/v1/executor'): string => `http://127.0.0.1:${server.port}${path}`;

function post(body: object | Buffer, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(url(), {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: Buffer.isBuffer(body) ? new Uint8Array(body) : JSON.stringify({ ...IDS, ...body }),
  });
}

/** Reads an open stream record by record. */
class Records {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  #rest = Buffer.alloc(0);

  constructor(response: Response) {
    this.#reader = (response.body as ReadableStream<Uint8Array>).getReader();
  }

  async next(): Promise<Buffer> {
    for (;;) {
      const end = this.#rest.indexOf(0x0a);
      const length = Number(this.#rest.subarray(0, Math.max(end, 0)).toString());
      if (end > 0 && this.#rest.length >= end + 1 + length) {
        const record = this.#rest.subarray(end + 1, end + 1 + length);
        this.#rest = this.#rest.subarray(end + 1 + length);
        return record;
      }
      const { done, value } = await this.#reader.read();
      if (done) throw new Error('the stream ended');
      this.#rest = Buffer.concat([this.#rest, value]);
    }
  }

  async json(): Promise<unknown> {
    return JSON.parse((await this.next()).toString()) as unknown;
  }

  close(): Promise<void> {
    return this.#reader.cancel();
  }
}

async function subscribe(headers: Record<string, string> = {}): Promise<Records> {
  const response = await post({ type: 'SUBSCRIBE', subscribe: {} }, headers);
  expect(response.status).toBe(200);
  const records = new Records(response);
  expect(await records.json()).toEqual(SUBSCRIBED);
  return records;
}

const status = { task_id: { value: 'one' }, state: 'TASK_RUNNING', uuid: UUID };
const update = { type: 'UPDATE', update: { status } };

async function until(what: string, check: () => boolean): Promise<void> {
  const deadlineMs = Date.now() + 10_000;
  while (!check()) {
    if (Date.now() > deadlineMs) throw new Error(`${what}: not in time`);
    await new Promise((resolve) => {
      setTimeout(resolve, 20);
    });
  }
}

describe('the executor API server', () => {
  test("forwards a call with the caller's address and token", async () => {
    await (await subscribe({ authorization: 'Bearer secret' })).close();
    expect(link.calls).toMatchObject([
      { node: 'node-1', peer: '127.0.0.1', token: 'secret', call: { type: 'SUBSCRIBE', ...IDS } },
    ]);
  });

  test('supports protobuf for calls and events, also on the legacy path', async () => {
    const bytes = EXECUTOR_CALL_CODEC.toProto({ ...IDS, type: 'SUBSCRIBE', subscribe: {} });
    const response = await fetch(url('/slave(1)/api/v1/executor'), {
      method: 'POST',
      headers: { 'content-type': 'application/x-protobuf', accept: 'application/x-protobuf' },
      body: new Uint8Array(bytes),
    });
    expect(response.headers.get('content-type')).toBe('application/x-protobuf');
    const records = new Records(response);
    const first = EXECUTOR_EVENT_CODEC.fromProto(await records.next());
    expect(first).toMatchObject({ ok: true, value: SUBSCRIBED });
    // Skips an invalid event; later ones are delivered.
    link.command({ pod: 'pod-1', event: { type: 'LAUNCH', launch: {} } });
    link.command({ pod: 'pod-1', event: launchOf('one') });
    const second = EXECUTOR_EVENT_CODEC.fromProto(await records.next());
    expect(second).toMatchObject({ ok: true, value: { type: 'LAUNCH' } });
    await records.close();
  });

  test.each([
    [
      '415',
      { type: 'HEARTBEAT' },
      { 'content-type': 'text/plain' },
      415,
      "Expecting 'Content-Type'",
    ],
    ['406', { type: 'SUBSCRIBE', subscribe: {} }, { accept: 'text/html' }, 406, "'Accept'"],
    ['no type', {}, {}, 400, "Expecting 'type'"],
    [
      'no uuid',
      { ...update, update: { status: { ...status, uuid: undefined } } },
      {},
      400,
      "'uuid'",
    ],
    ['garbage', Buffer.from('{'), {}, 400, 'Failed to validate executor call'],
    [
      'protobuf garbage',
      Buffer.from([1, 2, 3]),
      { 'content-type': 'application/x-protobuf' },
      400,
      'Failed',
    ],
  ])('rejects %s with an explanation', async (_name, body, headers, expected, words) => {
    const response = await post(body, headers);
    expect([response.status, await response.text()]).toEqual([
      expected,
      expect.stringContaining(words),
    ]);
    expect(link.calls).toEqual([]);
  });

  test('accepts a heartbeat from any caller, and ignores the IDs in it', async () => {
    const unused = { framework_id: { value: 'unused' }, executor_id: { value: 'unused' } };
    expect((await post({ type: 'HEARTBEAT', ...unused })).status).toBe(202);
    expect(link.calls).toEqual([]);
  });

  test("forwards a call from an unsubscribed executor, and returns the operator's rejection", async () => {
    const message = 'Executor is not subscribed';
    link.answer = () => ({ status: 403, message, events: [] });
    const refused = await post(update);
    expect([refused.status, await refused.text()]).toEqual([403, message]);
    expect(link.calls).toMatchObject([{ call: { type: 'UPDATE' } }]);
  });

  test("forwards an UNKNOWN call and returns the operator's 501, whether or not the executor is subscribed", async () => {
    const answer = link.answer;
    link.answer = (call) =>
      call.call['type'] === 'UNKNOWN' ? { status: 501, events: [] } : answer(call);
    expect((await post({ ...IDS, type: 'UNKNOWN' })).status).toBe(501);
    const records = await subscribe();
    expect((await post({ ...IDS, type: 'UNKNOWN' })).status).toBe(501);
    await records.close();
  });

  test('serves /state without credentials, and rejects invalid credentials', async () => {
    for (const path of ['/state', '/slave(1)/state', '/state/']) {
      const response = await fetch(url(path));
      expect(response.status).toBe(200);
      expect(await response.json()).toMatchObject({ id: 'node-1', frameworks: [] });
    }
    const headers = { authorization: 'Bearer wrong' };
    expect((await fetch(url('/state'), { headers })).status).toBe(401);
  });

  test.each(['/metrics/snapshot', '/monitor/statistics'])('%s needs credentials', async (path) => {
    expect((await fetch(url(path))).status).toBe(401);
  });

  test('serves /state to a client that half-closes the connection after the request', async () => {
    const socket = connect({ port: server.port, host: '127.0.0.1' });
    socket.end('GET /state HTTP/1.0\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 /);
  });

  test('rejects other paths and methods', async () => {
    expect((await fetch(url('/files/read?path=/etc/passwd'))).status).toBe(401);
    expect((await fetch(url('/api/v1'))).status).toBe(404);
    expect((await fetch(url())).status).toBe(405);
  });
});

describe('the relay', () => {
  test('sends a task only once per stream, even if the operator repeats it', async () => {
    const first = await subscribe();
    for (const task of ['one', 'one', 'two']) link.command({ pod: 'pod-1', event: launchOf(task) });
    expect(await first.json()).toMatchObject(launchOf('one'));
    expect(await first.json()).toMatchObject(launchOf('two'));
    // A new stream does not inherit the state of the old stream.
    const second = await subscribe();
    link.command({ pod: 'pod-1', event: launchOf('one') });
    expect(await second.json()).toMatchObject(launchOf('one'));
    await expect(first.next()).rejects.toThrow('ended');
    await second.close();
  });

  test('buffers events that arrive before the stream is open', async () => {
    const { answer } = link;
    link.answer = (call) => {
      link.command({ pod: 'pod-1', event: launchOf('early') });
      return answer(call);
    };
    const records = await subscribe();
    expect(await records.json()).toMatchObject(launchOf('early'));
    await records.close();
  });

  test('queues updates while the operator is unavailable, and acknowledges them after delivery', async () => {
    const records = await subscribe();
    link.isAway = true;
    expect((await post(update)).status).toBe(202);
    const finished = { ...status, state: 'TASK_FINISHED' };
    expect((await post({ ...update, update: { status: finished } })).status).toBe(202);
    expect((await post({ type: 'MESSAGE', message: { data: 'aGk=' } })).status).toBe(503);
    link.isAway = false;
    expect(await records.json()).toEqual(acknowledgedOf('one'));
    expect(await records.json()).toEqual(acknowledgedOf('one'));
    const states = link.calls.flatMap(({ call }) => {
      const { update: sentUpdate } = call as { update?: { status: { state: string } } };
      return sentUpdate === undefined ? [] : [sentUpdate.status.state];
    });
    expect(states).toEqual(['TASK_RUNNING', 'TASK_FINISHED']);
    await records.close();
  });

  test('delivers queued updates to the operator before shutting down', async () => {
    const records = await subscribe();
    link.isAway = true;
    expect((await post(update)).status).toBe(202);
    await records.close();
    stop.abort();
    await new Promise((resolve) => setTimeout(resolve, 300));
    link.isAway = false;
    await running;
    expect(link.calls.map(({ call }) => call['type'])).toEqual(['SUBSCRIBE', 'UPDATE']);
  });

  test('tells a new leader which executors are connected and which tasks they were sent', async () => {
    const records = await subscribe();
    for (const task of ['one', 'two']) link.command({ pod: 'pod-1', event: launchOf(task) });
    await records.json();
    await records.json();
    await post(update);
    expect(await records.json()).toEqual(acknowledgedOf('one'));
    link.breakStream();
    await until('a second stream', () => link.hellos.length === 2);
    expect(link.hellos).toEqual([
      { node: 'node-1', endpoint: '192.0.2.1:5051', executors: [] },
      {
        node: 'node-1',
        endpoint: '192.0.2.1:5051',
        executors: [{ pod: 'pod-1', launched: ['two'] }],
      },
    ]);
    await records.close();
  });

  test('accepts calls only from the caller that has subscribed', async () => {
    const records = await subscribe({ authorization: 'Bearer secret' });
    expect((await post(update, { authorization: 'Bearer other' })).status).toBe(401);
    expect((await post(update)).status).toBe(401);
    expect((await post(update, { authorization: 'Bearer secret' })).status).toBe(202);
    await records.close();
  });

  test("forwards the operator's rejections, and closes a stream when the operator requests it", async () => {
    const records = await subscribe();
    link.command({ pod: 'pod-1', event: { type: 'SHUTDOWN' }, end: true });
    expect(await records.json()).toEqual({ type: 'SHUTDOWN' });
    await expect(records.next()).rejects.toThrow('ended');
    link.answer = () => ({ status: 400, message: 'Executor cannot be found', events: [] });
    const refused = await post({ type: 'SUBSCRIBE', subscribe: {} });
    expect([refused.status, await refused.text()]).toEqual([400, 'Executor cannot be found']);
    link.isAway = true;
    expect((await post({ type: 'SUBSCRIBE', subscribe: {} })).status).toBe(503);
  });
});
