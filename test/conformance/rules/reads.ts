import { expectEqual, expectThat } from '../mismatch.ts';
import { askAgain, type Context, type Rule } from '../rule.ts';
import { task as taskOf, uniqueId } from '../session.ts';
import type { Json } from '../wire/protobuf.ts';

/** Returns the response of a read endpoint. Anything other than 200 with JSON fails the rule. */
export async function read(c: Context, path: string): Promise<Json> {
  const { status, body } = await c.post({ method: 'GET', path, headers: { Accept: undefined } });
  expectEqual(`${path} status`, status, 200);
  return JSON.parse(body.toString('utf8')) as Json;
}

export const listOf = (value: unknown): readonly Json[] =>
  Array.isArray(value) ? (value as Json[]) : [];

const idOf = (item: Json): unknown => item['id'];

/** Returns the object with this id from a list, and fails if it is not there. */
function findById(path: string, list: unknown, id: string): Json {
  const found = listOf(list).find((item) => idOf(item) === id);
  expectThat(`${id} in ${path}`, found !== undefined, listOf(list).map(idOf));
  return found;
}

const PLAIN_READS = [
  '/weights',
  '/quota',
  '/agents',
  '/metrics/snapshot',
  '/maintenance/schedule',
  '/maintenance/status',
] as const;

/** §1.1: the answers of endpoints that old clients read. */
export const READ_RULES: readonly Rule[] = [
  ...PLAIN_READS.map(
    (path): Rule => ({
      id: `1.1${path}`,
      title: `GET ${path} answers JSON, also under /master and with a slash at the end`,
      wires: ['json'],
      async run(c) {
        for (const fullPath of [path, `/master${path}`, `/master${path}/`]) {
          const value: unknown = await read(c, fullPath);
          expectThat('an object or a list', typeof value === 'object' && value !== null, value);
        }
      },
    }),
  ),
  {
    id: '1.1/health',
    title: 'GET /health answers 200, also under /master',
    wires: ['json'],
    async run(c) {
      for (const path of ['/health', '/master/health'])
        await c.expectStatus(200, { method: 'GET', path, headers: { 'Content-Type': undefined } });
    },
  },
  {
    id: '1.1/unknown-path',
    title: 'an unknown path returns 404 for every method',
    wires: ['json'],
    async run(c) {
      await c.expectStatus(404, { method: 'GET', path: '/no/such/path' });
      await c.expectStatus(404, { path: '/api/v1/no-such-api', body: Buffer.from('{}') });
    },
  },
  {
    id: '1.1/metrics-of-the-leader',
    title:
      '/metrics/snapshot reports that this is the leader and how many frameworks are connected',
    wires: ['json'],
    async run(c) {
      await c.subscribe();
      const metrics = await read(c, '/metrics/snapshot');
      expectEqual('master/elected', metrics['master/elected'], 1);
      expectThat('an uptime', Number(metrics['master/uptime_secs']) > 0, metrics);
      const connected = Number(metrics['master/frameworks_connected']);
      expectThat('a connected framework', connected >= 1, connected);
    },
  },
  {
    id: '1.1/framework-is-told',
    title: 'a connected framework is in /state and /frameworks with its name, roles and times',
    wires: ['json'],
    async run(c) {
      const name = uniqueId('seen');
      const { frameworkId } = await c.subscribe(c.info({ name, failover_timeout: 7 }));
      for (const path of ['/state', '/frameworks', '/master/state'])
        await askAgain(async () => {
          const listedFramework = findById(path, (await read(c, path))['frameworks'], frameworkId);
          expectEqual(`${path} name`, listedFramework['name'], name);
          expectEqual(`${path} active`, listedFramework['active'], true);
          expectEqual(`${path} failover_timeout`, listedFramework['failover_timeout'], 7);
          expectThat(
            'registered_time',
            Number(listedFramework['registered_time']) > 1.6e9,
            listedFramework,
          );
        });
    },
  },
  {
    id: '1.1/framework-is-completed',
    title: 'a framework that was torn down is among the completed ones of /state',
    wires: ['json'],
    completes: true,
    async run(c) {
      const session = await c.subscribe();
      const id = session.frameworkId;
      await session.ok('TEARDOWN');
      await askAgain(async () => {
        await session.collect(500);
        const state = await read(c, '/state');
        findById('/state completed_frameworks', state['completed_frameworks'], id);
        const live = listOf(state['frameworks']).map(idOf);
        expectThat('it to be nowhere else', !live.includes(id), live);
      });
    },
  },
  {
    id: '1.1/task-is-told',
    title: 'a running task is in /state, /tasks and its agent in /slaves, with what it was given',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await c.subscribe();
      const { id, offer } = await session.runOne('seen');
      await askAgain(async () => {
        await session.collect(300);
        const state = await read(c, '/state');
        const framework = findById('/state', state['frameworks'], session.frameworkId);
        const inState = findById('/state tasks', framework['tasks'], id);
        const inTasks = findById('/tasks', (await read(c, '/tasks?limit=10000'))['tasks'], id);
        for (const task of [inState, inTasks]) {
          expectEqual('state', task['state'], 'TASK_RUNNING');
          expectEqual('framework_id', task['framework_id'], session.frameworkId);
          expectEqual('slave_id', task['slave_id'], offer.agent_id.value);
          expectEqual('cpus', (task['resources'] as Json)['cpus'], 0.1);
          expectEqual('mem', (task['resources'] as Json)['mem'], 32);
        }
        const agents = (await read(c, '/slaves'))['slaves'];
        const agent = findById('/slaves', agents, offer.agent_id.value);
        expectEqual('hostname', agent['hostname'], offer.hostname);
        const used = (agent['used_resources'] ?? {}) as Json;
        expectThat('cpus in use', Number(used['cpus']) >= 0.1, used);
      });
    },
  },
  {
    id: '1.1/task-counts',
    title: '/state-summary counts the running tasks of a framework',
    wires: ['json'],
    offers: true,
    async run(c) {
      const session = await c.subscribe();
      await session.runOne('counted');
      await askAgain(async () => {
        await session.collect(300);
        const summary = await read(c, '/state-summary');
        const listedFramework = findById(
          '/state-summary',
          summary['frameworks'],
          session.frameworkId,
        );
        expectEqual('TASK_RUNNING', listedFramework['TASK_RUNNING'], 1);
      });
    },
  },
  {
    id: '1.1/ended-tasks-are-counted',
    title:
      '/metrics/snapshot counts tasks that have finished, even when no update remains to be delivered',
    wires: ['json'],
    offers: true,
    needs: 'execution',
    async run(c) {
      const finished = async (): Promise<number> =>
        Number((await read(c, '/metrics/snapshot'))['master/tasks_finished']);
      const before = await finished();
      const session = await c.subscribe();
      const offer = await session.offer();
      const id = uniqueId('counted');
      const command = { shell: true, value: 'exit 0' };
      await session.launch(offer, taskOf(id, offer, { command }));
      await session.follow(id, 'TASK_FINISHED');
      await session.collect(1_000);
      const after = await finished();
      expectThat(`master/tasks_finished above ${before}`, after > before, after);
    },
  },
  {
    id: '1.1/teardown',
    title: 'POST /teardown with a frameworkId ends the framework and its stream',
    wires: ['json'],
    async run(c) {
      const session = await c.subscribe();
      await c.expectStatus(200, {
        path: '/master/teardown',
        headers: { 'Content-Type': 'application/x-www-form-urlencoded' },
        body: Buffer.from(`frameworkId=${encodeURIComponent(session.frameworkId)}`),
      });
      session.isTornDown = true;
      await session.expectEnd('TEARDOWN');
    },
  },
];
