import { expect, test } from '@jest/globals';
import { CHANGED_BY } from '../../../../common/model/labels.ts';
import { type KubeObject, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS } from '../../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { ChangeCauses } from '../../runtime/changeCauses.ts';
import { RevisionBook } from './revisionBook.ts';

const jobOf = (image: string, status: ServiceJobObject['status'] = {}): ServiceJobObject => ({
  metadata: { name: 'shop', namespace: 'apps', uid: 'uid-shop' },
  spec: { role: 'web', template: { image, resources: { cpus: '1' } } },
  status,
});

test('records two templates with colliding hashes as two revisions, also after an operator restart', async () => {
  const { kube } = new OperatorWorld(new FakeClock());
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (message: string) => warnings.push(message) };
  const open = () => new RevisionBook(kube, log, new ChangeCauses([]), () => 'same');
  const book = open();
  expect(await book.of('apps/shop', jobOf('a'))).toMatchObject({ hash: 'same' });
  const good = { revision: 1, hash: 'same', image: 'a', good: true };
  expect(await book.of('apps/shop', jobOf('a', { revisions: [good] }))).toEqual({ hash: 'same' });

  const second = await book.of('apps/shop', jobOf('b', { revisions: [good] }));
  expect(second.hash).toBe('same-1');
  expect(second.revisions).toMatchObject([{ revision: 2, hash: 'same-1' }, { revision: 1 }]);
  expect(warnings).toHaveLength(1);

  const revisions = [{ revision: 2, hash: 'same-1', image: 'b' }, good];
  expect(await open().of('apps/shop', jobOf('b', { revisions }))).toMatchObject({ hash: 'same-1' });
  expect(await open().of('apps/shop', jobOf('a', { revisions }))).toMatchObject({ hash: 'same' });
  expect(warnings).toHaveLength(1);
});

test('does not carry the change cause of one revision over to the next', async () => {
  const all = new OperatorWorld(new FakeClock());
  const book = new RevisionBook(all.kube, silentLog, new ChangeCauses([all.world.serviceJobs]));
  const annotations = { 'kubernetes.io/change-cause': 'fix for #4411' };
  const metadata = { name: 'shop', namespace: 'apps', annotations };
  const first = all.api.create(SERVICE_JOBS, { ...jobOf('a'), metadata });
  await book.of('apps/shop', first as ServiceJobObject);
  const second = all.api.update(SERVICE_JOBS, { ...first, spec: jobOf('b').spec } as KubeObject);
  const { revisions = [] } = await book.of('apps/shop', second as ServiceJobObject);
  expect(revisions.map(({ cause }) => cause)).toEqual([undefined, 'fix for #4411']);
});

test('names the author of a revision, but not the writer of an earlier change', async () => {
  const { kube } = new OperatorWorld(new FakeClock());
  const book = new RevisionBook(kube, silentLog, new ChangeCauses([]));
  const writer = { manager: 'ann', time: '2026-01-01T00:00:00Z' };
  const see = (job: ServiceJobObject) =>
    book.of('apps/shop', { ...job, metadata: { ...job.metadata, [WRITTEN_BY]: writer } });
  const { hash } = await see(jobOf('a'));
  const status = { revisions: [{ revision: 1, hash, image: 'a', good: true }] };
  await see(jobOf('a', status));
  await see(jobOf('b', status));
  const { items } = await kube.list(CONTROLLER_REVISIONS, {});
  expect(items).toHaveLength(2);
  expect(items.flatMap(({ metadata }) => metadata.annotations?.[CHANGED_BY] ?? [])).toEqual([
    'ann',
  ]);
});
