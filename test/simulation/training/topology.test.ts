import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob, Deployment } from '../guests/controllers.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { installOwnerCrds, LeaderWorkerSet } from './gangOwners.ts';

/** `racks` has the number of nodes of 1 CPU in each rack. `a1` is rack 1 of block a. */
async function start(racks: Record<string, number>, topologyLevels = ['block', 'rack']) {
  const world = await GuestWorld.start({
    nodes: [],
    config: { topologyLevels, gangsOf: ['LeaderWorkerSet'] },
  });
  for (const [name, nodes] of Object.entries(racks))
    for (let at = 0; at < nodes; at++) {
      const labels = { block: name.charAt(0), rack: name.charAt(1) };
      world.apply({ kind: 'node', name: `n${at}-${name}`, cpus: 1, gpus: 1, labels });
    }
  await world.pass(2);
  return world;
}

const racksOf = (pods: readonly Pod[]): string =>
  [...new Set(pods.map(({ spec }) => spec.nodeName?.slice(-2) ?? ''))].sort().join(' ');

test.each([
  ['the fullest rack that holds it', { a1: 2, a2: 4, b1: 3 }, 3, 'b1'],
  ['the fewest racks of one block', { a1: 3, a2: 2, a3: 1, b1: 3 }, 4, 'a1 a3'],
  ['the fewest blocks', { a1: 1, b1: 2, b2: 2, c1: 2 }, 6, 'b1 b2 c1'],
])('a gang takes %s', async (_where, racks, minCount, expected) => {
  const world = await start(racks);
  await world.serve('ring', 'web', minCount, { spec: { gang: { minCount } } });
  expect(racksOf(world.runningTasks('ring'))).toBe(expected);
});

test('tasks with GPUs that start together fill one rack, and later ones its block', async () => {
  const world = await start({ a1: 2, a2: 2, b1: 2, b2: 2 });
  const first = await world.launch(BatchJob, 'batch/first', 2, { gpus: 1 });
  expect(racksOf(first.running)).toBe('a1');
  first.remove();
  await world.launch(BatchJob, 'batch/fixed', 1, {
    gpus: 1,
    nodeSelector: { block: 'b', rack: '2' },
  });
  await world.pass(5);
  for (const rack of ['b2', 'b1'])
    expect(racksOf((await world.launch(BatchJob, `batch/${rack}`, 1, { gpus: 1 })).running)).toBe(
      rack,
    );
});

test('a gang evicts nothing to get one rack', async () => {
  const world = await start({ a1: 2, a2: 1 });
  const filler = await world.deploy('batch/filler', 1, {
    tier: 'preemptible',
    nodeSelector: { rack: '1' },
  });
  await world.deploy('web/ring', 2, {
    tier: 'production',
    annotations: { 'mezzo.dev/gang-size': '2' },
  });
  expect(filler.created).toBe(1);
});

test('workers that appear later join their leader in the domain that the gang prefers', async () => {
  const world = await start({ a1: 3, a2: 4 }, []);
  installOwnerCrds(world.api);
  const annotations = { 'kueue.x-k8s.io/podset-preferred-topology': 'rack' };
  const set = world.run(LeaderWorkerSet, 'web/llm', 1, { annotations });
  await world.until(() => set.running.length === 4);
  expect(racksOf(set.running)).toBe('a2');
});

const within = (key: string) => ({
  annotations: { 'mezzo.dev/gang-size': '2', 'mezzo.dev/topology-key': key },
});

test('guests stay within their topology key, whatever kube-scheduler prefers', async () => {
  const world = await start({ a1: 1, b1: 3, c1: 1 }, []);
  world.scheduler.ignoresNomination = () => true;
  const ring = await world.deploy('web/ring', 2, within('block'));
  ring.scale(4);
  await world.pass(10);
  expect([ring.running.length, racksOf(ring.running)]).toEqual([3, 'b1']);
});

test.each([
  ['row', /TopologyKeyNotFound: mezzo.dev\/topology-key: no node has/],
  ['a b', /InvalidSetting: mezzo.dev\/topology-key is `a b`/],
])('guests report the topology key %s', async (key, why) => {
  const world = await start({ a1: 2 });
  const ring = world.run(Deployment, 'web/ring', 2, within(key));
  await world.untilEvent(() => ring.gated[0], why, 10);
});
