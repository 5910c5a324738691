import { expectEqual, expectThat } from '../mismatch.ts';
import { ask, JSON_HEADERS, OPERATOR_PATH, watching } from '../operatorClient.ts';
import { askAgain, type Rule } from '../rule.ts';
import { uniqueId } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';
import { listOf } from './reads.ts';

/** The read calls, each with a field that its response must contain. */
const READS: readonly (readonly [type: string, has: string | undefined])[] = [
  ['GET_HEALTH', 'healthy'],
  ['GET_VERSION', 'version_info'],
  ['GET_FLAGS', 'flags'],
  ['GET_METRICS', 'metrics'],
  ['GET_LOGGING_LEVEL', 'level'],
  ['GET_MASTER', 'master_info'],
  ['GET_STATE', 'get_agents'],
  ['GET_AGENTS', 'agents'],
  ['GET_FRAMEWORKS', undefined],
  ['GET_EXECUTORS', undefined],
  ['GET_OPERATIONS', undefined],
  ['GET_TASKS', undefined],
  ['GET_ROLES', undefined],
  ['GET_WEIGHTS', undefined],
  ['GET_QUOTA', 'status'],
  ['GET_MAINTENANCE_STATUS', 'status'],
  ['GET_MAINTENANCE_SCHEDULE', 'schedule'],
];

/** §1.1 and §2.13: the operator API, in JSON. */
export const OPERATOR_API_RULES: readonly Rule[] = [
  ...READS.map(
    ([type, has]): Rule => ({
      id: `2.13/${type.toLowerCase().replaceAll('_', '-')}`,
      title: `${type} is answered 200 with its own type and body`,
      wires: ['json'],
      async run(c) {
        const reply = await ask(c, type);
        expectEqual('type', reply['type'], type);
        const body = reply[type.toLowerCase()] as Json | undefined;
        expectThat(`a body ${type.toLowerCase()}`, typeof body === 'object', reply);
        if (has !== undefined) expectThat(`${has} in it`, body[has] !== undefined, body);
      },
    }),
  ),
  {
    id: '2.13/master-path',
    title: 'the operator API is served under /master too',
    wires: ['json'],
    async run(c) {
      const body = Buffer.from('{"type":"GET_HEALTH"}');
      const response = await c.post({ path: '/master/api/v1', headers: JSON_HEADERS, body });
      expectEqual('status', response.status, 200);
      expectEqual(
        'body',
        response.body.toString(),
        '{"type":"GET_HEALTH","get_health":{"healthy":true}}',
      );
    },
  },
  {
    id: '2.13/protobuf',
    title: 'GET_HEALTH in protobuf is answered in protobuf',
    wires: ['protobuf'],
    async run(c) {
      const type = 'application/x-protobuf';
      const response = await c.post({
        path: OPERATOR_PATH,
        headers: { 'Content-Type': type, Accept: type },
        body: Buffer.from([0x08, 0x01]),
      });
      expectEqual('status', response.status, 200);
      expectEqual('Content-Type', response.headers.get('content-type'), type);
      // type = GET_HEALTH, get_health { healthy: true }
      expectEqual('body', response.body.toString('hex'), '080112020801');
    },
  },
  ...(
    [
      ['garbage', 'a body that cannot be parsed', 400, 'application/json', '{"type":'],
      ['no-type', 'a call without a type', 400, 'application/json', '{}'],
      ['unknown-type', 'a call of an unknown type', 400, 'application/json', '{"type":"DANCE"}'],
      [
        'no-body',
        'UPDATE_WEIGHTS without body',
        400,
        'application/json',
        '{"type":"UPDATE_WEIGHTS"}',
      ],
      ['content-type', 'another Content-Type', 415, 'text/plain', '{"type":"GET_HEALTH"}'],
      ['no-content-type', 'no Content-Type', 400, undefined, '{"type":"GET_HEALTH"}'],
    ] as const
  ).map(
    ([name, what, status, type, body]): Rule => ({
      id: `2.13/${name}`,
      title: `${what} is refused with ${status}`,
      wires: ['json'],
      run: (c) =>
        c.expectStatus(status, {
          path: OPERATOR_PATH,
          headers: { 'Content-Type': type, Accept: 'application/json' },
          body: Buffer.from(body),
        }),
    }),
  ),
  {
    id: '2.13/method',
    title: 'GET of the operator API is refused with 405',
    wires: ['json'],
    run: (c) => c.expectStatus(405, { method: 'GET', path: OPERATOR_PATH, headers: JSON_HEADERS }),
  },
  {
    id: '2.13/accept',
    title: 'an Accept of neither type is refused with 406',
    wires: ['json'],
    run: (c) =>
      c.expectStatus(406, {
        path: OPERATOR_PATH,
        headers: { ...JSON_HEADERS, Accept: 'text/html' },
        body: Buffer.from('{"type":"GET_HEALTH"}'),
      }),
  },
  {
    id: '2.13/teardown',
    title: 'TEARDOWN ends the framework and its stream',
    wires: ['json'],
    async run(c) {
      const session = await c.subscribe();
      await ask(c, 'TEARDOWN', { framework_id: { value: session.frameworkId } });
      session.isTornDown = true;
      await session.expectEnd('TEARDOWN');
    },
  },
  {
    id: '2.13/subscribe',
    title: 'SUBSCRIBE answers a snapshot with the heartbeat interval, then heartbeats',
    wires: ['json'],
    run: (c) =>
      watching(c, async (watch) => {
        const first = await watch.next('SUBSCRIBED');
        expectThat('SUBSCRIBED first', watch.events[0] === first, watch.events[0]);
        const body = first['subscribed'] as Json;
        expectThat('a snapshot', typeof body['get_state'] === 'object', Object.keys(body));
        const interval = Number(body['heartbeat_interval_seconds']);
        expectThat('a heartbeat interval', interval > 0, interval);
        await watch.next('HEARTBEAT');
      }),
  },
  {
    id: '2.13/framework-events',
    title: 'the stream reports added and removed frameworks',
    wires: ['json'],
    run: (c) =>
      watching(c, async (watch) => {
        await watch.next('SUBSCRIBED');
        const session = await c.subscribe();
        await watch.next('FRAMEWORK_ADDED', `"${session.frameworkId}"`);
        await session.ok('TEARDOWN');
        await watch.next('FRAMEWORK_REMOVED', `"${session.frameworkId}"`);
      }),
  },
  {
    id: '2.13/task-events',
    title: 'the stream reports a task that is added and runs, and GET_TASKS has it',
    wires: ['json'],
    offers: true,
    run: (c) =>
      watching(c, async (watch) => {
        await watch.next('SUBSCRIBED');
        const session = await c.subscribe();
        const { id } = await session.runOne('watched');
        await watch.next('TASK_ADDED', `"${id}"`);
        await askAgain(async () => {
          await session.collect(300);
          const body = (await ask(c, 'GET_TASKS'))['get_tasks'] as Json;
          const task = listOf(body['tasks']).find((listedTask) =>
            JSON.stringify(listedTask).includes(id),
          );
          expectEqual('state', task?.['state'], 'TASK_RUNNING');
        });
        await session.ok('KILL', { task_id: { value: id } });
        const killed = await session.update(id, 'TASK_KILLED', 60_000);
        await watch.next('TASK_UPDATED', `"${id}"`, 'TASK_KILLED');
        await session.acknowledge(killed);
      }),
  },
  {
    id: '2.13/unknown-framework',
    title: 'TEARDOWN of an unknown framework is refused with 400',
    wires: ['json'],
    async run(c) {
      await ask(c, 'TEARDOWN', { framework_id: { value: uniqueId('nobody') } }, 400);
    },
  },
];
