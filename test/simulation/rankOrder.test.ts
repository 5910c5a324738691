/**
 * No task takes room from which a waiting task could evict it at once. Work of all kinds waits on a
 * full cluster, and then all room comes free together. The demand does not change afterwards, so
 * any eviction hits a task that should not have started.
 */

import { expect, test } from '@jest/globals';
import * as fc from '../support/fastCheck.ts';
import { runOne } from './runOne.ts';
import type { Action, Story } from './swarm/story.ts';

const ROLES = ['a', 'b', 'c'];

const workloads = fc.record({
  role: fc.constantFrom(...ROLES),
  instances: fc.integer({ min: 1, max: 4 }),
  cpus: fc.constantFrom(0.5, 1, 2),
  gpus: fc.constantFrom(0, 0, 1),
  tier: fc.constantFrom(...(['preemptible', 'preemptible', 'production'] as const)),
  priority: fc.nat(1),
  kind: fc.constantFrom('service', 'batch', 'guest', 'framework'),
  listsPool: fc.boolean(),
});

const settings = fc.record({
  weights: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 3 }),
  hasPool: fc.boolean(),
  /** Each role of the list also runs a production task on a node of its own. */
  ahead: fc.subarray(ROLES, { maxLength: 1 }),
  waiting: fc.array(workloads, { minLength: 3, maxLength: 4 }),
});
type Setting = typeof settings extends fc.Arbitrary<infer Value> ? Value : never;

const role = (name: string, weight = 1): Action => ({
  kind: 'create',
  of: 'role',
  name,
  spec: { path: name, weight },
});

function storyOf({ weights, hasPool, ahead, waiting }: Setting): Story {
  const pool: Action = { kind: 'create', of: 'pool', name: 'p', spec: { selector: { p: 'yes' } } };
  const production = { kind: 'job', instances: 1, tier: 'production', priority: 9 } as const;
  const jobs = waiting.map(
    ({ kind, listsPool, gpus, priority, ...plan }, at): Action => ({
      kind: 'job',
      name: `job-${at}`,
      ...plan,
      ...(gpus > 0 && { gpus }),
      ...(kind === 'framework' ? { framework: { answerMs: 100 } } : { priority }),
      ...(kind !== 'service' && { isAdhoc: true, runSeconds: 600, isGuest: kind === 'guest' }),
      ...(hasPool && listsPool && { pools: ['p'] }),
    }),
  );
  return {
    policy: { reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 0 },
    actions: [
      ...ROLES.map((name, at) => role(name, weights[at])),
      role('filler'),
      ...(hasPool ? [pool] : []),
      ...ahead.map((): Action => ({ kind: 'node', name: 'own', cpus: 2 })),
      { kind: 'wait', seconds: 3 },
      ...ahead.map((name): Action => ({ ...production, name: 'ahead', role: name, cpus: 2 })),
      { kind: 'node', name: 'shared', cpus: 4, gpus: 2, labels: { p: 'yes' } },
      { kind: 'wait', seconds: 3 },
      { ...production, name: 'filler', role: 'filler', cpus: 4, isAdhoc: true, runSeconds: 8 },
      { kind: 'wait', seconds: 3 },
      ...jobs,
      { kind: 'wait', seconds: 14 },
    ],
  };
}

test('no task starts in room from which a waiting task evicts it', async () => {
  let contested = 0;
  const property = fc.asyncProperty(settings, async (setting) => {
    const story = storyOf(setting);
    const { history, violations } = await runOne({ story, seed: 1, keepsHistory: true });
    expect(violations).toEqual([]);
    expect(history.filter((line) => line.includes('is terminating (preempt)'))).toEqual([]);
    const started = history.filter((line) => / is (placed|released|bound) .*shared/.test(line));
    const wanted = setting.waiting.reduce((sum, { instances }) => sum + instances, 0);
    if (started.length > 1 && started.length <= wanted) contested += 1;
  });
  await fc.assert(property, {
    numRuns: Number(process.env['MEZZO_RUNS'] ?? 40),
    endOnFailure: true,
  });
  expect(contested).toBeGreaterThan(20);
}, 300_000);

test('a freed place goes to guaranteed production, then to production, then to a guarantee', async () => {
  const task = { kind: 'job', instances: 1, cpus: 1, isAdhoc: true, runSeconds: 5 } as const;
  const contested = { ...task, nodeSelector: { p: 'yes' } };
  const guarantee = (name: string, cpus: number): Action => ({
    kind: 'create',
    of: 'quota',
    name,
    spec: { role: name, guarantees: { cpus } },
  });
  const story: Story = {
    actions: [
      ...ROLES.map((name) => role(name)),
      { kind: 'node', name: 'shared', cpus: 1, labels: { p: 'yes' } },
      { kind: 'node', name: 'idle', cpus: 8 },
      { kind: 'wait', seconds: 3 },
      guarantee('a', 1),
      guarantee('c', 4),
      { ...contested, name: 'filler', role: 'b', tier: 'production' },
      { ...task, name: 'ahead', role: 'c', cpus: 2, runSeconds: 600 },
      { kind: 'wait', seconds: 2 },
      { ...contested, name: 'third', role: 'a' },
      { ...contested, name: 'second', role: 'b', tier: 'production' },
      { ...contested, name: 'first', role: 'c', tier: 'production' },
      { kind: 'wait', seconds: 30 },
    ],
  };
  const { history, violations } = await runOne({ story, seed: 1, keepsHistory: true });
  expect(violations).toEqual([]);
  const started = history.flatMap(
    (line) => /Pod (\w+)-\S+ is placed on shared/.exec(line)?.[1] ?? [],
  );
  expect(started).toEqual(['filler', 'first', 'second', 'third']);
});

/** The nodes `p` and `q` are in pools of these names. They come free in the same moment. */
async function startsInTwoPools(cpusOfP: number, waiting: readonly Action[]) {
  const pools = ['q', 'p'].flatMap((name, order): Action[] => {
    const cpus = name === 'p' ? cpusOfP : 2;
    return [
      { kind: 'node', name, cpus, labels: { model: name } },
      { kind: 'create', of: 'pool', name, spec: { selector: { model: name }, order } },
      { kind: 'foreignPod', name, node: name, cpus, stopSeconds: 2 },
    ];
  });
  const actions: Action[] = [
    ...pools,
    role('a'),
    role('b'),
    { kind: 'wait', seconds: 3 },
    ...waiting.flatMap((job): Action[] => [job, { kind: 'wait', seconds: 1 }]),
    { kind: 'delete', of: 'pod', name: 'p' },
    { kind: 'delete', of: 'pod', name: 'q' },
    { kind: 'wait', seconds: 8 },
  ];
  const { history, violations } = await runOne({ story: { actions }, seed: 1, keepsHistory: true });
  expect(violations).toEqual([]);
  return history.flatMap((line) => /Pod (\w+)-\S+ is placed on/.exec(line)?.[1] ?? []);
}

const inRoleA = { kind: 'job', role: 'a', instances: 1, cpus: 2, isAdhoc: true } as const;

test('a task leaves its pool to a higher priority that first tries another pool', async () => {
  const started = await startsInTwoPools(2, [
    { ...inRoleA, name: 'first', priority: 1, pools: ['p'] },
    { ...inRoleA, name: 'second', priority: 1, pools: ['p', 'q'] },
    { ...inRoleA, name: 'low' },
  ]);
  expect(started).toEqual(['first', 'second']);
});

test('many such tasks do not hold up another role in that pool', async () => {
  const started = await startsInTwoPools(25, [
    { ...inRoleA, name: 'many', priority: 1, pools: ['p', 'q'], instances: 100, cpus: 0.25 },
    { ...inRoleA, name: 'low', cpus: 1 },
    { ...inRoleA, name: 'other', role: 'b', cpus: 1 },
  ]);
  expect(started).toHaveLength(102);
  expect(started.indexOf('other')).toBeLessThan(64);
});
