import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Journal } from '../../common/ports/journal.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, type AdhocJobObject, API_VERSION } from '../../common/schema/mezzoKinds.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

let folder: string;
let clock: FakeClock;
let api: FakeApiServer;
/** Whether the journal is unavailable and rejects writes. */
let isUnavailable: boolean;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'journal-'));
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  isUnavailable = false;
  void new GarbageCollector(api, clock, () => 1_000);
  pretendKubelet({ api, startMs: 500, stepsOf: () => [{ afterMs: 5_000, exitCode: 3 }] });
  api.create(NODES, nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Starts an operator that uses the journal shared by all operators. */
async function start(identity: string) {
  const journal = createSqlJournal({ kind: 'file', path: join(folder, 'journal.db') });
  const append: Journal['append'] = (entries) =>
    isUnavailable ? Promise.reject(new Error('away')) : journal.append(entries);
  const buffer = new JournalBuffer({
    journal: { append },
    clock,
    log: silentLog,
    scheduler: identity,
    onLost: () => undefined,
  });
  const operator = await startOperatorIn(api, clock, {
    config: { identity },
    journal: buffer,
    history: journal,
  });
  const stop = async () => {
    await Promise.all([operator.stop(), clock.advance(1_000)]);
    await buffer.stop();
    await journal.close();
  };
  return { journal, stop };
}

const createReport = (name = 'report') =>
  api.create(ADHOC_JOBS, {
    apiVersion: API_VERSION,
    kind: 'AdhocJob',
    metadata: { namespace: 'web', name },
    spec: {
      role: '*',
      podTemplate: {
        spec: {
          containers: [
            {
              name: 'report',
              image: 'report:1',
              resources: { requests: { cpu: '100m', memory: '64Mi' } },
            },
          ],
        },
      },
    },
  } as unknown as AdhocJobObject);

test("the journal still has a task's result an hour later, after Pod deletion and an operator restart", async () => {
  const first = await start('operator-1');
  createReport();
  await clock.advance(3_600_000);
  expect([...api.all(PODS)]).toEqual([]);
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
  expect(clock.nowMs() - (entries[0]?.timestampMs ?? 0)).toBeGreaterThan(3_500_000);
  expect(entries.map(({ status }) => status)).toContain('RUNNING');
  await second.stop();
});

test('the journal records a gap when an operator stops while the journal is unavailable', async () => {
  const first = await start('operator-1');
  isUnavailable = true;
  createReport();
  await clock.advance(60_000);
  await first.stop();

  isUnavailable = false;
  const second = await start('operator-2');
  await clock.advance(10_000);
  const { entries } = await second.journal.read({ kind: 'gap', limit: 10 });
  expect(entries).toMatchObject([{ subject: 'operator-1', scheduler: 'operator-2' }]);
  expect(entries[0]?.details['lost']).toBeGreaterThan(3);
  await second.stop();
});

test('a job and a Pod that were removed while no operator ran each get one last entry', async () => {
  const first = await start('operator-1');
  for (const name of ['removed', 'kept']) createReport(name);
  await waitFor(clock, () => [...api.all(PODS)].length === 2, 60_000);
  await clock.advance(1_500);
  await first.stop();
  const user = directClient(api, 'user');
  for (const ref of [PODS, ADHOC_JOBS])
    for (const { metadata } of [...api.all(ref)].filter((object) =>
      object.metadata.name.startsWith('removed'),
    )) {
      await user.patch(ref, metadata, 'merge', { metadata: { finalizers: null } });
      await user.delete(ref, metadata, { gracePeriodSeconds: 0 });
    }

  for (const identity of ['operator-2', 'operator-3']) {
    const next = await start(identity);
    await clock.advance(15_000);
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
