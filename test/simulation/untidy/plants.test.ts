import { expect, test } from '@jest/globals';
import type { Change, Story } from './changes.ts';
import { UNTIDY_PLANTS } from './plants.ts';
import { runStory } from './runStory.ts';

const ROLE: Change = { kind: 'create', of: 'role', name: 'eng', spec: { path: 'eng' } };
const BUDGET: Change = {
  kind: 'create',
  of: 'budget',
  name: 'low',
  spec: { selector: { matchLabels: { app: 'low' } }, minAvailable: 1 },
};
const node = (name: string, more: object = {}): Change => ({
  kind: 'node',
  name,
  cpus: 2,
  ...more,
});
const job = (name: string, more: object = {}): Change => ({
  kind: 'job',
  name,
  role: 'eng',
  cpus: 2,
  instances: 1,
  ...more,
});
const urgent = (more: object = {}): Change => job('urgent', { tier: 'production', ...more });

interface Case {
  readonly plant: keyof typeof UNTIDY_PLANTS;
  readonly steps: readonly (readonly Change[])[];
  readonly kinds: readonly string[];
}

const CASES: readonly Case[] = [
  {
    plant: 'staleTaints',
    steps: [
      [ROLE, node('n1', { taint: 'gpu' }), job('web')],
      [{ kind: 'edit', of: 'node', name: 'n1', spec: { taints: [] } }],
    ],
    kinds: ['waiting: free room is not used', 'reason: heldBack is false: NodeTainted'],
  },
  {
    plant: 'blindToTaints',
    steps: [[ROLE, node('n1', { taint: 'gpu' }), job('low', { tolerates: ['gpu'] })], [urgent()]],
    kinds: ['preemption: the victims do not suffice: NodeTainted'],
  },
  {
    plant: 'smallNodes',
    steps: [[ROLE, node('n1'), job('low', { cpus: 1 })], [urgent({ cpus: 1 })]],
    kinds: ['preemption: there was free room'],
  },
  {
    plant: 'smallNodes',
    steps: [[ROLE, node('n1', { cpus: 4 }), job('low', { cpus: 1, instances: 3 })], [urgent()]],
    kinds: ['preemption: a victim was not needed'],
  },
  {
    plant: 'smallNodes',
    steps: [[ROLE, node('n1'), job('low', { cpus: 1 })], [urgent({ cpus: 1.5 })]],
    kinds: ['waiting: no preemption against Insufficient', 'reason: "even when empty" is false'],
  },
  {
    plant: 'slowLaunches',
    steps: [[ROLE, node('n1'), job('low')], [urgent()]],
    kinds: ['preemption: held room is used late'],
  },
  {
    plant: 'blindToBudgets',
    steps: [[ROLE, node('n1'), job('low'), BUDGET], [urgent()]],
    kinds: ['reason: the budget is not named'],
  },
];

async function kindsIn(story: Story, plant?: Case['plant']): Promise<readonly string[]> {
  const sabotage = plant && { sabotage: UNTIDY_PLANTS[plant].wrap };
  const { violations } = await runStory(story, { seed: 'plants', ...sabotage });
  return violations.map(({ oracle, kind }) => `${oracle}: ${kind}`);
}

test.each(CASES)('the bug $plant is reported as $kinds', async ({ plant, steps, kinds }) => {
  const story = steps.map((changes) => ({ changes }));
  expect(await kindsIn(story)).toEqual([]);
  expect(await kindsIn(story, plant)).toEqual(expect.arrayContaining([...kinds]));
});
