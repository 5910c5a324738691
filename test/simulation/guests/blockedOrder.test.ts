import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, POOLS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from './controllers.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const KINDS = ['ServiceJob', 'AdhocJob', 'Job'] as const;
type Kind = (typeof KINDS)[number];

interface Work extends GuestPlan {
  readonly priority?: number;
  /** Further fields of the spec of a ServiceJob or AdhocJob. */
  readonly spec?: object;
}

/** A cluster in which each call takes 20 ms, so that workloads are decided one after another. */
async function cluster(cpus: number, roles: { [path: string]: object } = { team: {} }) {
  const world = await GuestWorld.start({ nodes: [cpus], roles });
  world.namespace('work', undefined, 'admitted');
  world.network.delayMs = 20;
  const started = new Map<string, number>();
  world.api.onCommit(({ ref, change }) => {
    const { metadata, spec } = change.object as Pod;
    const app = metadata.labels?.['app'] ?? '';
    if (ref.plural === PODS.plural && spec.nodeName && !started.has(app))
      started.set(app, world.clock.nowMs());
  });
  const submit = (kind: Kind, name: string, { spec, role = 'team', ...work }: Work = {}): void => {
    const { priority, tier, ...pod } = work;
    if (kind === 'Job') return void world.run(BatchJob, `work/${name}`, 1, { ...work, role });
    const fields = { role, priority, tier, instances: 1, podTemplate: guestTemplate(name, pod) };
    const ref = kind === 'AdhocJob' ? ADHOC_JOBS : SERVICE_JOBS;
    world.make(ref, `work/${name}`, { ...fields, ...spec });
  };
  return { world, submit, started, order: () => [...started.keys()] };
}

interface Cause {
  readonly cause: string;
  readonly roles?: { [path: string]: object };
  readonly work?: Work;
  readonly block?: (world: GuestWorld) => void;
  readonly unblock: (world: GuestWorld) => void;
}

const byQuota = (cause: string, spec: (cpus: string) => object, from = '0'): Cause => ({
  cause,
  block: (world) => world.quota('team', spec(from)),
  unblock: (world) => world.quota('team', spec('1')),
});

const withClaim = (claimName: string) => ({
  podSpec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] },
});

/** Lets each decision about a workload with a claim take this long. */
function slowClaims(world: GuestWorld, delayMs: number): void {
  world.network.webhook = { calls: /^get persistentvolumeclaims/, delayMs, fails: false };
}

const CAUSES: readonly Cause[] = [
  byQuota('a limit of 0', (cpus) => ({ limits: { cpus } })),
  byQuota('a limit below their size', (cpus) => ({ limits: { cpus } }), '500m'),
  byQuota('the limit of their tier', (cpus) => ({
    tierLimits: [{ tier: 'preemptible', limits: { cpus } }],
  })),
  byQuota('the limit of their pool', (cpus) => ({
    pools: [{ name: 'default', limits: { cpus } }],
  })),
  { cause: 'a missing Role', roles: {}, unblock: (world) => world.role('team') },
  {
    cause: 'a Role that excludes their namespace',
    roles: { team: { namespaces: ['team'] } },
    unblock: (world) => world.role('team', { namespaces: ['team', 'work'] }),
  },
  {
    cause: 'a Role that forbids their tier',
    roles: { team: { tiers: ['production'] } },
    work: { tier: 'preemptible' },
    unblock: (world) => world.role('team', { tiers: ['production', 'preemptible'] }),
  },
  {
    cause: 'a missing Pool',
    work: { pools: ['spot'], spec: { pools: ['spot'] } },
    unblock: (world) =>
      world.make(POOLS, 'spot', { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } }),
  },
  {
    cause: 'a missing claim',
    work: withClaim('data'),
    unblock: (world) => world.boundClaim('work/data', 'ReadWriteMany'),
  },
];

describe('workloads that are unblocked together', () => {
  test.each(CAUSES.flatMap((cause) => KINDS.map((kind) => ({ ...cause, kind }))))(
    'after $cause only the highest priority starts, which is a $kind',
    async ({ roles, work, block, unblock, kind }) => {
      const { world, submit, order } = await cluster(1, roles);
      block?.(world);
      if (work?.podSpec === undefined) world.boundClaim('work/data', 'ReadWriteMany');
      await world.pass(2);
      for (const [priority, each] of KINDS.entries()) {
        submit(each, `p${priority}`, { ...work, priority });
        await world.pass(0.7);
      }
      submit(kind, 'p3', { ...work, ...withClaim('data'), priority: 3 });
      await world.pass(4);
      slowClaims(world, 300);
      unblock(world);
      await world.pass(12);
      expect(order()).toEqual(['p3']);
    },
  );

  test('after their parent only the highest priority starts', async () => {
    const { world, submit, order } = await cluster(1);
    submit('AdhocJob', 'parent', { runSeconds: 5 });
    for (let priority = 0; priority < 40; priority++)
      submit('AdhocJob', `p${priority}`, { priority, spec: { after: [{ job: 'parent' }] } });
    await world.pass(15);
    expect(order()).toEqual(['parent', 'p39']);
  });

  test.each([
    { jobOrder: 'fifo', first: ['z', 'y'] },
    { jobOrder: 'fair', first: ['z', 'a'] },
  ])('equal ones start in the job order $jobOrder', async ({ jobOrder, first }) => {
    const { world, submit, order } = await cluster(2, { team: { jobOrder, userLabel: 'user' } });
    world.quota('team', { limits: { cpus: 0 } });
    await world.pass(2);
    for (const name of ['z', 'y', 'x', 'a']) {
      const labels = { user: name === 'a' ? 'bob' : 'ann' };
      submit(name === 'x' ? 'AdhocJob' : 'Job', name, { labels });
      await world.pass(1);
    }
    world.quota('team', { limits: { cpus: 2 } });
    await world.pass(10);
    expect(order().toSorted()).toEqual(first.toSorted());
  });

  test('sub-roles divide the raised limit of their parent', async () => {
    const { world, submit, order } = await cluster(4, { team: {}, 'team/a': {}, 'team/b': {} });
    world.quota('team', { limits: { cpus: 0 } });
    await world.pass(2);
    for (const name of ['a1', 'a2']) submit('AdhocJob', name, { role: 'team/a' });
    for (const name of ['b1', 'b2']) submit('Job', name, { role: 'team/b' });
    await world.pass(20);
    world.quota('team', { limits: { cpus: 2 } });
    await world.pass(10);
    expect(order().toSorted()).toEqual(['a1', 'b1']);
  });
});

test.each(KINDS)('small jobs in the queue leave a raised limit to a large %s', async (kind) => {
  const { world, submit, order } = await cluster(4);
  world.quota('team', { limits: { cpus: 1 } });
  await world.pass(2);
  submit('AdhocJob', 'running', { priority: 9 });
  await world.pass(2);
  submit('AdhocJob', 'small');
  submit(kind, 'large', { priority: 5, cpus: 2, ...withClaim('data') });
  world.boundClaim('work/data', 'ReadWriteMany');
  await world.pass(20);
  slowClaims(world, 500);
  world.quota('team', { limits: { cpus: 3 } });
  await world.pass(10);
  expect(order()).toEqual(['running', 'large']);
});

describe('a lower priority', () => {
  /** Returns how long a job needs to start after its limit has risen, beside blocked higher ones. */
  async function startMs(kind: Kind, higher: number, hangs = false) {
    const { world, submit, started } = await cluster(4);
    world.quota('team', { limits: { cpus: 0 } });
    world.boundClaim('work/data', 'ReadWriteMany');
    await world.pass(2);
    for (let at = 0; at < higher; at++)
      submit(kind, `high${at}`, { priority: 5, cpus: 3, ...(hangs && withClaim('data')) });
    submit('AdhocJob', 'low');
    await world.pass(30);
    world.network.delayMs = 1;
    slowClaims(world, 60_000);
    await world.pass(6);
    const raisedMs = world.clock.nowMs();
    world.quota('team', { limits: { cpus: 1 } });
    await world.until(() => started.has('low'));
    return (started.get('low') ?? 0) - raisedMs;
  }

  test.each(KINDS)('does not wait for 100 of kind %s that stay blocked', async (kind) => {
    const ms = (await startMs(kind, 100)) - (await startMs(kind, 0));
    expect(ms).toBeLessThanOrEqual(100);
  });

  test.each(KINDS)('waits at most 3 seconds for a %s whose decision hangs', async (kind) => {
    const ms = await startMs(kind, 1, true);
    expect(ms).toBeLessThanOrEqual(3_200);
  });
});
