import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import { idsOf } from '../../../../test/support/placement/evictions.ts';
import {
  cpuAgent,
  reservedAgent,
  withRules,
} from '../../../../test/support/placement/smallCluster.ts';
import { preemptionState, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { PossibleAgents } from './possibleAgents.ts';

const AGENTS = [cpuAgent('A', 4, { zone: 'x' }), cpuAgent('B', 1)];
const WITHHOLDING = [
  cpuAgent('A', 1, {}, { withheld: reservedAgent('A', 4, 3).reservations }),
  cpuAgent('B', 1),
];
const OTHER_ROLE = { role: rolePath('other') };
const contextOf = (agents: readonly AllocatorAgent[], more: Partial<TaskGroup> = {}) =>
  preemptionState({ agents, tasks: [] }).forecast.contextOf(waitingGroup({ cpus: 2000 }, more));

// biome-ignore format: a table
test.each<{ when: string; all?: AllocatorAgent[]; group?: Partial<TaskGroup>; isCleared?: boolean; agents: string; visits: number }>([
  { when: 'only its role differs', group: OTHER_ROLE, agents: 'A', visits: 0 },
  { when: 'capacity is withheld for the first role', all: WITHHOLDING, group: OTHER_ROLE, agents: '', visits: 2 },
  { when: 'it is smaller', group: { resources: { cpus: 1000 } }, agents: 'AB', visits: 2 },
  { when: 'it has a constraint', group: { constraints: [inPools(['gpu'])] }, agents: '', visits: 2 },
  { when: 'it selects nodes', group: withRules({ nodeSelector: { zone: 'y' } }), agents: '', visits: 2 },
  { when: 'the cache was cleared', isCleared: true, agents: 'A', visits: 2 },
])('a second group costs $visits checks if $when', ({ all = AGENTS, group, isCleared, agents, visits }) => {
  const possible = new PossibleAgents();
  expect(idsOf(possible.of(all, contextOf(all)).agents)).toBe('A');
  if (isCleared) possible.clear();
  const second = possible.of(all, contextOf(all, group));
  expect([idsOf(second.agents), second.visits]).toEqual([agents, visits]);
});

test('a fresh refusal closes an agent only to the job that it refused', () => {
  const [possible, all] = [new PossibleAgents(), ['A', 'B', 'C'].map((id) => cpuAgent(id, 4))];
  const refusals = new Map(
    ['A', 'B'].map((id) => [agentId(id), { reason: 'OutOfcpu', isFresh: id === 'A' }]),
  );
  const context = contextOf(all);
  expect(
    [{ ...context, refusals }, context].map((each) => idsOf(possible.of(all, each).agents)),
  ).toEqual(['BC', 'ABC']);
});
