import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { NAMESPACES, PODS } from '../../common/schema/kubeKinds.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { GATE } from './guests/guestFacts.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

/** A framework keeps its offers of the only node, and its third back-off has just begun. */
async function worldWithKeeper() {
  const world = new QueueWorld({ a: {}, b: {} }).nodes('node', 1);
  const operator = await world.startLeader({ config: { frameworks: { recoveryGraceMs: 0 } } });
  const keeper = new PretendFramework(world.clock, 'a');
  keeper.isSilent = true;
  await keeper.subscribe(operator);
  const count = (type: string) => keeper.events.filter((event) => event.type === type).length;
  const holdsOffer = () => count('OFFERS') > count('RESCIND');
  const pass = (seconds: number) => world.clock.advance(seconds * 1_000);
  await pass(425);
  return { world, operator, holdsOffer, pass, count };
}

test('a framework that keeps its offers has one as long as nobody else wants room', async () => {
  const { holdsOffer, pass } = await worldWithKeeper();
  for (let check = 0; check < 20; check++) {
    expect(holdsOffer()).toBe(true);
    await pass(60);
  }
});

test('it keeps no room from a job, and gets offers again when no job waits', async () => {
  const { world, holdsOffer, pass } = await worldWithKeeper();
  world.batch('job', 'b', 6, taskOf(10));
  await world.untilStarts(2, 200);
  await world.untilStarts(4, 11_000);
  expect(holdsOffer()).toBe(false);
  await pass(25);
  expect([world.starts.length, holdsOffer()]).toEqual([6, true]);
});

test.each([true, false])('it keeps no room from a framework (REQUEST: %s)', async (requests) => {
  const { world, operator, holdsOffer, pass } = await worldWithKeeper();
  const other = new PretendFramework(world.clock, 'b');
  await other.subscribe(operator, { suppressed_roles: ['b'] });
  await pass(10);
  expect(holdsOffer()).toBe(true);
  other.wanted = 1;
  other.call({ type: 'REVIVE' });
  const resources = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 } }];
  if (requests) other.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
  await world.untilStarts(1, 200);
  // It declines the rest, and may want it at any time.
  await pass(60);
  expect(holdsOffer()).toBe(false);
  other.call({ type: 'SUPPRESS' });
  await pass(6);
  expect(holdsOffer()).toBe(true);
});

test('it keeps no room from a guest', async () => {
  const { world } = await worldWithKeeper();
  const spec = {
    schedulingGates: [{ name: GATE }],
    containers: [{ name: 'main', image: 'runs:0', resources: { requests: { cpu: '2' } } }],
  };
  world.api.create(NAMESPACES, { metadata: { name: 'apps' } });
  world.api.create(PODS, {
    metadata: { name: 'guest', namespace: 'apps', labels: { [LABEL.role]: 'b' } },
    spec,
  } as never);
  await world.clock.advance(500);
  expect(world.pods[0]?.spec.schedulingGates ?? []).toEqual([]);
});
