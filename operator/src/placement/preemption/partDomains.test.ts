import { expect, test } from '@jest/globals';
import type { Gang } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import { idsOf } from '../../../../test/support/placement/evictions.ts';
import { poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import { preemptionState, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { domainsBeside, inSharedPools } from './partDomains.ts';

const [A, B, C] = [poolAgent('A', 2, 'a', 1), poolAgent('B', 4, 'b', 3), poolAgent('C', 4, 'c', 2)];
const forecastOf = () => preemptionState({ agents: [A, B, C], tasks: [] }).forecast;
const PARTS = [
  { name: 'main', minCount: 1, resources: { gpus: 1000 } },
  { name: 'second', minCount: 1, resources: { gpus: 1000 } },
  { name: 'launcher', minCount: 1, resources: {} },
];
const member = (part: string, pools?: string[], more: Partial<Gang> = { choosesPool: true }) =>
  waitingGroup(
    { cpus: 1000 },
    {
      gang: { minCount: 3, part, parts: PARTS, ...more },
      constraints: pools ? [inPools(pools)] : [],
    },
  );

// biome-ignore format: a table
test.each<{ when: string; group: TaskGroup; peer?: AllocatorAgent; domains: string[] }>([
  { when: 'the gang chooses no pool', group: member('second', undefined, {}), domains: ['ABC'] },
  { when: 'it can use that pool', group: member('second'), domains: ['A'] },
  { when: 'it cannot', group: member('second', ['b', 'c']), domains: ['', 'B', 'C'] },
  { when: 'it is a launcher', group: member('launcher'), domains: ['A', 'C', 'B'] },
  { when: 'another launcher is placed', group: member('launcher'), peer: B, domains: ['B'] },
])('a further member of a gang that starts on A tries $domains if $when', ({ group, peer, domains }) => {
  const placed = [{ group: member('main'), agent: A }, ...(peer ? [{ group, agent: peer }] : [])];
  expect(domainsBeside(forecastOf(), group, { anchor: A, placed }).map(idsOf)).toEqual(domains);
});

// biome-ignore format: a table
test.each<{ when: string; others: TaskGroup[]; count?: number; pools: string }>([
  { when: 'it has one part', others: [], count: 3, pools: 'ABC' },
  { when: 'its parts have one in common', others: [member('second', ['a', 'b']), member('second', ['b', 'c'])], pools: 'B' },
  { when: 'one of the common pools is too small', others: [member('second', ['a', 'b'])], count: 3, pools: 'B' },
  { when: 'the only common pool is', others: [member('second', ['a'])], count: 3, pools: 'ABC' },
  { when: 'only its launcher is restricted', others: [member('launcher', ['a'])], pools: 'ABC' },
  { when: 'that part chooses no pool', others: [member('second', ['a'], {})], pools: 'ABC' },
])('a gang may start in the pools of $pools if $when', ({ others, count = 1, pools }) => {
  const batches = [member('main'), ...others].map((group) => ({ group, count }));
  expect(idsOf(inSharedPools(forecastOf(), batches, [[A], [B], [C]]).flat())).toBe(pools);
});
