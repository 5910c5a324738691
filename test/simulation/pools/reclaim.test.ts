import { describe, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { ReclaimPolicy } from '../../../common/model/sharing.ts';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { Deployment } from '../guests/controllers.ts';
import { offersOnly } from '../jobs.ts';
import type { JobPlan } from '../model/changes.ts';
import { placeOf, roleOf } from '../podFacts.ts';
import { previewOf } from '../preview/previewOf.ts';
import { KindsWorld } from './kindsWorld.ts';

function stateSize({ api }: KindsWorld): void {
  for (const { metadata } of api.all(FRAMEWORKS))
    api.patch(FRAMEWORKS, metadata, 'merge', { spec: { taskSize: { cpus: 1, mem: '64Mi' } } });
}

const DEAR = { nodeSelector: { kind: 'dear' } };
const CHEAP = { nodeSelector: { kind: 'cheap' } };

class World extends KindsWorld {
  readonly victims = new Set<string | undefined>();

  /** The pool `cheap` comes before the pool `dear`, which has 4 CPUs. */
  static async with(cheap: readonly number[], reclaim: ReclaimPolicy = 'FairShare') {
    return await World.of({ cheap: { nodes: cheap }, dear: { nodes: [2, 2] } }, reclaim);
  }

  static async of(kinds: ConstructorParameters<typeof KindsWorld>[0], reclaim = 'FairShare') {
    const world = new World(kinds, { sharing: { reclaim, afterMs: 2_000, minRunMs: 0 } });
    world.api.onCommit(({ change }) => {
      const { uid, annotations } = change.object.metadata;
      if (annotations?.[ANNOTATION.preemptedBy] !== undefined) world.victims.add(uid);
    });
    return await world.lead();
  }

  /** Starts a service in the role that its name begins with, and waits until reclaim rests. */
  async add(name: string, instances: number, plan: Partial<JobPlan> = {}): Promise<void> {
    this.service(name, name.charAt(0), instances, plan);
    await this.pass(30);
  }

  outcome(...jobs: readonly string[]) {
    return [...jobs.map((job) => this.kindsOf(job)), this.victims.size];
  }
}

describe('two roles that need the same pool get half of it each', () => {
  test.each(['FairShare', 'Guarantee'] as const)('jobs, under %s', async (policy) => {
    const world = await World.with([12], policy);
    if (policy === 'Guarantee')
      for (const role of ['a', 'b']) world.quota(role, { guarantees: { cpus: '8' } });
    await world.add('a', 4, DEAR);
    await world.add('b', 4, DEAR);
    expect(world.outcome('a', 'b')).toEqual([{ dear: 2 }, { dear: 2 }, 2]);
  });

  test('guests', async () => {
    const world = await World.with([12]);
    const first = await world.deploy('a/first', 4, DEAR);
    const second = world.run(Deployment, 'b/second', 4, { pools: ['dear'] });
    await world.pass(40);
    expect([first.running.length, second.running.length]).toEqual([2, 2]);
  });

  test.each([
    ['has constraints', {}, offersOnly('b', 'kind', 'dear')],
    ['declines the offers of the other pool', { agents: /^dear/ }, {}],
  ])('a framework that %s', async (_how, habits, subscription) => {
    const world = await World.with([12]);
    await world.add('a', 4, DEAR);
    const framework = Object.assign(new PretendFramework(world.clock, 'b'), { wanted: 4 }, habits);
    await framework.subscribe(world.leader.operator, subscription);
    stateSize(world);
    await world.pass(60);
    expect(world.pods.filter((pod) => roleOf(pod) === 'b')).toHaveLength(2);
    expect([framework.wanted, ...world.outcome('a')]).toEqual([2, { dear: 2 }, 2]);
  });
});

test('an idle framework gets one attempt in a full pool, and its victims start again', async () => {
  const world = await World.with([12]);
  await world.add('a', 4, DEAR);
  await new PretendFramework(world.clock, 'b').subscribe(world.leader.operator);
  stateSize(world);
  await world.pass(120);
  expect(world.kindsOf('a')).toEqual({ dear: 4 });
  expect(world.victims.size).toBeLessThanOrEqual(2);
});

test.each([
  ['needs that pool', DEAR],
  ['prefers a full pool', {}],
])("a pool's guarantee is reclaimed for work that %s", async (_name, plan) => {
  const world = await World.with([12], 'Guarantee');
  world.quota('b', { pools: [{ name: 'dear', guarantees: { cpus: '2' } }] });
  await world.add('b-old', 2, { ...CHEAP, priority: 1 });
  await world.add('a', 14);
  await world.add('b-new', 3, plan);
  expect(world.outcome('b-old', 'b-new')).toEqual([{ cheap: 2 }, { dear: 2 }, 2]);
});

describe('tasks that could run in another pool', () => {
  async function inScarcePool(): Promise<World> {
    const world = await World.with([]);
    await world.add('a', 4);
    world.node('cheap', 12);
    await world.add('b', 4, DEAR);
    return world;
  }

  test("keep their role's share of the pool where they run, and the waiting job learns the remedy", async () => {
    const world = await inScarcePool();
    expect(world.outcome('a', 'b')).toEqual([{ cheap: 2, dear: 2 }, { dear: 2 }, 2]);
    expect(world.why('b')).toContain(
      'if Pods of role a can run elsewhere, give that role a limit in pool dear (spec.pools and spec.force of its Quota), or restart them with a list of other pools',
    );
  });

  test('leave it once their role has a limit there', async () => {
    const world = await inScarcePool();
    world.quota('a', { force: true, pools: [{ name: 'dear', limits: { cpus: '0' } }] });
    await world.pass(30);
    expect(world.outcome('a', 'b')).toEqual([{ cheap: 4 }, { dear: 4 }, 4]);
  });

  test('are not evicted for an equal task of their role that has no other pool', async () => {
    const world = await World.with([]);
    world.waive('apps');
    await world.add('a-any', 1);
    await world.add('b', 3, DEAR);
    world.node('cheap', 12);
    await world.add('a-dear', 2, DEAR);
    expect(world.outcome('a-any', 'a-dear', 'b')).toEqual([
      { dear: 1 },
      { dear: 1 },
      { dear: 2 },
      1,
    ]);
  });

  test('reclaim a share of each pool while they wait, and then need no other pool', async () => {
    const world = await World.with([4]);
    await world.add('a', 8);
    await world.add('b', 8);
    expect(world.outcome('a', 'b')).toEqual([{ cheap: 2, dear: 2 }, { cheap: 2, dear: 2 }, 4]);
    expect(world.why('b')).toMatch(/share of each pool(?!.*elsewhere)/);
  });

  test.each(['FairShare', 'Guarantee'])(
    'are not swapped for a new Pool, under %s',
    async (policy) => {
      const world = await World.of({}, policy);
      for (const zone of ['x', 'y', 'z']) world.node(zone, 4);
      await world.pass(2);
      world.quota('a', { guarantees: { cpus: '3' } });
      world.quota('b', { guarantees: { cpus: '9' } });
      await world.add('a', 3);
      await world.add('b', 12);
      world.pool('zone', { byLabel: 'kind' });
      await world.pass(40);
      expect(world.outcome('a')).toEqual([{ x: 1, y: 1, z: 1 }, 0]);
    },
  );
});

test('a task reclaims in its next pool if production tasks leave it no agent in the first', async () => {
  const world = await World.with([2, 2]);
  world.role('c');
  await world.add('c', 2, { ...CHEAP, tier: 'production', onePer: 'host' });
  await world.add('b', 4, DEAR);
  await world.add('a', 1, { cpus: 2 });
  expect(world.outcome('a')).toEqual([{ dear: 1 }, 2]);
});

test('a task reclaims in its next pool if it may not reclaim from the holders of its first pool', async () => {
  const world = await World.with([4], 'Never');
  world.role('a', { sharing: { reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 0 } });
  for (const role of ['a/x', 'a/y']) world.role(role);
  await world.add('y', 4, { ...DEAR, role: 'a/y' });
  await world.add('b', 9);
  await world.add('x', 1, { role: 'a/x' });
  expect(world.outcome('x')).toEqual([{ dear: 1 }, 1]);
});

describe('a cluster guarantee whose pool a disruption budget protects', () => {
  async function blocked(policy: ReclaimPolicy, guarantee: number, plan = {}): Promise<World> {
    const world = await World.with([4], policy);
    world.role('c');
    const spec = { selector: { matchLabels: { [LABEL.role]: 'c' } }, minAvailable: 4 };
    world.apply({ kind: 'create', of: 'budget', name: 'c', spec });
    await world.add('c', 4, CHEAP);
    await world.add('b', 4, plan);
    world.quota('a', { guarantees: { cpus: '2' } });
    world.quota('b', { guarantees: { cpus: `${guarantee}` } });
    await world.add('a', 2);
    await world.pass(30);
    return world;
  }

  test.each([
    { holders: 'need that pool', plan: DEAR, guarantee: 1, taken: 2 },
    { holders: 'need that pool and are guaranteed', plan: DEAR, guarantee: 3, taken: 1 },
    {
      holders: 'are flexible and guaranteed',
      plan: { pools: ['dear', 'cheap'] },
      guarantee: 3,
      taken: 1,
    },
  ])('takes $taken in another pool whose holders $holders', async ({ plan, guarantee, taken }) => {
    const world = await blocked('Guarantee', guarantee, plan);
    expect(world.outcome('a', 'b')).toEqual([{ dear: taken }, { dear: 4 - taken }, taken]);
  });

  test('takes tasks within a fair share too, which do not reclaim the room again', async () => {
    const world = await blocked('FairShare', 1, DEAR);
    expect(world.outcome('a', 'b')).toEqual([{ dear: 2 }, { dear: 2 }, 2]);
  });
});

test('a service takes the room of a spare peer in its second pool, and stays there', async () => {
  const world = await World.with([4]);
  world.waive('apps');
  world.role('c');
  const spec = { selector: { matchLabels: { [LABEL.role]: 'c' } }, minAvailable: 4 };
  world.apply({ kind: 'create', of: 'budget', name: 'c', spec });
  await world.add('c', 4, CHEAP);
  await world.add('a-dear', 4, DEAR);
  await world.add('a-any', 1);
  expect(world.outcome('a-any', 'a-dear')).toEqual([{ dear: 1 }, { dear: 3 }, 1]);
  await world.add('b', 4, DEAR);
  expect(world.outcome('a-any', 'a-dear', 'b')).toEqual([{ dear: 1 }, { dear: 1 }, { dear: 2 }, 3]);
  world.node('cheap', 1);
  await world.pass(30);
  expect(world.outcome('a-any', 'a-dear', 'b')).toEqual([{ dear: 1 }, { dear: 1 }, { dear: 2 }, 3]);
});

test('a cluster guarantee follows a service that must spread over the pools', async () => {
  const world = await World.with([4], 'Guarantee');
  world.quota('a', { guarantees: { cpus: '4' } });
  await world.add('b', 9);
  const rule = { topologyKey: 'kind', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' } as const;
  await world.add('a', 4, { spreads: [{ ...rule, labelSelector: { matchLabels: { app: 'a' } } }] });
  expect(world.outcome('a')).toEqual([{ cheap: 2, dear: 2 }, 4]);
});

test("siblings in different pools share their parent's limit", async () => {
  const world = await World.with([12]);
  world.role('a', { sharing: { reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 0 } });
  for (const role of ['a/x', 'a/y']) world.role(role);
  world.quota('a', { limits: { cpus: '4' } });
  await world.add('x', 4, { ...CHEAP, role: 'a/x' });
  await world.add('y', 4, { ...DEAR, role: 'a/y' });
  expect(world.outcome('x', 'y')).toEqual([{ cheap: 2 }, { dear: 2 }, 2]);
});

test("the victim for a pool's limit runs in that pool", async () => {
  const world = await World.with([12]);
  world.quota('a', { pools: [{ name: 'dear', limits: { cpus: '1' } }] });
  await world.add('a-mid', 1, { ...DEAR, priority: 1 });
  await world.add('a-low', 1, CHEAP);
  await world.add('a-high', 1, { ...DEAR, priority: 2 });
  expect(world.outcome('a-low', 'a-high')).toEqual([{ cheap: 1 }, { dear: 1 }, 1]);
});

test('production takes free room in any pool, and then victims in its first pool', async () => {
  const world = await World.with([4]);
  await world.add('a-dear', 4, DEAR);
  await world.add('a-cheap', 3, CHEAP);
  await world.add('b', 3, { tier: 'production', pools: ['dear', 'cheap'] });
  expect(world.outcome('b')).toEqual([{ cheap: 1, dear: 2 }, 2]);
});

test('a job gets its guarantee although some of its tasks run on a node that it no longer selects', async () => {
  const world = await World.with([12]);
  world.quota('a', { pools: [{ name: 'dear', guarantees: { cpus: '2' } }] });
  await world.add('b', 2, DEAR);
  await world.add('a', 4, DEAR);
  world.apply({ kind: 'label', of: 'node', name: 'dear-2', labels: { kind: 'cheap' } });
  await world.pass(30);
  expect(world.runningTasks('a').map(placeOf).sort()).toEqual(['dear-2', 'dear-3', 'dear-3']);
});

test('the tasks of a relabelled node count in its new pool', async () => {
  const world = await World.with([4]);
  await world.add('a', 4, CHEAP);
  await world.add('b', 8, DEAR);
  world.role('b', { weight: 3 });
  world.apply({ kind: 'label', of: 'node', name: 'cheap-1', labels: { kind: 'dear' } });
  await world.pass(40);
  expect([world.runningTasks('b').length, world.victims.size]).toEqual([6, 2]);
});

test('the preview of reclaim goes by pool', async () => {
  const world = await World.with([12], 'Never');
  world.quota('b', { pools: [{ name: 'dear', guarantees: { cpus: '1' } }] });
  await world.add('a', 4, DEAR);
  await world.add('b', 4, DEAR);
  const preview = await previewOf(world.api, { reclaim: { policy: 'FairShare' } });
  expect(preview.victims).toMatchObject([{ role: 'a', rule: 'ReclaimFairShare' }]);
});

describe('the pending summary', () => {
  async function starving(nodeSelector: Record<string, string>, policy?: string): Promise<World> {
    const world = await World.of({}, policy);
    world.node('dear', 4);
    world.node('cheap', 12);
    await world.add('a', 4, DEAR);
    await world.add('b', 4, { nodeSelector });
    return world;
  }

  test('names the Pool that helps', async () => {
    const world = await starving(DEAR.nodeSelector);
    expect(world.why('b')).toContain('; a Pool with byLabel kind would share these nodes fairly');
    world.pool('by', { byLabel: 'kind' });
    await world.pass(40);
    expect(world.kindsOf('b')).toEqual({ dear: 2 });
    expect(world.why('b')).not.toContain('a Pool with byLabel');
  });

  test('suggests no Pool for single nodes', async () => {
    const world = await starving({ 'kubernetes.io/hostname': 'dear-1' });
    expect(world.why('b')).toMatch(/^(?!.*Pool).*nodes/);
  });

  test('names the pool in which a role borrows', async () => {
    const world = await starving(DEAR.nodeSelector, 'Never');
    world.pool('by', { byLabel: 'kind' });
    await world.pass(40);
    expect(world.why('b')).toContain('below its fair share in pool by/dear while role a borrows');
  });

  test('says that a role has its share of the only pool, soon after it has got it', async () => {
    const world = await World.with([12]);
    await world.deploy('a/first', 4, DEAR);
    const second = world.run(Deployment, 'b/second', 4, DEAR);
    const why = () => world.podSets('b')[0]?.pending?.summary ?? '';
    await world.until(() => why().includes('below its fair share'));
    await world.until(() => second.running.length === 2, 40);
    await world.pass(6);
    expect(why()).not.toContain('below its fair share');
    expect(why()).toContain('role b already has its share of pool dear, the only pool');
  });

  test('names no nearest agent in a pool that is too small for the gang', async () => {
    const world = await World.with([2], 'Never');
    await world.add('a', 6, { tier: 'production' });
    await world.add('b-one', 1);
    await world.add('b', 3, { spec: { gang: { minCount: 3 } } });
    expect(world.why('b')).toMatch(/nearest: dear-.*1 node is in a pool that is too small for/);
    expect(world.why('b-one')).toContain('nearest: cheap-1');
  });

  test('names no borrower on nodes that the task cannot use', async () => {
    const world = await World.with([4], 'Never');
    world.role('c');
    await world.add('c', 4, { ...DEAR, tier: 'production' });
    await world.add('a', 4, CHEAP);
    await world.add('b-cheap', 2, CHEAP);
    await world.add('b-dear', 2, DEAR);
    expect(['b-cheap', 'b-dear'].map((job) => world.why(job).includes('borrows'))).toEqual([
      true,
      false,
    ]);
  });
});
