import { describe, expect, test } from '@jest/globals';
import type { JobPlan } from '../model/changes.ts';
import { runOne } from '../runOne.ts';
import type { PartPlan } from '../training/story/gangPlan.ts';
import type { Action, Story } from './story.ts';

const MODEL = 'example.com/model';
const GPU = 'nvidia.com/gpu';

/** Differences from `stories/reclaim-takes-a-child-before-its-parent.yaml`. */
interface Variation {
  readonly name: string;
  readonly reclaim?: 'Guarantee';
  readonly nodes?: readonly (readonly [pool: string, cpus: number, gpus?: number])[];
  readonly quotas?: { readonly [role: string]: object };
  readonly head?: Partial<PartPlan>;
  readonly worker?: Partial<PartPlan>;
  /** What happens once the family runs. */
  readonly later?: readonly Action[];
  /** The job of role a, which comes last. */
  readonly job?: Partial<JobPlan>;
}

const role = (path: string): Action => ({
  kind: 'create',
  of: 'role',
  name: path.replace('/', '.'),
  spec: { path, weight: 1 },
});
const quota = (name: string, spec: object): Action => ({
  kind: 'create',
  of: 'quota',
  name,
  spec: { role: name, ...spec },
});
const pool = (name: string, order: number): Action => ({
  kind: 'create',
  of: 'pool',
  name,
  spec: { selector: { [MODEL]: name }, order },
});

/** Plays a variation, which all judges must accept. Returns the members that were evicted. */
async function evictedIn(variation: Omit<Variation, 'name'>): Promise<readonly string[]> {
  const { reclaim = 'FairShare', quotas = { b: { guarantees: { cpus: 8 } } } } = variation;
  // biome-ignore format: a list
  const { nodes = [['p', 4], ['q', 4], ['q', 4]], later = [], job } = variation;
  const head = { name: 'head', count: 1, minCount: 1, cpus: 0.5, ...variation.head } as const;
  const worker = { name: 'worker', count: 2, minCount: 1, cpus: 4, isLate: true } as const;
  const actions: Action[] = [
    ...nodes.map(([model, cpus, gpus = 0], at): Action => {
      const labels = { [MODEL]: model };
      return { kind: 'node', name: `node-${at + 1}`, cpus, gpus, zone: 'a', labels };
    }),
    pool('p', 1),
    pool('q', 0),
    ...['a', 'b', 'b/head', 'b/workers', 'c'].map(role),
    ...Object.entries(quotas).map(([name, spec]) => quota(name, spec)),
    { kind: 'wait', seconds: 3 },
    {
      kind: 'gang',
      plan: {
        kind: 'children',
        name: 'family',
        role: 'b',
        head,
        worker: { ...worker, ...variation.worker },
      },
    },
    { kind: 'wait', seconds: 10 },
    ...later,
    {
      kind: 'job',
      name: 'small',
      role: 'a',
      instances: 4,
      cpus: 1,
      pools: ['q'],
      spec: {},
      ...job,
    },
    { kind: 'rest', quietSeconds: 120 },
  ];
  const story: Story = { policy: { reclaim, afterSeconds: 2, minRunSeconds: 10 }, actions };
  const { violations, history } = await runOne({ story, seed: 1, keepsHistory: true });
  expect(violations).toEqual([]);
  expect(history.join()).toContain('Pod family-0-1 is placed');
  return history.flatMap(
    (line) => /Pod (family\S+) is terminating \(evicted/.exec(line)?.[1] ?? [],
  );
}

// biome-ignore format: a list
const GPU_NODES = [['p', 4, 1], ['p', 4, 1], ['q', 4]] as const;
const ON_GPUS = { nodes: GPU_NODES, worker: { pools: ['p'], gpus: 1 } } as const;
const WITH_GPUS = { guarantees: { cpus: 8, [GPU]: 2 } };
const ONE_NODE = { nodes: [['q', 12]], quotas: {}, job: { instances: 12 } } as const;
const FLEXIBLE_HEAD = {
  // biome-ignore format: a list
  nodes: [['q', 8], ['p', 4]],
  quotas: {},
  head: { cpus: 2 },
  worker: { pools: ['q'], cpus: 2, isOwned: true },
} as const;
const OWNED = { isOwned: true, count: 1, tier: 'production' } as const;

describe('a parent that would reclaim its room again', () => {
  test.each<Variation>([
    { name: 'a higher priority', worker: { priority: 5 } },
    { name: 'a higher tier', worker: { tier: 'production' } },
    {
      name: 'another pool, under a guarantee for the cluster',
      ...ON_GPUS,
      head: { pools: ['q'], cpus: 3 },
      quotas: { b: WITH_GPUS },
      job: { instances: 2 },
    },
    {
      name: 'another pool, where two guarantees for the cluster divide its own',
      ...ON_GPUS,
      reclaim: 'Guarantee',
      head: { pools: ['q'] },
      quotas: { a: { guarantees: { cpus: 4 } }, b: WITH_GPUS },
    },
    {
      name: 'another pool, under a limit for the cluster',
      nodes: GPU_NODES,
      head: { pools: ['q'], cpus: 2 },
      worker: { pools: ['p'], isOwned: true },
      quotas: { b: { limits: { cpus: 8 } } },
    },
    {
      name: 'a higher tier and fewer pools',
      ...FLEXIBLE_HEAD,
      worker: { ...FLEXIBLE_HEAD.worker, tier: 'production' },
    },
    {
      name: 'a sibling role',
      ...ONE_NODE,
      head: { role: 'b/head', cpus: 5 },
      worker: { ...OWNED, role: 'b/workers', cpus: 3 },
    },
    {
      name: 'a sub-role',
      ...ONE_NODE,
      head: { cpus: 5 },
      worker: { ...OWNED, role: 'b/workers', cpus: 3 },
    },
    { name: 'an unrelated role', ...ONE_NODE, head: { cpus: 5 }, worker: { ...OWNED, role: 'c' } },
  ])('stays if its children have $name', async (variation) => {
    expect(await evictedIn(variation)).toEqual([]);
  });
});

describe('a parent', () => {
  test.each<Variation>([
    { name: 'priority', worker: { isOwned: true, count: 3, priority: 5 } },
    { name: 'tier', worker: { ...OWNED, count: 3 } },
  ])('is not preempted by its child of a higher $name', async (variation) => {
    expect(await evictedIn({ ...variation, job: { instances: 1 } })).toEqual([]);
  });

  test('is reclaimed once if it is beyond its share without its children', async () => {
    const worker = { isOwned: true, role: 'c', cpus: 1 };
    expect(await evictedIn({ ...ONE_NODE, head: { cpus: 8 }, worker })).toEqual(['family-0']);
  });

  test('is not reclaimed because it could run in another pool', async () => {
    expect(await evictedIn(FLEXIBLE_HEAD)).not.toContain('family-0');
  });

  const budget = { selector: { matchLabels: { app: 'family-worker' } }, minAvailable: 2 };
  test.each<Variation>([
    { name: 'a higher priority', worker: { priority: 5 } },
    { name: 'a budget', later: [{ kind: 'create', of: 'budget', name: 'workers', spec: budget }] },
  ])('yields once to a guarantee if its children have $name', async (variation) => {
    const later = [...(variation.later ?? []), quota('a', { guarantees: { cpus: 4 } })];
    expect(await evictedIn({ ...variation, reclaim: 'Guarantee', later })).toEqual(['family-0']);
  });
});
