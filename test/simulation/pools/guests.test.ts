import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { guestRulesOf } from '../../../operator/src/placement/guestRules.ts';
import { provisionAndBind } from '../../support/pretendScheduler.ts';
import { BatchJob, Buildbot, Deployment, StatefulSet } from '../guests/controllers.ts';
import { resize } from '../guests/resize.ts';
import { ModelWorld } from './modelWorld.ts';

const ON_H100 = { nodeSelector: { model: 'h100' } };
const listing = (text: string) => ({ annotations: { 'mezzo.dev/pools': text } });

describe('while kube-scheduler ignores nominations', () => {
  async function start(): Promise<ModelWorld> {
    const world = await ModelWorld.of({ t4: [2], l4: [2], h100: [16] });
    world.scheduler.ignoresNomination = () => true;
    return world;
  }

  test('a guest stays out of a pool in which its limit is 0, and names that pool', async () => {
    const world = await start();
    await world.limit('h100', 0);
    const shop = world.run(Deployment, 'web/shop', 5);
    await world.untilOn('shop', 'l4 l4 t4 t4');
    await world.untilEvent(() => shop.gated[0], /pool h100/, 15);
    expect(shop.created).toBe(5);
  });

  test('a guest stays in the pools of its list, and its own rules can still be read', async () => {
    const world = await start();
    const shop = await world.deploy('web/shop', 4, listing(' l4, t4,'));
    expect(world.models('shop')).toBe('l4 l4 t4 t4');
    expect(shop.pods[0]?.spec.affinity).toBeDefined();
    expect(guestRulesOf(shop.pods[0] as Pod).placement.nodeAffinity).toBeUndefined();
  });

  test('a guest gets no pin if no list and no quota for its resources needs one', async () => {
    const world = await start();
    world.quota('web', { pools: [{ name: 'h100', limits: { gpus: '0' } }] });
    await world.pass(2);
    const shop = await world.deploy('web/shop', 1);
    expect(shop.pods[0]?.spec.affinity).toBeUndefined();
  });

  test('a gang stays in its pool', async () => {
    const world = await start();
    await world.deploy('web/ring', 2, { annotations: { 'mezzo.dev/gang-size': '2' } });
    expect(world.models('ring')).toBe('t4 t4');
  });
});

test.each([
  ['T4', /InvalidSetting: mezzo.dev\/pools is `T4`, but must be/],
  ['t5', /pool t5 does not exist/],
  ['h100', /QuotaExceeded: .*the limit of role `web` is 0 in pool h100/],
])('a guest with the list %s says why it cannot start', async (text, reason) => {
  const world = await ModelWorld.of({ t4: [2], h100: [2] });
  await world.limit('h100', 0);
  const shop = world.run(Deployment, 'web/shop', 1, listing(text));
  await world.untilEvent(() => shop.gated[0], reason);
});

test('a pin does not take the domains that a spread rule needs', async () => {
  const world = await ModelWorld.of({ t4: [4], h100: [4] });
  await world.limit('h100', 3);
  const labelSelector = { matchLabels: { app: 'shop' } };
  const spread = { topologyKey: 'model', maxSkew: 1, minDomains: 2, labelSelector };
  await world.deploy('web/shop', 4, {
    spreads: [{ ...spread, whenUnsatisfiable: 'DoNotSchedule' }],
  });
  expect(world.models('shop')).toBe('h100 h100 t4 t4');
  const isPinned = world.running('shop', 't4').map(({ spec }) => spec.affinity !== undefined);
  expect(isPinned).toEqual([true, false]);
});

test('a pinned guest without a controller that loses its node waits within its pin, also without the Pool', async () => {
  const world = await ModelWorld.of({ t4: [1], h100: [4] });
  await world.limit('h100', 2);
  world.scheduler.isPaused = true;
  const shop = world.run(Buildbot, 'web/shop', 1, { tier: 'preemptible' });
  await world.pass(2);
  world.apply({ kind: 'delete', of: 'node', name: 't4-1' });
  world.apply({ kind: 'delete', of: 'pool', name: 'h100' });
  world.scheduler.isPaused = false;
  await world.untilEvent(() => shop.pods[0], /pinned it to the nodes with model NotIn h100/, 30);
  world.scheduler.isPaused = true;
  world.apply({ kind: 'node', name: 't4-2', cpus: 1, labels: { model: 't4' } });
  await world.until(() => shop.pods[0]?.status?.nominatedNodeName === 't4-2');
  world.scheduler.isPaused = false;
  await world.untilOn('shop', 't4');
  expect(guestRulesOf(shop.pods[0] as Pod).placement.nodeAffinity).toBeUndefined();
});

describe('a pinned guest that has lost its node', () => {
  const FAIL_JOB = { action: 'FailJob', onPodConditions: [{ type: 'DisruptionTarget' }] };

  test.each([
    { what: 'is replaced if only the pin holds it back', limit: 1, rules: [], created: 2 },
    { what: 'stays if the other pool has no quota', limit: 0, rules: [], created: 1 },
    { what: 'stays if an eviction would fail its Job', limit: 1, rules: [FAIL_JOB], created: 1 },
  ])('$what', async ({ limit, rules, created }) => {
    const world = await ModelWorld.of({ t4: [1], h100: [4] });
    await world.limit('h100', limit);
    world.scheduler.isPaused = true;
    const report = world.run(BatchJob, 'web/report', 1);
    report.podFailurePolicy = { rules };
    await world.pass(2);
    world.apply({ kind: 'delete', of: 'node', name: 't4-1' });
    world.scheduler.isPaused = false;
    await world.pass(30);
    expect([report.created, world.models('report')]).toEqual([created, created > 1 ? 'h100' : '']);
  });
});

const onModel = (...rules: readonly (readonly string[])[]) => ({
  podSpec: {
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [
            {
              matchExpressions: rules.map(([operator, ...values]) => ({
                key: 'model',
                operator,
                values,
              })),
            },
          ],
        },
      },
    },
  },
});

test.each([
  ['node selector', ON_H100],
  ['node affinity', onModel(['In', 'h100'])],
])(
  'a guest whose %s needs an empty pool keeps its gate until it has quota there',
  async (_, rules) => {
    const world = await ModelWorld.of({ t4: [2], h100: [] });
    await world.limit('h100', 0);
    const shop = world.run(Deployment, 'web/shop', 1, rules);
    await world.pass(20);
    expect(shop.gated).toHaveLength(1);
    await world.limit('h100', 1);
    await world.until(() => shop.gated.length === 0, 60);
    world.apply({ kind: 'node', name: 'h100-1', cpus: 2, labels: { model: 'h100' } });
    await world.untilOn('shop', 'h100');
  },
);

test('a guest whose Gt and Lt allow only an empty pool keeps its gate until it has quota there', async () => {
  const world = await ModelWorld.of({ t4: [2], 100: [] });
  await world.limit('100', 0);
  const shop = world.run(
    Deployment,
    'web/shop',
    1,
    onModel(['NotIn', 't4'], ['Gt', '99'], ['Lt', '101']),
  );
  await world.pass(20);
  expect(shop.gated).toHaveLength(1);
  await world.limit('100', 1);
  await world.until(() => shop.gated.length === 0, 60);
  world.apply({ kind: 'node', name: '100-1', cpus: 2, labels: { model: '100' } });
  await world.untilOn('shop', '100');
});

describe('at the limit of a pool', () => {
  async function start() {
    const world = await ModelWorld.of({ t4: [8], h100: [8] });
    await world.limit('h100', 2);
    return { world, shop: await world.deploy('web/shop', 2, ON_H100) };
  }

  test('a rollout goes on', async () => {
    const { world, shop } = await start();
    shop.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    shop.rollOut();
    await world.until(() => shop.renewed.length === 2, 90);
  });

  test('a Pod that avoids the gate is evicted from that pool only', async () => {
    const { world } = await start();
    const over = world.run(Buildbot, 'web/over', 1, { podSpec: { nodeName: 'h100-1' } });
    world.run(Buildbot, 'web/beside', 1, { podSpec: { nodeName: 't4-1' } });
    await world.untilEvent(() => over.pods[0], /to cpus 3 in pool h100, above its limit of 2/);
    await world.pass(10);
    expect(['over', 'beside', 'shop'].map((app) => world.models(app))).toEqual([
      '',
      't4',
      'h100 h100',
    ]);
  });

  test('a relabelled node evicts nothing', async () => {
    const { world } = await start();
    const more = await world.deploy('web/more', 2);
    world.apply({ kind: 'label', of: 'node', name: 't4-1', labels: { model: 'h100' } });
    await world.pass(30);
    expect([more.running.length, more.created]).toEqual([2, 2]);
  });

  test('a Pod of another scheduler waits or is pinned, and is evicted if it is bound there anyway', async () => {
    const { world } = await start();
    const podSpec = { schedulerName: 'other' };
    const choosy = world.run(Deployment, 'web/choosy', 1, { ...ON_H100, podSpec });
    const any = world.run(Deployment, 'web/any', 1, { podSpec });
    await world.pass(5);
    const pod = any.pods[0] as Pod;
    expect([choosy.gated.length, any.gated.length]).toEqual([1, 0]);
    expect(JSON.stringify(pod.spec.affinity)).toContain('"NotIn","values":["h100"]');
    provisionAndBind(world, pod, 'h100-1');
    await world.untilEvent(() => pod, /OverLimit: .*a node that Mezzo had not chosen.*pool h100/);
  });
});

test('only Pods in its pool make up for a database that grows past the limit there', async () => {
  const world = await ModelWorld.of({ t4: [8], h100: [8] });
  world.protectStateful('web');
  await world.limit('h100', 2);
  const db = world.run(StatefulSet, 'web/db', 1, ON_H100);
  await world.deploy('web/near', 1, ON_H100);
  await world.pass(2);
  const far = await world.deploy('web/far', 1);
  resize(world.api, db.running[0], '2');
  await world.pass(15);
  expect([world.models('near'), db.created, far.created]).toEqual(['', 1, 1]);
});
