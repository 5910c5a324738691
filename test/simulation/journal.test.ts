import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Journal } from '../../common/ports/journal.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS } from '../../common/schema/mezzoKinds.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';

let folder: string;
let world: ExampleWorld;
/** Whether the journal is unavailable and rejects writes. */
let isUnavailable: boolean;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'journal-'));
  world = plainWorld([4], { stepsOf: () => [{ afterMs: 5_000, exitCode: 3 }] });
  isUnavailable = false;
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Starts an operator that uses the journal shared by all operators. */
async function start(identity: string) {
  const journal = createSqlJournal({ kind: 'file', path: join(folder, 'journal.db') });
  const append: Journal['append'] = (entries) =>
    isUnavailable ? Promise.reject(new Error('away')) : journal.append(entries);
  const buffer = new JournalBuffer({
    journal: { append },
    clock: world.clock,
    log: silentLog,
    scheduler: identity,
    onLost: () => undefined,
  });
  const operator = await world.startLeader({
    config: { identity },
    journal: buffer,
    history: journal,
  });
  const stop = async () => {
    await Promise.all([operator.stop(), world.clock.advance(1_000)]);
    await Promise.all([buffer.stop(1_000), world.clock.advance(1_000)]);
    await journal.close();
  };
  return { journal, buffer, stop };
}

const ENTRY = {
  kind: 'job',
  namespace: 'web',
  subject: 'report',
  job: '',
  role: '',
  status: 'NOTED',
  message: '',
  scheduler: 'operator-1',
  details: {},
} as const;

const resources = { requests: { cpu: '100m', memory: '64Mi' } };
const podTemplate = { spec: { containers: [{ name: 'report', image: 'report:1', resources }] } };
const createReport = (name = 'report') =>
  world.make(ADHOC_JOBS, `web/${name}`, { role: '*', podTemplate });

test("the journal still has a task's result an hour later, after Pod deletion and an operator restart", async () => {
  const first = await start('operator-1');
  createReport();
  await world.clock.advance(3_600_000);
  world.deletePod(world.pods[0]);
  expect(world.pods).toEqual([]);
  await first.stop();

  const second = await start('operator-2');
  const { entries } = await second.journal.read({
    kind: 'task',
    job: 'AdhocJob/web/report',
    limit: 100,
  });
  expect(entries[0]).toMatchObject({
    status: 'FAILED',
    scheduler: 'operator-1',
    details: { agent: 'node-1', exitCode: 3 },
  });
  expect(world.clock.nowMs() - (entries[0]?.timestampMs ?? 0)).toBeGreaterThan(3_500_000);
  expect(entries.map(({ status }) => status)).toContain('RUNNING');
  await second.stop();
});

test('the next leader writes the entries of one that stopped while the journal was unavailable', async () => {
  const first = await start('operator-1');
  isUnavailable = true;
  createReport();
  await world.clock.advance(60_000);
  await first.stop();

  isUnavailable = false;
  const second = await start('operator-2');
  await world.clock.advance(10_000);
  const { entries } = await second.journal.read({ limit: 100 });
  expect(entries.filter(({ kind }) => kind === 'gap')).toEqual([]);
  expect(entries).toContainEqual(
    expect.objectContaining({ kind: 'task', status: 'RUNNING', scheduler: 'operator-1' }),
  );
  await second.stop();
});

test('a gap counts exactly the entries that did not fit in the checkpoint', async () => {
  const first = await start('operator-1');
  isUnavailable = true;
  for (let index = 0; index < 10_013; index += 1)
    first.buffer.record({ ...ENTRY, id: `job/${index}`, timestampMs: world.clock.nowMs() });
  await first.stop();

  isUnavailable = false;
  const second = await start('operator-2');
  await world.clock.advance(4_000);
  const { entries } = await second.journal.read({ limit: 20_000 });
  const stored = entries.filter(({ status }) => status === ENTRY.status).length;
  expect(entries.filter(({ kind }) => kind === 'gap')).toMatchObject([
    { subject: 'operator-1', scheduler: 'operator-2', details: { lost: 10_013 - stored } },
  ]);
  expect(stored).toBeGreaterThan(9_990);
  await second.stop();
});

test('a job and a Pod that were removed while no operator ran each get one last entry', async () => {
  const first = await start('operator-1');
  for (const name of ['removed', 'kept']) createReport(name);
  await waitFor(world.clock, () => world.pods.length === 2, 60_000);
  await world.clock.advance(1_500);
  await first.stop();
  const user = directClient(world.api, 'user');
  for (const ref of [PODS, ADHOC_JOBS])
    for (const { metadata } of [...world.api.all(ref)].filter((object) =>
      object.metadata.name.startsWith('removed'),
    )) {
      await user.patch(ref, metadata, 'merge', { metadata: { finalizers: null } });
      await user.delete(ref, metadata, { gracePeriodSeconds: 0 });
    }

  for (const identity of ['operator-2', 'operator-3']) {
    const next = await start(identity);
    await world.clock.advance(15_000);
    const { entries } = await next.journal.read({ limit: 100 });
    expect(entries.filter(({ message }) => message.includes('no operator recorded'))).toMatchObject(
      [
        { job: 'AdhocJob/web/removed', status: 'LOST' },
        { job: 'AdhocJob/web/removed', status: 'DELETED' },
      ],
    );
    await next.stop();
  }
});
