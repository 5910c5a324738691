import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { frameworkId, rolePath } from '../../../../../common/model/ids.ts';
import {
  EXECUTOR,
  ExecutorHarness,
  inExecutor,
} from '../../../../../test/support/executorHarness.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';

const MB = 2 ** 20;
const PLAIN = { resources: { cpus: 4000, mem: 1024 * MB } };
const WITH_VOLUME = {
  resources: { ...PLAIN.resources, disk: 16 * MB },
  reserved: { disk: 16 * MB },
  reservedBy: [{ role: rolePath('eng'), resources: { disk: 16 * MB }, reservationId: 'data' }],
};
const VOLUME = {
  name: 'disk',
  type: 'SCALAR',
  scalar: { value: 16 },
  role: 'eng',
  disk: { persistence: { id: 'data' }, volume: { container_path: 'data', mode: 'RW' } },
};

let all: ExecutorHarness;

/** A framework runs an executor in `*`, and then its namespace is given the role `eng`. */
beforeEach(async () => {
  const clock = new FakeClock();
  all = await ExecutorHarness.start(clock);
  await all.launchOn(PLAIN, inExecutor('first'));
  all.world.addRole('eng', [all.pod().metadata.namespace ?? '']);
  const volume = { id: 'data', containerPath: 'data', from: [{ reservation: 'r', disk: '16Mi' }] };
  const spec = { role: 'eng', agent: 'node-1', resources: { disk: '16Mi' }, volume };
  all.world.scheduling.reservationObjects.set('data', { metadata: { name: 'data' }, spec });
  await clock.settle();
});
afterEach(() => all.world.stop());

test("an executor in `*` does not grow by an offer of the namespace's role", async () => {
  await all.launchOn(PLAIN, inExecutor('second'));
  expect(all.who.sink.updates('second')[0]?.message).toContain("new tasks run in role 'eng'");
});

test("a volume of the namespace's role is neither shown nor mounted", async () => {
  const executor = { ...EXECUTOR, executor_id: { value: 'another' } };
  await all.launchOn(
    WITH_VOLUME,
    inExecutor('reader', { executor, resources: [...EXECUTOR.resources, VOLUME] }),
  );
  expect(all.who.sink.updates('reader')[0]?.message).toContain('is not among the accepted offers');
  const offers = all.who.sink.events.filter(({ type }) => type === 'OFFERS');
  expect(JSON.stringify(offers)).not.toContain('disk');
});

test("a volume of the namespace's role cannot be destroyed", () => {
  const { id } = all.world.scheduling.offer(frameworkId(all.who.id), WITH_VOLUME);
  const operations = [{ type: 'DESTROY', id: { value: 'op' }, destroy: { volumes: [VOLUME] } }];
  all.world.call(all.who, 'ACCEPT', { offer_ids: [{ value: id }], operations });
  expect(JSON.stringify(all.who.sink.events)).toContain('can only launch tasks');
});

test('a framework that also names the role gets no offers in `*`', async () => {
  const capabilities = [{ type: 'MULTI_ROLE' }];
  const { id } = await all.world.subscribe({ name: 'both', roles: ['*', 'eng'], capabilities });
  expect(all.world.scheduling.closedRoles.get(frameworkId(id))).toEqual(['*']);
});
