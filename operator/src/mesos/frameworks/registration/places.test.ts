import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { frameworkId } from '../../../../../common/model/ids.ts';
import { FRAMEWORKS } from '../../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  FrameworkHarness,
  launchOf,
  type Subscription,
  taskInfo,
} from '../../../../../test/support/frameworkHarness.ts';

const BOB = { name: 'bob', groups: [] };
const SETTINGS = {
  tier: 'preemptible',
  failoverTimeoutSeconds: 600,
  podTemplate: { serviceAccountName: 'trainer' },
};

let clock: FakeClock;
let world: FrameworkHarness;
beforeEach(() => {
  clock = new FakeClock();
  world = new FrameworkHarness(clock);
});
afterEach(() => world.stop());

async function apply(name: string, spec: object): Promise<void> {
  await world.kube.create(FRAMEWORKS, { metadata: { name, namespace: 'tenants' }, spec } as never);
  await clock.settle();
}

/** Launches a task, and returns the settings of its Pod. */
async function launch(who: Subscription, task: string): Promise<string> {
  const offer = world.scheduling.offer(frameworkId(who.id), {
    resources: { cpus: 1000, mem: 2 ** 30 },
  });
  world.call(who, 'ACCEPT', launchOf([offer.id], [taskInfo(task)]));
  await clock.settle();
  const { metadata, spec } = world.podOf(task);
  return `${metadata.labels?.['mezzo.dev/tier']} as ${spec.serviceAccountName}`;
}

async function firstLife(): Promise<Subscription> {
  await apply('example', SETTINGS);
  const first = await world.subscribe();
  await launch(first, 'old');
  return first;
}

test.each<[string, (first: Subscription) => void]>([
  ['after its stream has closed', (first) => first.close()],
  ['while its old stream is open', () => {}],
  ['under a new leader', () => world.restart(2)],
])('a program that restarts without its id keeps its tasks and settings %s', async (_, end) => {
  const first = await firstLife();
  end(first);
  await clock.advance(1_000);
  const second = await world.subscribe();
  first.close();
  expect(second.id).toBe(first.id);
  expect(second.sink.updates('old')).toMatchObject([{ state: 'TASK_STARTING' }]);
  expect(await launch(second, 'new')).toBe('preemptible as trainer');
});

test.each<[string, (first: Subscription) => void]>([
  ['TEARDOWN', (first) => void world.call(first, 'TEARDOWN')],
  ['the failover timeout', (first) => first.close()],
])('after %s the settings apply to a new id, and the old id is refused', async (_, end) => {
  const first = await firstLife();
  end(first);
  await clock.advance(601_000);
  const second = await world.subscribe();
  expect(second.id).not.toBe(first.id);
  expect(await launch(second, 'new')).toBe('preemptible as trainer');
  await clock.advance(10_000);
  // The end of an old task must not bring the old id back into the object.
  world.remove('old');
  await clock.advance(10_000);
  expect(world.frameworkObjects()).toMatchObject([
    { spec: { ...SETTINGS, frameworkId: second.id }, status: { completed: false } },
  ]);
  world.restart(2);
  expect(await world.trySubscribe({ id: { value: first.id } })).toMatchObject({
    message: 'Framework has been removed',
  });
});

test('a subscription must be repeated while the end of the applied Framework is being stored', async () => {
  const first = await firstLife();
  world.call(first, 'TEARDOWN');
  expect(await world.trySubscribe()).toMatchObject({ kind: 'unavailable' });
});

test("nobody resumes another principal's Framework, not even through a copy of it", async () => {
  await apply('copy', { principal: BOB.name });
  const first = await firstLife();
  first.close();
  expect((await world.subscribe({}, BOB)).id).not.toBe(first.id);
  const copy = { name: 'copy', namespace: 'tenants' };
  await world.kube.patch(FRAMEWORKS, copy, 'merge', { spec: { frameworkId: first.id } });
  await clock.settle();
  world.restart(2);
  expect((await world.subscribe({ name: 'copy' }, BOB)).id).not.toBe(first.id);
  expect((await world.subscribe()).id).toBe(first.id);
});

test('programs of one name run side by side, without an applied Framework or with one each', async () => {
  for (const name of ['a', 'b']) await apply(name, { frameworkName: 'twin' });
  const ids = new Set<string>();
  for (const name of ['example', 'example', 'twin', 'twin'])
    ids.add((await world.subscribe({ name })).id);
  expect(ids.size).toBe(4);
});
