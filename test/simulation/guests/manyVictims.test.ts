import { expect, jest, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { Rights } from '../../../operator/src/placement/preemption/rights.ts';
import { heldRoom } from '../training/moveFixtures.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const SMALL = { cpus: 0.1, memGi: 0.01 };
const gangOf = (size: number) => ({ annotations: { 'mezzo.dev/gang-size': `${size}` } });
const slow = (calls: RegExp, delayMs: number) => ({ calls, delayMs, fails: false });

/** A Job fills each node with ten Pods, and a production gang needs all the nodes. */
async function crowded(nodes: number, plan: object = {}) {
  const world = await GuestWorld.start({ nodes: Array.from({ length: nodes }, () => 1) });
  const sweep = await world.launch(BatchJob, 'batch/sweep', 10 * nodes, { ...SMALL, ...plan });
  await world.pass(5);
  const gang = world.run(BatchJob, 'web/gang', nodes, { tier: 'production', ...gangOf(nodes) });
  const [phases, totals] = [new Set<string>(), new Set<number>()];
  world.api.onCommit(({ change }) => {
    const { preemptions = [], preempted = [] } = (change.object as PodSetObject).status ?? {};
    for (const { phase } of preemptions) phases.add(phase);
    for (const { number = 0 } of preempted.slice(-1)) totals.add(number);
  });
  return { world, sweep, gang, phases, totals };
}

function addBudget({ api }: GuestWorld, minAvailable: number): void {
  const metadata = { namespace: 'batch', name: 'all' };
  api.create(DISRUPTION_BUDGETS, {
    metadata,
    spec: { selector: { matchLabels: { app: 'sweep' } }, minAvailable },
  } as KubeObject);
}

test('the victims of one Job share its reads, its writes and the round trips', async () => {
  const { world, gang, totals } = await crowded(2);
  const trips = new Set<number>();
  let reads = 0;
  world.network.webhook = slow(/^evict/, 100);
  world.network.faultOf = (what) => {
    if (what.startsWith('evict')) trips.add(world.clock.nowMs());
    if (what === 'get jobs sweep') reads += 1;
    return undefined;
  };
  await world.until(() => gang.running.length === 2, 60);
  expect([...totals]).toEqual([5, 10, 15, 20]);
  expect(trips.size).toBe(6);
  expect(reads).toBeLessThanOrEqual(4);
});

test.each([
  ['under one leader', false],
  ['over a change of leader', true],
])('a gang waits for evictions that take eight minutes, %s', async (_, isReplaced) => {
  const { world, gang, phases } = await crowded(2);
  addBudget(world, 0);
  world.network.webhook = slow(/^evict/, 12_000);
  await world.pass(300);
  expect(gang.running).toEqual([]);
  if (isReplaced) world.replaceLeader();
  await world.until(() => gang.running.length === 2, 400);
  expect(phases).not.toContain('Abandoned');
});

test('slow dry runs hold up no other preemption', async () => {
  const { world } = await crowded(2);
  world.network.webhook = slow(/^evict pods sweep/, 25_000);
  world.apply({ kind: 'node', name: 'small', cpus: 0.5 });
  await world.deploy('batch/other', 1, { cpus: 0.5, tier: 'preemptible' });
  await world.pass(5);
  const web = world.run(Deployment, 'web/web', 1, { tier: 'production', cpus: 0.5 });
  await world.pass(12);
  expect(web.running).toHaveLength(1);
});

test('a refusal that comes after its pass costs no victim, and causes no pause', async () => {
  const { world, sweep, gang } = await crowded(2);
  world.network.webhook = { ...slow(/^evict pods sweep-7$/, 5_000), fails: true };
  await world.pass(120);
  expect([sweep.running.length, sweep.created]).toEqual([20, 20]);
  world.network.webhook = undefined;
  await world.until(() => gang.running.length === 2, 30);
});

test('a budget that tightens after the plan holds, and only real losses are recorded', async () => {
  const { world, sweep, phases, totals } = await crowded(1);
  world.network.webhook = slow(/^evict/, 1_000);
  await world.until(() => heldRoom(world).length > 0, 30);
  addBudget(world, 8);
  await world.until(() => phases.has('Abandoned'), 30);
  expect([sweep.running.length, ...totals]).toEqual([8, 1, 2]);
});

test('a budget that closes between the dry runs and the evictions spares the other victims', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const deploy = (name: string) => world.deploy(`batch/${name}`, 1, { tier: 'preemptible' });
  const owners = [await deploy('other'), await deploy('sweep')];
  world.network.webhook = slow(/^update podsets deployment-big/, 1_000);
  world.run(Deployment, 'web/big', 1, { tier: 'production', cpus: 2 });
  await world.until(
    () => world.network.writes.filter((what) => what.startsWith('evict')).length === 2,
  );
  addBudget(world, 1);
  await world.pass(10);
  expect(world.podSets('web')[0]?.preemptions?.[0]?.reason).toBe('PreemptionBlocked');
  expect(owners.map(({ created }) => created)).toEqual([1, 1]);
});

test('a large gang stops whole if its preemption ends between a record and its evictions', async () => {
  const { world, sweep } = await crowded(2, gangOf(20));
  await world.killAfter(
    ({ object }) => (object as PodSetObject).status?.preempted?.at(-1)?.number === 15,
  );
  for (const node of ['node-1', 'node-2']) world.cordon(node);
  world.startOperator();
  await world.pass(45);
  expect(sweep.running).toEqual([]);
});

test('a search works out its rights once for all the holds of a gang', async () => {
  const { world, phases } = await crowded(3);
  world.network.webhook = slow(/^evict/, 25_000);
  await world.until(() => phases.has('Intended'), 30);
  const asked = jest.spyOn(Rights.prototype, 'mayDisplace');
  world.run(Deployment, 'web/web', 1, { tier: 'production' });
  await world.pass(6);
  const { contexts } = asked.mock;
  asked.mockRestore();
  expect(contexts.length / new Set(contexts).size).toBe(3);
});
