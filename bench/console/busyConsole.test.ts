import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Overview, Snapshot, TasksPage } from '../../console/wire.ts';
import { BusyConsole, loginOf } from './busyConsole.ts';

// Checks the benchmark's setup: the console must serve pages whose rows change.

const SIZE = { agents: 4, tasks: 8, changes: 50 };
const headers = loginOf('viewer');

let folder: string;
let busy: BusyConsole;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-busy-console-'));
  busy = await BusyConsole.start(SIZE, folder);
});
afterAll(async () => {
  await busy?.stop();
  await rm(folder, { recursive: true, force: true });
});

async function get<T>(path: string): Promise<T> {
  const response = await fetch(`${busy.url}api/${path}`, { headers });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

test('any logged-in user sees the whole cluster', async () => {
  const { capacity, counts, isWhole } = await get<Overview>('overview');
  expect({ isWhole, agents: counts.agents }).toEqual({ isWhole: true, agents: SIZE.agents });
  expect(capacity[0]).toMatchObject({ resource: 'cpus', total: SIZE.tasks * 1_000 });
  const { tables } = await get<Snapshot>('snapshot?of=jobs,roles');
  expect(tables.jobs?.rows).toHaveLength(1);
});

test('the task list changes continuously', async () => {
  const { position, total } = await get<TasksPage>('tasks');
  expect(total).toBeGreaterThan(0);
  const closing = new AbortController();
  const live = `${busy.url}api/live?of=tasks&since=${encodeURIComponent(position)}`;
  const { body } = await fetch(live, { headers, signal: closing.signal });
  let text = '';
  for await (const bytes of body ?? []) {
    text += Buffer.from(bytes).toString('utf8');
    if (/event: (?:change|reset)\n/.test(text)) break;
  }
  closing.abort();
  expect(text).toContain('event: change');
});
