import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { isActive, isGated } from './guestFacts.ts';
import { type GuestPlan, guestTemplate, withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import type { PodOwner } from './podOwner.ts';

const MIN_RUN_SECONDS = 40;
const BROKEN: GuestPlan = { annotations: { [FAILS_TO_START]: 'true' } };

interface Plan extends Partial<Sharing> {
  readonly nodes: readonly number[];
  /** The CPUs of each service's only Pod. */
  readonly sizes: readonly number[];
  /** How long a Pod of the backlog runs. By default it never ends. */
  readonly runSeconds?: number;
  readonly before?: (world: GuestWorld) => Promise<unknown>;
}

/** The services keep `shop` above its share, and `data` fills the rest from an endless backlog. */
async function start({ nodes, sizes, runSeconds, before, ...policy }: Plan) {
  const sharing = { ...DEFAULT_SHARING, minRunMs: 1000 * MIN_RUN_SECONDS };
  const world = await GuestWorld.start({
    nodes,
    roles: { shop: {}, data: { weight: 10 } },
    config: { sharing: { ...sharing, reclaim: 'FairShare', ...policy } },
  });
  const services = sizes.map((cpus, at) => {
    const service = world.run(Deployment, `shop/web${at}`, 1, { cpus });
    service.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    return service;
  });
  await world.until(() => services.every(({ running }) => running.length === 1), 20);
  await before?.(world);
  const cpus = nodes.reduce((sum, each) => sum + each);
  const backlog = world.run(BatchJob, 'data/etl', cpus, runSeconds ? { runSeconds } : {});
  backlog.completions = 1_000_000;
  await world.pass(MIN_RUN_SECONDS + 5);
  const seen = { mostExtraPods: 0 };
  world.api.onCommit(() => {
    seen.mostExtraPods = Math.max(seen.mostExtraPods, services.filter(extraPodOf).length);
  });
  const lostPods = () => world.podSets('data').flatMap(({ preempted = [] }) => preempted);
  return { world, services, first: services[0] as Deployment, backlog, seen, lostPods };
}

const extraPodOf = ({ pods }: Deployment) =>
  pods.filter((pod) => isActive(pod) && !isGated(pod))[1];

const summariesIn = (world: GuestWorld, namespace: string): string =>
  world
    .podSets(namespace)
    .map(({ pending }) => pending?.summary)
    .join('\n');

function drain(world: GuestWorld, node: string, owners: readonly PodOwner[]): void {
  world.cordon(node);
  for (const owner of owners)
    for (const pod of owner.pods)
      if (pod.spec.nodeName === node && isActive(pod)) owner.evictPod(pod);
}

describe.each(['Never', 'FairShare'] as const)('beside a backlog, under %s,', (reclaim) => {
  test('every node is replaced in turn, and each service returns', async () => {
    const plan = { nodes: [4, 4, 4], sizes: [2, 1, 1, 1], runSeconds: 20, reclaim };
    const { world, services, backlog, lostPods } = await start(plan);
    for (const number of [1, 2, 3]) {
      drain(world, `node-${number}`, [...services, backlog]);
      await world.pass(5);
      await world.until(() => services.every(({ running }) => running.length === 1), 90);
      world.apply({ kind: 'node', name: `new-${number}`, cpus: 4 });
      await world.pass(10);
    }
    expect(lostPods()).toEqual([]);
  });

  test('twenty rollouts end, although the first is broken', async () => {
    const plan = { nodes: [12, 12], sizes: Array(20).fill(1), runSeconds: 6, reclaim };
    const { world, services, first, seen, lostPods } = await start(plan);
    first.rollOut(guestTemplate(first.name, BROKEN));
    await world.until(() => extraPodOf(first) !== undefined, 15);
    const healthy = services.slice(1);
    for (const service of healthy) service.rollOut();
    await world.until(() => healthy.every(({ renewed }) => renewed.length === 1), 600);
    expect([first.running.length, lostPods()]).toEqual([1, []]);
    // The second one is that of the broken template, until a fair share takes it back.
    expect(seen.mostExtraPods).toBeLessThanOrEqual(2);
  });
});

test('each drained member of a store returns', async () => {
  const { containers } = withRequests({ cpu: '1' });
  const podSpec = { containers: containers.map((main) => ({ ...main, image: 'etcd:3' })) };
  let store = undefined as unknown as StatefulSet;
  const { world } = await start({
    nodes: [2, 2, 2],
    sizes: [],
    runSeconds: 20,
    before: async (each) => (store = await each.launch(StatefulSet, 'shop/db', 3, { podSpec })),
  });
  const [, member] = store.running;
  world.cordon(member?.spec.nodeName ?? '');
  store.evictPod(member as never);
  await world.pass(5);
  await world.until(() => store.running.length === 3, 30);
});

test('a service returns beside a backlog after a higher tier has evicted its only Pod', async () => {
  const { world, services } = await start({ nodes: [3], sizes: [1, 1, 1], runSeconds: 10 });
  world.run(BatchJob, 'data/urgent', 1, { tier: 'production', runSeconds: 10 });
  await world.until(() => services.some(({ running }) => running.length === 0), 10);
  await world.until(() => services.every(({ running }) => running.length === 1), 40);
});

test('a store that a higher tier has preempted once gets back only the member that it lost', async () => {
  const { containers } = withRequests({ cpu: '1' });
  const podSpec = { containers: containers.map((main) => ({ ...main, image: 'etcd:3' })) };
  let store = undefined as unknown as StatefulSet;
  const { world } = await start({
    nodes: [4],
    sizes: [],
    runSeconds: 10,
    before: async (each) => (store = await each.launch(StatefulSet, 'shop/db', 2, { podSpec })),
  });
  world.run(BatchJob, 'data/urgent', 1, { cpus: 3, tier: 'production', runSeconds: 10 });
  await world.until(() => store.running.length === 1, 10);
  store.scale(3);
  await world.pass(60);
  expect(store.running).toHaveLength(2);
});

test('a larger new Pod reads why it waits beside a backlog, and what would help', async () => {
  const { world, first } = await start({ nodes: [4], sizes: [1], runSeconds: 10 });
  first.rollOut(guestTemplate('web0', { cpus: 1.5 }));
  await world.pass(30);
  expect(summariesIn(world, 'shop')).toMatch(
    /the new Pod is larger than an old one, .* a guarantee for its running Pods plus this one.*maxUnavailable/,
  );
});

test('a Pod that is about to evict a lower priority is not told that this makes no room', async () => {
  const { world } = await start({
    nodes: [22],
    sizes: [],
    before: (each) => each.launch(BatchJob, 'shop/fill', 2),
  });
  const said = new Set<string>();
  world.api.onCommit(({ change }) => said.add(JSON.stringify(change.object)));
  world.network.webhook = { calls: /^evict/, delayMs: 1_900, fails: false };
  const urgent = world.run(BatchJob, 'shop/urgent', 1, { priority: 5 });
  await world.until(() => urgent.running.length === 1, 20);
  expect([...said].join()).not.toContain('frees too little capacity');
});

describe('if no Pod ever ends', () => {
  test.each(['rollout', 'drain'])('a %s evicts nothing, and reads the remedy', async (cause) => {
    const { world, first, backlog, lostPods } = await start({ nodes: [1, 2], sizes: [1] });
    if (cause === 'rollout') first.rollOut();
    else drain(world, first.running[0]?.spec.nodeName ?? '', [first]);
    await world.pass(120);
    expect([lostPods(), backlog.running.length, first.gated.length]).toEqual([[], 2, 1]);
    expect(summariesIn(world, 'shop')).toContain(
      'it gets the next capacity that comes free; to start sooner, give role shop a guarantee',
    );
  });

  test('a rollout within its guarantee is not told to get one', async () => {
    const { world, first } = await start({ nodes: [1, 2], sizes: [1], afterMs: 600_000 });
    world.quota('shop', { guarantees: { cpus: 2 } });
    await world.pass(5);
    first.rollOut();
    await world.pass(30);
    expect(summariesIn(world, 'shop')).toContain('it gets the next capacity that comes free');
    expect(summariesIn(world, 'shop')).not.toContain('give role shop a guarantee');
  });
});

describe('the other team', () => {
  test.each(['nothing', 'a budget', 'an annotation'])(
    'gets the room of broken templates back, with %s',
    async (shield) => {
      const plan = { nodes: [6], sizes: [1, 1, 1], runSeconds: 15, afterMs: 2000 };
      const { world, services, first, seen } = await start(plan);
      const hint = shield === 'an annotation' && { 'karpenter.sh/do-not-disrupt': 'true' };
      const annotations = { ...BROKEN.annotations, ...hint };
      if (shield === 'a budget') world.budget('shop/web0', { minAvailable: 1 });
      first.rollOut(guestTemplate(first.name, { annotations }));
      await world.until(() => extraPodOf(first) !== undefined, 20);
      const { uid } = extraPodOf(first)?.metadata ?? {};
      for (const service of services.slice(1)) service.rollOut(guestTemplate(service.name, BROKEN));
      await world.pass(MIN_RUN_SECONDS - 10);
      expect([extraPodOf(first)?.metadata.uid, seen.mostExtraPods]).toEqual([uid, 1]);
      expect(summariesIn(world, 'shop')).toContain('after the rollout of Deployment/shop/web0');
      await world.pass(20);
      expect(extraPodOf(first)?.metadata.uid).not.toBe(uid);
      expect(services.map(({ running }) => running.length)).toEqual([1, 1, 1]);
    },
  );

  test.each<[string, Partial<Plan>, (world: GuestWorld, first: Deployment) => unknown]>([
    ['a new service', {}, (world) => world.run(Deployment, 'shop/new', 1)],
    ['a further replica', {}, (_world, first) => first.scale(2)],
    [
      'a larger new Pod',
      {},
      (_world, first) => first.rollOut(guestTemplate('web0', { cpus: 1.5 })),
    ],
    ['a Pod that it could evict at once', { minRunMs: 0 }, (_world, first) => first.rollOut()],
    [
      'a rollout behind a higher priority',
      { reclaim: 'Never' },
      (world, first) => {
        world.edit(ROLES, 'shop', { preemption: { enabled: false } });
        world.run(BatchJob, 'shop/urgent', 2, { priority: 5 });
        first.rollOut();
      },
    ],
  ])('goes before %s', async (_name, policy, act) => {
    const { world, first } = await start({ nodes: [4], sizes: [1], runSeconds: 10, ...policy });
    const before = first.running.map(({ metadata }) => metadata.name);
    act(world, first);
    await world.pass(60);
    const pods = world.api.list(PODS, { namespace: 'shop' }).items as Pod[];
    expect(pods.filter((pod) => !isGated(pod)).map(({ metadata }) => metadata.name)).toEqual(
      before,
    );
  });
});
