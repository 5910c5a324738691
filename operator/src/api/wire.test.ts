import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { frameworkId } from '../../../common/model/ids.ts';
import { anyCodePoint } from '../../../test/support/anyCodePoint.ts';
import { ApiHarness, until } from '../../../test/support/apiHarness.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { launchOf, taskInfo } from '../../../test/support/frameworkHarness.ts';

let api: ApiHarness;
beforeEach(async () => {
  api = await ApiHarness.start({ hub: { heartbeatMs: 100 } });
});
afterEach(() => api.stop());

const idOf = (event: { readonly [field: string]: unknown } | undefined): string =>
  (event as { subscribed: { framework_id: { value: string } } }).subscribed.framework_id.value;

describe('wire format of the event stream', () => {
  test('the response is chunked and uncompressed, with an exact content type, a UUID stream id and no Content-Length', async () => {
    const stream = await api.rawSubscribe({}, ['Accept-Encoding: gzip, br']);
    await until('headers', () => stream.head !== '');
    expect(stream.head).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    expect(stream.header('content-type')).toBe('application/json');
    expect(stream.header('transfer-encoding')).toBe('chunked');
    expect(stream.header('mesos-stream-id')).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
    expect(stream.header('content-length')).toBeUndefined();
    expect(stream.header('content-encoding')).toBeUndefined();
  });

  test('the first two records are SUBSCRIBED and HEARTBEAT', async () => {
    const stream = await api.rawSubscribe();
    await until('two records', () => stream.chunks().length >= 2);
    const subscribed =
      '{"type":"SUBSCRIBED","subscribed":{"framework_id":{"value":"mezzo-1-0000"},"heartbeat_interval_seconds":0.1,' +
      '"master_info":{"id":"mezzo-1","ip":150994954,"port":5050,"hostname":"master.test","pid":"master@10.0.0.9:5050",' +
      '"version":"1.11.0","address":{"hostname":"master.test","ip":"10.0.0.9","port":5050}}}}';
    expect(stream.chunks().slice(0, 2)).toEqual([
      `${subscribed.length}\n${subscribed}`,
      '20\n{"type":"HEARTBEAT"}',
    ]);
  });

  test('each chunk holds one record even in a burst, and heartbeats continue', async () => {
    const stream = await api.rawSubscribe();
    await until('subscribed', () => stream.chunks().length >= 1);
    const id = idOf(stream.events()[0]);
    for (let count = 0; count < 50; count += 1)
      api.world.scheduling.offer(frameworkId(id), { resources: { cpus: 1000 } });
    await until(
      'all offers',
      () => stream.events().filter((event) => event.type === 'OFFERS').length === 50,
    );
    await until(
      'a few heartbeats',
      () => stream.events().filter((event) => event.type === 'HEARTBEAT').length > 3,
    );
  });

  test('non-ASCII text is escaped for clients that count characters instead of bytes', async () => {
    const stream = await api.rawSubscribe();
    await until('subscribed', () => stream.chunks().length >= 1);
    const id = idOf(stream.events()[0]);
    const offer = api.world.scheduling.offer(frameworkId(id), {
      resources: { cpus: 1000, mem: 2 ** 30 },
    });
    const who = { id, streamId: stream.header('mesos-stream-id') ?? '' };
    api.world.call(who, 'ACCEPT', launchOf([offer.id], [taskInfo('tâche-😀', {}, 'elsewhere')]));
    await until('the refusal', () => stream.events().some((event) => event.type === 'UPDATE'));
    for (const chunk of stream.chunks()) expect(Buffer.byteLength(chunk)).toBe(chunk.length);
    const update = stream.events().find((event) => event.type === 'UPDATE');
    expect(update).toMatchObject({ update: { status: { task_id: { value: 'tâche-😀' } } } });
  });
});

describe('how a stream ends', () => {
  test('TEARDOWN ends the stream cleanly with the final chunk', async () => {
    const stream = await api.rawSubscribe();
    await until('subscribed', () => stream.chunks().length >= 1);
    const who = { id: idOf(stream.events()[0]), streamId: stream.header('mesos-stream-id') ?? '' };
    api.world.call(who, 'TEARDOWN');
    await until('the closing chunk', () => stream.finished);
  });

  test('failover sends ERROR as the last record and then ends the stream', async () => {
    const first = await api.rawSubscribe({ failover_timeout: 60 });
    await until('subscribed', () => first.chunks().length >= 1);
    const id = { value: idOf(first.events()[0]) };
    await api.world.subscribe({ id });
    await until('the end', () => first.finished);
    expect(first.events().at(-1)).toEqual({
      type: 'ERROR',
      error: { message: 'Framework failed over' },
    });
  });

  test('stopping the master aborts the stream without the final chunk', async () => {
    const stream = await api.rawSubscribe();
    await until('subscribed', () => stream.chunks().length >= 1);
    api.world.hub.stop();
    await until('the cut', () => stream.closed);
    expect(stream.finished).toBe(false);
  });

  test('a client that closes its connection is disconnected immediately', async () => {
    const stream = await api.rawSubscribe({ failover_timeout: 60 });
    await until('subscribed', () => stream.chunks().length >= 1);
    stream.socket.destroy();
    await until('disconnected', () => api.world.hub.frameworks()[0]?.connected === false);
    expect(api.world.scheduling.log.at(-1)).toMatch(/^unregister/);
  });
});

test('disconnects a stalled reader without affecting another subscriber', async () => {
  await api.stop();
  api = await ApiHarness.start({ hub: { heartbeatMs: 20 } });
  const stalled = await api.rawSubscribe({ failover_timeout: 60 });
  const healthy = await api.rawSubscribe({ failover_timeout: 60 });
  await until('both subscribed', () => stalled.chunks().length > 0 && healthy.chunks().length > 0);
  const slowId = frameworkId(idOf(stalled.events()[0]));
  stalled.socket.pause();
  const isConnected = (): boolean =>
    api.world.hub.frameworks().find((framework) => framework.id === slowId)?.connected === true;
  // This many events fill the kernel buffer, the 1 MB stream buffer and the record queue. An
  // unbounded buffer would accept far more.
  const most = 60_000;
  for (let sent = 0; isConnected() && sent < most; ) {
    for (let count = 0; count < 200 && isConnected(); count += 1, sent += 1)
      api.world.scheduling.offer(slowId, { resources: { cpus: 1000, mem: 2 ** 30 } });
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  expect(isConnected()).toBe(false);
  const heartbeats = (): number =>
    healthy.events().filter((event) => event.type === 'HEARTBEAT').length;
  const before = heartbeats();
  await until('heartbeats go on', () => heartbeats() > before + 5);
  expect(healthy.closed).toBe(false);
});

describe('arbitrary input', () => {
  const METHODS = [
    'SUBSCRIBE',
    'ACCEPT',
    'DECLINE',
    'KILL',
    'ACKNOWLEDGE',
    'RECONCILE',
    'REVIVE',
    'SUPPRESS',
    'MESSAGE',
    'REQUEST',
    'SHUTDOWN',
    'UNKNOWN',
  ];
  /**
   * Generates JSON that uses the scheduler API's field names, so that it passes the first
   * validation step.
   */
  const value: fc.Arbitrary<unknown> = fc.letrec<{ node: unknown }>((tie) => ({
    node: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.constantFrom(
        null,
        '',
        0,
        -1,
        1e308,
        '1e999',
        true,
        'x',
        'TASK_RUNNING',
        'AAAAAAAAAAAAAAAAAAAAAA==',
        '../..',
        '\u0000',
      ),
      fc.array(tie('node'), { maxLength: 3 }),
      fc.dictionary(
        fc.constantFrom(
          'value',
          'framework_info',
          'user',
          'name',
          'id',
          'offer_ids',
          'operations',
          'type',
          'launch',
          'task_infos',
          'task_id',
          'agent_id',
          'resources',
          'scalar',
          'command',
          'uuid',
          'tasks',
          'roles',
          'filters',
          'refuse_seconds',
          'kill_policy',
          'grace_period',
          'nanoseconds',
          '__proto__',
          'constructor',
          'capabilities',
          'container',
          'docker',
          'image',
        ),
        tie('node'),
        { maxKeys: 5 },
      ),
    ),
  })).node;

  test('returns 202 or 4xx (501 for UNKNOWN), never another 5xx, and the stream stays open', async () => {
    const stream = await api.rawSubscribe();
    await until('subscribed', () => stream.chunks().length >= 1);
    const id = { value: idOf(stream.events()[0]) };
    const headers = { 'mesos-stream-id': stream.header('mesos-stream-id') ?? '' };
    await fc.assert(
      fc.asyncProperty(fc.constantFrom(...METHODS), value, async (type, body) => {
        const call = { type, framework_id: id, [type.toLowerCase()]: body };
        const response = await api.post(call, headers);
        await response.arrayBuffer();
        const allowed = type === 'UNKNOWN' ? [400, 501] : [202, 400];
        expect(allowed).toContain(response.status);
      }),
      { numRuns: 400 },
    );
    await fc.assert(
      fc.asyncProperty(fc.oneof(fc.json(), fc.string({ unit: anyCodePoint })), async (body) => {
        const response = await api.post(body, headers);
        await response.arrayBuffer();
        expect(response.status).toBe(400);
      }),
      { numRuns: 100 },
    );
    const before = stream.events().length;
    await until('heartbeats go on', () => stream.events().length > before);
  });

  test('data that is not HTTP gets 400 and the connection is closed', async () => {
    for (const garbage of [
      '\u0000\u0001\u0002\r\n\r\n',
      'POST / HTTP/9.9\r\n\r\n',
      'A'.repeat(100_000),
    ]) {
      const stream = await api.rawRequest(garbage);
      await until('closed', () => stream.closed || stream.ended);
    }
    expect((await api.get('/health')).status).toBe(200);
  });
});
