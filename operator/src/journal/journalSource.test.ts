import { expect, test } from '@jest/globals';
import { kindOfEntry } from '../../../common/access/entryKind.ts';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import { frameworkId } from '../../../common/model/ids.ts';
import { keyOf } from '../../../common/model/keys.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import { POD_SETS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../test/support/ownedPod.ts';
import { ChangeCauses } from '../runtime/changeCauses.ts';
import type { EventInput } from '../runtime/eventSeries.ts';
import { OwnDeletions } from '../runtime/ownDeletions.ts';
import { mezzoCaches } from '../runtime/world.ts';
import { JournalSource } from './journalSource.ts';

const FREE = { metadata: { finalizers: [] } };

function setUp(clock = new FakeClock(), all = new OperatorWorld(clock)) {
  const entries: JournalEntry[] = [];
  const record = (entry: JournalEntry) => entries.push(entry);
  const ownDeletions = new OwnDeletions();
  const causes = new ChangeCauses(mezzoCaches(all.world));
  const here = { clock, log: silentLog, scheduler: 'operator-1' };
  const source = new JournalSource({ ...here, causes, record, ownDeletions });
  return { clock, all, entries, source, ownDeletions };
}

const killed = (note: string): EventInput => ({
  regarding: { ref: SERVICE_JOBS, namespace: 'apps', name: 'shop' },
  type: 'Normal',
  reason: 'TaskKilled',
  action: 'Kill',
  note,
});

test('a repeated event is recorded again only after a quiet period', async () => {
  const { clock, entries, source } = setUp();
  for (let minute = 0; minute < 30; minute += 1) {
    source.event(killed('instance 1'));
    await clock.advance(60_000);
  }
  source.event(killed('instance 2'));
  await clock.advance(7 * 60_000);
  source.event(killed('instance 1'));
  expect(entries.map(({ message }) => message)).toEqual(['instance 1', 'instance 2', 'instance 1']);
});

test('an event is recorded with the role of its object', () => {
  const { clock, entries, source } = setUp();
  const all = new OperatorWorld(clock);
  const stop = source.follow(all.world);
  const template = { image: 'app:1', resources: { cpus: '1' } };
  for (const [ref, spec] of [
    [ROLES, { path: 'eng/web' }],
    [SERVICE_JOBS, { role: 'eng/web', instances: 1, template }],
  ] as const)
    source.event({ ...killed('note'), regarding: { ref, ...keyOf(all.make(ref, 'web', spec)) } });
  stop();
  const events = entries.filter(({ message }) => message === 'note');
  expect(events.map(({ role }) => role)).toEqual(['eng/web', 'eng/web']);
});

test('records changes to a role, but not to its status', () => {
  const { clock, entries, source } = setUp();
  const all = new OperatorWorld(clock);
  const stop = source.follow(all.world);
  const role = all.make(ROLES, 'web', { path: 'web' });
  const spec = { path: 'web', namespaces: ['apps'] };
  const changed = all.api.update(ROLES, { ...role, spec } as KubeObject);
  const status = { observedGeneration: 2 };
  all.api.update(ROLES, { ...changed, status } as KubeObject, { subresource: 'status' });
  all.api.delete(ROLES, { name: 'web' });
  stop();
  expect(entries.map(({ status: what }) => what)).toEqual(['CREATED', 'CHANGED', 'DELETED']);
});

const CAUSE = { annotations: { 'kubernetes.io/change-cause': 'for the sale' } };
/** Changes the role's weight. The change-cause annotation stays on the role across changes. */
function weigh({ api }: OperatorWorld, weight: number): void {
  const { metadata, ...role } = api.get(ROLES, { name: 'web' });
  const changed = { ...role, metadata: { ...metadata, ...CAUSE }, spec: { path: 'web', weight } };
  api.update(ROLES, changed);
}

test('a change cause is recorded with the change it describes, and is not reused for the next change', () => {
  const { all, entries, source } = setUp();
  const stop = source.follow(all.world);
  all.make(ROLES, 'web', { path: 'web' });
  for (const weight of [2, 3]) weigh(all, weight);
  stop();
  const texts = [
    'was created',
    'changed weight from 1 to 2: for the sale',
    'changed weight from 2 to 3',
  ];
  expect(entries.map(({ message }) => message)).toEqual(texts);
});

test.each([
  ['a standby saw that it came then', 1, 'was changed: for the sale'],
  ['it came with the change before', 2, 'was changed'],
])(
  'records the cause of a change made while there was no leader: %s',
  (_when, changes, message) => {
    const { clock, all } = setUp();
    all.make(ROLES, 'web', { path: 'web' });
    const standby = setUp(clock, all);
    for (let weight = 2; weight < 2 + changes; weight += 1) weigh(all, weight);
    const restarted = setUp(clock, all);
    for (const { source } of [standby, restarted]) source.follow(all.world)();
    expect(standby.entries).toMatchObject([{ message }]);
    expect(restarted.entries).toMatchObject([{ message: 'was changed' }]);
  },
);

test('distinguishes deletions by the operator from deletions by other clients', async () => {
  const { clock, entries, source, ownDeletions } = setUp();
  const all = new OperatorWorld(clock);
  for (const name of ['a', 'b']) all.make(ROLES, name, { path: name });
  const stop = source.follow(all.world);
  await ownDeletions.through(all.kube).delete(ROLES, { name: 'a' });
  all.api.delete(ROLES, { name: 'b' });
  stop();
  const gone = entries.filter(({ status }) => status === 'DELETED');
  expect(gone.map(({ subject, details }) => [subject, details['by']])).toEqual([
    ['a', 'mezzo'],
    ['b', undefined],
  ]);
});

test('repeated kills of the same task by a framework are recorded once', () => {
  const { entries, source } = setUp();
  const place = { id: frameworkId('f'), namespace: 'apps', objectName: 'f', objectUid: 'u' };
  const body = { task_id: { value: 't1' } };
  for (let time = 0; time < 3; time += 1)
    source.action(
      { place, profile: { principal: 'alice' } },
      { kind: 'call', call: { kind: 'KILL', frameworkId: 'f', body } },
    );
  expect(entries.map(({ subject }) => subject)).toEqual(['t1']);
});

test('objects that exist at startup are recorded in batches, in their state at startup', async () => {
  const { clock, entries, source } = setUp();
  const all = new OperatorWorld(clock);
  const pods = Array.from({ length: 600 }, (_, instance) => all.pod(taskPod({ instance })));
  const stop = source.follow(all.world);
  const atOnce = entries.length;
  all.report(pods.at(-1)?.metadata.name ?? '', RUNNING);
  await clock.advance(1_000);
  stop();
  expect(atOnce).toBeLessThan(600);
  const last = entries.filter(({ details }) => details['instance'] === 599);
  expect(last.map(({ status }) => status).toSorted()).toEqual(['ASSIGNED', 'RUNNING']);
  expect(entries).toHaveLength(601);
});

test('records tasks at startup, when they change, and when their Pod is removed', () => {
  const { clock, entries, source } = setUp();
  const all = new OperatorWorld(clock);
  const { metadata } = all.pod(taskPod(FREE));
  const stop = source.follow(all.world);
  const { name } = metadata;
  all.report(name, RUNNING);
  all.report(name, RUNNING);
  all.api.delete(PODS, { name, namespace: 'apps' }, { gracePeriodSeconds: 0 });
  stop();
  all.pod(taskPod(FREE));
  expect(entries.map(({ status }) => status)).toEqual(['ASSIGNED', 'RUNNING', 'LOST']);
});

test('records who deleted a Pod, even if the task ended before the kill reason was written', () => {
  const { clock, entries, source } = setUp();
  const all = new OperatorWorld(clock);
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  const { metadata } = all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template });
  const stop = source.follow(all.world);
  for (const [instance, jobUid] of [metadata.uid ?? '', 'former'].entries()) {
    const { name } = all.pod(taskPod({ instance, jobUid, status: RUNNING })).metadata;
    all.api.delete(PODS, { name, namespace: 'apps' });
    all.report(name, ended(143));
  }
  stop();
  const ends = entries.filter(({ status }) => status === 'KILLED');
  expect(ends.map(({ details }) => details['reason'])).toEqual([
    'its Pod was deleted by somebody else',
    'its job was deleted',
  ]);
});

test('records admitted guests under their owner, and an event of many Pods once', () => {
  const { all, entries, source } = setUp();
  all.api.create(NAMESPACES, namespaceIn('*', { admits: true }));
  all.api.create(NAMESPACES, namespaceIn('*', { name: 'counted' }));
  source.follow(all.world);
  all.pod(ownedPod('web-a', { namespace: 'counted' }));
  all.pod(ownedPod('web-a'));
  for (const name of ['web-b', 'web-c']) {
    const regarding = { ref: PODS, ...keyOf(all.pod(ownedPod(name, { gates: [ADMISSION_GATE] }))) };
    source.event({ ...killed('no node fits'), reason: 'Pending', regarding });
  }
  const name = all.world.pods.get({ namespace: 'apps', name: 'web-a' })?.guest?.set ?? '';
  source.event({
    ...killed('preempted'),
    reason: 'TaskPreempted',
    regarding: { ref: POD_SETS, namespace: 'apps', name },
  });
  expect(entries.map(({ kind, status }) => `${kind} ${status}`)).toEqual([
    'task ASSIGNED',
    'task RUNNING',
    'job Pending',
    'preemption TaskPreempted',
  ]);
  for (const entry of entries)
    expect([entry.job, entry.details['instance'], kindOfEntry(entry)]).toEqual([
      'Deployment/apps/web',
      undefined,
      PODS,
    ]);
});
