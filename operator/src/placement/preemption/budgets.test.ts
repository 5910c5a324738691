import { expect, test } from '@jest/globals';
import type { DisruptionBudget, Pod } from '../../../../common/schema/kubeObjects.ts';
import { guestPod, type Phase } from '../../../../test/support/guestPod.ts';
import { waitingGroup } from '../../../../test/support/preemptionState.ts';
import { budgetOfPod, protectingBudget, withBudget } from '../protectingBudget.ts';
import { Budgets } from './budgets.ts';

const budget = (status: object, spec: object = {}, name = 'pdb') =>
  ({
    metadata: { name, namespace: 'apps', generation: 2 },
    spec: { selector: { matchLabels: { app: 'a' } }, ...spec },
    status: { observedGeneration: 2, ...status },
  }) as DisruptionBudget;
const pod = (phase: Phase, app = 'a', namespace = 'apps') =>
  guestPod('p', phase, { labels: { app }, metadata: { namespace } });
const UNREADY = guestPod('p', 'starting', { labels: { app: 'a' }, status: { phase: 'Running' } });
const [NONE, TWO] = [budget({ disruptionsAllowed: 0 }), budget({ disruptionsAllowed: 2 })];
const healthy = (currentHealthy: number, desiredHealthy: number, disruptionsAllowed = 0) =>
  budget({ currentHealthy, desiredHealthy, disruptionsAllowed }, { minAvailable: desiredHealthy });
const GATED = pod('gated');

// biome-ignore format: a table
test.each<{ when: string; budgets: DisruptionBudget[]; of?: Pod; isRefused?: boolean; gated?: Pod[]; limit?: [left: number, cause: string, growsWithPods?: boolean] }>([
  { when: 'its budget allows two', budgets: [TWO], limit: [2, 'by PodDisruptionBudget apps/pdb, which allows only 2 evictions now; relax', false] },
  { when: 'the status of its budget is old', budgets: [budget({ disruptionsAllowed: 2, observedGeneration: 1 })], limit: [0, 'allows no eviction now'] },
  { when: 'the budget selects other Pods', budgets: [NONE], of: pod('ready', 'b') },
  { when: 'it is pending', budgets: [NONE], of: pod('starting') },
  { when: 'it is being deleted', budgets: [NONE], of: pod('leaving') },
  { when: 'two budgets select it', budgets: [TWO, budget({}, {}, 'other')], limit: [0, 'apps/pdb and PodDisruptionBudget apps/other'] },
  { when: 'it is unready in a healthy service', budgets: [healthy(2, 2)], of: UNREADY },
  { when: 'it is unready in an unhealthy one', budgets: [healthy(1, 2)], of: UNREADY, limit: [0, 'no eviction', false] },
  { when: 'it is unready, and no Pod must be healthy', budgets: [healthy(0, 0)], of: UNREADY, limit: [0, 'no eviction'] },
  { when: 'unready Pods may always go', budgets: [budget({}, { unhealthyPodEvictionPolicy: 'AlwaysAllow' })], of: UNREADY },
  { when: 'its eviction was refused', budgets: [], isRefused: true, limit: [0, 'refused to evict apps/p: no'] },
  { when: 'that was despite its budget', budgets: [TWO], isRefused: true, limit: [0, 'refused to evict'] },
  { when: 'its budget explains the refusal', budgets: [NONE], isRefused: true, limit: [0, 'no eviction'] },
  { when: 'a waiting replica uses the budget', budgets: [healthy(2, 2)], gated: [GATED, pod('gated', 'b'), pod('gated', 'a', 'other')], limit: [0, 'now, because 1 replica that Mezzo keeps waiting uses up the budget;', true] },
  { when: 'two use a part of it', budgets: [healthy(3, 2, 1)], gated: [GATED, GATED], limit: [1, 'only 1 eviction now, because 2 replicas that Mezzo keeps waiting use up part of the budget'] },
  { when: 'their start would not help', budgets: [healthy(1, 2)], gated: [GATED], limit: [0, 'no eviction now; relax'] },
  { when: 'it is ready in a healthy service', budgets: [healthy(2, 2)], limit: [0, 'no eviction now; relax', true] },
  { when: 'its budget is a percentage', budgets: [budget({ currentHealthy: 5, disruptionsAllowed: 1 }, { minAvailable: '50%' })], limit: [1, 'only 1 eviction now; relax', false] },
])('the limit on the eviction of a Pod if $when', ({ budgets, of = pod('ready'), isRefused, gated = [], limit }) => {
  const found = new Budgets(budgets, new Map(isRefused ? [['p', 'no']] : []), () => gated).limitOf(of);
  expect(found && [found.left, found.cause, found.growsWithPods].slice(0, limit?.length)).toEqual(limit?.with(1, expect.stringContaining(limit[1]) as never));
});

const sourcesWith = (...budgets: DisruptionBudget[]) => ({
  budgets: {
    byIndex: (_index: string, namespace: string) => (namespace === 'apps' ? budgets : []),
  },
});

test.each([
  [{ maxUnavailable: 1 }, 'pdb'],
  [{ minAvailable: '50%' }, 'pdb'],
  [{ maxUnavailable: '100%' }, undefined],
  [{ minAvailable: '0%' }, undefined],
  [{ selector: { matchLabels: { app: 'b' } } }, undefined],
])('a budget with %j protects the Pod: %s', (spec, name) => {
  const sources = sourcesWith(budget({ desiredHealthy: 2 }, spec));
  expect(protectingBudget(sources, 'apps', { app: 'a' })).toBe(name);
  expect(budgetOfPod(sources, pod('ready'))).toEqual(name && { name, desiredHealthy: 2 });
});

test('a budget that needs no healthy Pod makes none essential, but keeps a preemptible group from borrowing', () => {
  const sources = sourcesWith(budget({ desiredHealthy: 0 }, { selector: {} }));
  expect(budgetOfPod(sources, pod('ready'))).toBeUndefined();
  const tiers = ['preemptible', 'production'] as const;
  expect(tiers.map((tier) => withBudget(sources, waitingGroup({}, { tier })).protectedBy)).toEqual([
    'pdb',
    undefined,
  ]);
});
