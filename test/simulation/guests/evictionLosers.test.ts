/** Each row of "Who can evict whom", and each right to start first, from the side that loses. */

import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { type GuestPlan, guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import type { PodOwner } from './podOwner.ts';

const start = (reclaim: Sharing['reclaim'], nodes = [4, 4], roles?: Record<string, object>) =>
  GuestWorld.start({
    nodes,
    ...(roles && { roles }),
    config: { sharing: { ...DEFAULT_SHARING, reclaim, afterMs: 5_000, minRunMs: 10_000 } },
  });

interface Case {
  readonly rule: string;
  readonly reclaim?: Sharing['reclaim'];
  /** The Pods of the loser, a Job of role `batch`. Default: 8, which fill the cluster. */
  readonly pods?: number;
  readonly nodes?: number[];
  readonly loser?: GuestPlan;
  readonly lost: number;
  /** Starts what must run beside the loser. */
  readonly prepare?: (world: GuestWorld) => Promise<Deployment>;
  readonly win: (world: GuestWorld, plan: GuestPlan, prepared: Deployment) => PodOwner;
}

const CASES: readonly Case[] = [
  {
    rule: 'higher tier',
    lost: 8,
    win: (world, plan) => world.run(Deployment, 'web/shop', 12, { ...plan, tier: 'production' }),
  },
  {
    rule: 'guarantee',
    reclaim: 'Guarantee',
    lost: 3,
    win(world, plan) {
      world.quota('web', { guarantees: { cpus: 3 } });
      return world.run(Deployment, 'web/shop', 12, plan);
    },
  },
  {
    rule: 'fair share',
    reclaim: 'FairShare',
    lost: 4,
    win: (world, plan) => world.run(Deployment, 'web/shop', 12, plan),
  },
  {
    rule: 'base share',
    reclaim: 'FairShare',
    nodes: [4, 4, 4],
    pods: 3,
    loser: { cpus: 3 },
    lost: 1,
    win: (world, plan) => world.run(Deployment, 'web/shop', 1, { ...plan, cpus: 2 }),
  },
  {
    rule: 'higher priority',
    lost: 8,
    win: (world, plan) => world.run(Deployment, 'batch/shop', 12, { ...plan, priority: 1 }),
  },
  {
    rule: 'essential task',
    lost: 1,
    win: (world, plan) => world.run(Deployment, 'batch/shop', 12, plan),
  },
  {
    rule: 'larger replacement',
    nodes: [12],
    // Each of four replicas grows by one CPU.
    lost: 4,
    prepare: (world) => world.deploy('batch/shop', 4),
    win(_world, plan, service) {
      service.strategy = { maxSurge: 0, maxUnavailable: 1 };
      service.rollOut(guestTemplate(service.name, { ...plan, cpus: 2 }));
      return service;
    },
  },
];

describe.each([
  { winner: 'works', plan: {} },
  { winner: 'never starts', plan: { annotations: { [FAILS_TO_START]: 'true' } } },
])('while the winner $winner', ({ plan }) => {
  test.each(CASES)('"$rule" costs at most $lost Pods, until the winner goes', async (story) => {
    const { rule, reclaim = 'Never', pods = 8, lost, prepare, win } = story;
    const world = await start(reclaim, story.nodes);
    const prepared = await prepare?.(world);
    const job = await world.launch(BatchJob, 'batch/etl', pods, story.loser);
    const reasons = new Set<string>();
    world.api.onCommit(({ change }) => {
      const { reason, note = '' } = change.object as { reason?: string; note?: string };
      if (reason === 'TaskPreempted') reasons.add(/eviction rule "(.*?)"/.exec(note)?.[1] ?? note);
    });
    const winner = win(world, plan, prepared as Deployment);
    await world.pass(45);
    expect([...reasons]).toContain(rule);
    expect(job.running.length).toBeGreaterThanOrEqual(pods - lost);
    expect(job.created - pods).toBeLessThanOrEqual(lost);
    winner.remove();
    await world.until(() => job.running.length === pods, 10);
  });
});

describe('a lower tier that lets production start first', () => {
  /** Both wait for a cordoned node of 4 CPUs. Role `web` holds more, so `batch` has the next turn. */
  async function contest(web: object, production: (world: GuestWorld) => unknown) {
    const world = await start('Never', [4, 4], { web, batch: {} });
    await world.deploy('web/old', 4, { tier: 'production', podSpec: onHost('node-1') });
    world.cordon('node-2');
    await production(world);
    const job = world.run(BatchJob, 'batch/etl', 4);
    await world.pass(5);
    world.cordon('node-2', false);
    return { world, job };
  }
  const shop =
    (replicas: number, cpus = 1) =>
    (world: GuestWorld) =>
      world.run(Deployment, 'web/shop', replicas, { tier: 'production', cpus });

  test.each([
    { name: 'gets the rest', web: {}, production: shop(3), runs: 1 },
    { name: 'does not wait for a task that cannot fit', web: {}, production: shop(1, 5), runs: 4 },
    {
      name: 'keeps its turn against a role that may not preempt',
      web: { preemption: { enabled: false } },
      production: shop(4),
      runs: 4,
    },
  ])('$name', async ({ web, production, runs }) => {
    const { world, job } = await contest(web, production);
    await world.pass(8);
    expect([job.running.length, job.created]).toEqual([runs, 4]);
  });

  test.each([
    { name: 'declines', isSilent: false },
    { name: 'never answers', isSilent: true },
  ])('soon gets what a framework has not requested, if that $name', async (story) => {
    const { world, job } = await contest({}, async (cluster) => {
      const framework = new PretendFramework(cluster.clock, 'web');
      framework.isSilent = story.isSilent;
      await framework.subscribe(cluster.leader.operator);
      const [{ metadata }] = [...cluster.api.all(FRAMEWORKS)] as [FrameworkObject];
      cluster.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { tier: 'production' } });
      const resources = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 } }];
      framework.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
    });
    await world.until(() => job.running.length >= 3, 6);
    await world.until(() => job.running.length === 4, 75);
    expect(job.created).toBeLessThanOrEqual(5);
  });
});
