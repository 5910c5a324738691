import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { FIXED, linesOf, several } from '../../../../test/support/placement/evictions.ts';
import { groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import { agentWith } from '../../../../test/support/preemptionState.ts';
import { PartSearch } from './partSearch.ts';

// `batch` runs 8 of 12 CPUs, and each role is entitled to 6. The first part needs a victim on A, and the
// second fits on B.
// biome-ignore format: a table
test.each<{ when: string; second: number; gpus?: { gpus: number }; group?: Partial<TaskGroup>; drafts: string }>([
  { when: 'both parts are within the share', second: 2, drafts: 'A: a0, B:' },
  { when: 'each is, but not both together', second: 4, drafts: '' },
  { when: 'the gang is production', second: 4, group: FIXED, drafts: 'A: a0, B:' },
  { when: 'the second part is the launcher of a part with GPUs', second: 4, gpus: { gpus: 1000 }, drafts: 'A: a0, B:' },
])('a gang of two parts gets "$drafts" if $when', ({ second, gpus, group, drafts }) => {
  const parts = [{ name: 'first', minCount: 1, resources: { cpus: 4000, ...gpus } }, { name: 'second', minCount: 1, resources: { cpus: second * 1000 } }];
  const batches = parts.map(({ name, resources }) => ({ count: 1, group: groupOf('web', 0, { resources, gang: { minCount: 2, parts, part: name }, ...group }) }));
  const A = agentWith('A', { cpus: 8000, ...gpus });
  const demand = batches.map((batch) => [batch.group, 1] as const);
  const state = sharedState({ agents: [A, cpuAgent('B', 4)], tasks: several('a', 2, 4) }, [...(group ? [] : demand), [groupOf('web', 1), 12]]);
  const drafted = new PartSearch(state, batches, { tasks: 2, whole: { members: [], batches } }).draft({ agents: [A] }, true);
  expect(linesOf(drafted.drafts)).toBe(drafts);
  expect(state.forecast.leaving()).toEqual(drafted.drafts.flatMap(({ victims }) => victims));
  expect(new Set(state.forecast.placedOf('Job/apps/web'))).toEqual(new Set(drafted.drafts.map(({ placed }) => placed)));
});
