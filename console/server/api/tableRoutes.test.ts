import { beforeEach, expect, test } from '@jest/globals';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { Snapshot, TasksPage } from '../../wire.ts';
import type { ApiContext, UserRequest } from './context.ts';
import { tableHandlers } from './tableRoutes.ts';

let agents: Map<string, FeedRows['agents']>;
let tasks: Map<string, FeedRows['tasks']>;
/** Counts the changes of the feed. */
let revision: number;
let handlers: ReturnType<typeof tableHandlers>;

beforeEach(() => {
  agents = new Map();
  tasks = new Map();
  revision = 0;
  handlers = tableHandlers({
    clock: new FakeClock(),
    feed: { tables: { agents, tasks } },
    live: { positionOf: () => `now-${revision}-all` },
    visibilities: { of: () => Promise.resolve({ key: 'all', missing: {}, sees: () => true }) },
  } as unknown as ApiContext);
});

async function get<T>(path: string): Promise<T> {
  const { pathname, searchParams: query } = new URL(path, 'http://console');
  let text = '';
  const response = {
    writeHead: () => undefined,
    end: (body: Buffer) => {
      text = body.toString('utf8');
    },
  };
  const request = { headers: {} };
  await handlers[pathname]?.({ query, request, response } as unknown as UserRequest);
  return JSON.parse(text) as T;
}

test('a snapshot includes the latest change, even when requested right after the previous snapshot', async () => {
  const rows = async () => (await get<Snapshot>('/snapshot?of=agents')).tables.agents?.rows;
  expect(await rows()).toEqual([]);
  agents.set('node-1', { agent: 'node-1' } as FeedRows['agents']);
  revision += 1;
  expect(await rows()).toHaveLength(1);
});

test('task pages include the latest change and are cached separately per filter', async () => {
  const total = async (q: string) => (await get<TasksPage>(`/tasks?q=${q}`)).total;
  const add = (name: string, state: string): void => {
    tasks.set(name, { task: `shop/${name}`, state, created: 1 } as FeedRows['tasks']);
    revision += 1;
  };
  add('a', 'RUNNING');
  expect([await total(''), await total('state:failed')]).toEqual([1, 0]);
  add('b', 'FAILED');
  expect([await total(''), await total('state:failed')]).toEqual([2, 1]);
});
