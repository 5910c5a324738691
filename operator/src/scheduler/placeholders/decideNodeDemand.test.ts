import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools, POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import { poolChoice } from '../../../../test/support/poolChoice.ts';
import { roleWith, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { quotaUseOf } from '../../placement/quotaChecks.ts';
import type { PoolChoices } from '../queue/decidePoolWait.ts';
import { type Applicant, decideNodeDemand, type NodeDemand } from './decideNodeDemand.ts';

/** So many tasks of one CPU. */
const wants = (
  jobKey: string,
  count: number,
  group: Partial<TaskGroup> = {},
  more: Partial<NodeDemand> = {},
): Applicant => ({
  demands: [{ group: waitingGroup({ cpus: 1000 }, { jobKey, ...group }), count, ...more }],
  charges: [],
  minimum: group.gang?.minCount ?? 1,
});
const gang = (minCount: number) => ({ gang: { minCount, choosesPool: true } }) as const;
const charged = (applicant: Applicant) => ({
  ...applicant,
  charges: [{ key: 'k', quota: 'q', entry: 'cpu', needed: 2, free: 9, total: 9 }],
});
const limit = (cpus: number) => ({ limits: { cpus: cpus * 1000 } });
const inX = (cpus: number) => ({ pools: [{ name: 'x', ...limit(cpus), guarantees: {} }] });
const [X, Y] = [poolChoice('x'), poolChoice('y')];
const SUCCESSOR = { replaced: { cpus: 500 }, replacedIn: 'x' };

// biome-ignore format: a table
test.each<{ when: string; applicants: Applicant[]; role?: Partial<RoleSpec>; choices?: PoolChoices; demand: string }>([
  { when: 'few tasks wait', applicants: [wants('a', 3), wants('b', 2)], demand: '2 b, 3 a' },
  { when: 'many wait', applicants: [wants('a', 50), wants('b', 9), wants('c', 2)], demand: '2 c, 4 b, 4 a' },
  { when: 'a gang needs more than its part', applicants: [wants('a', 7, gang(7)), wants('b', 9)], demand: '7 a, 3 b' },
  { when: 'too few are left for a gang', applicants: [wants('a', 7, gang(7)), wants('b', 4)], demand: '4 b' },
  { when: 'a new node would not help', applicants: [wants('a', 3, { tier: 'revocable' })], demand: '' },
  { when: 'the role has a limit', applicants: [wants('a', 2), wants('b', 9), wants('c', 1)], role: limit(5), demand: '2 a, 3 b' },
  { when: 'a gang is above the limit', applicants: [wants('a', 6, gang(6)), wants('b', 9)], role: limit(5), demand: '5 b' },
  { when: 'successors take over quota', applicants: [wants('a', 9, {}, SUCCESSOR)], role: limit(2), demand: '4 a' },
  { when: 'they take over the quota of their pool', applicants: [wants('a', 9, {}, SUCCESSOR)], role: inX(2), demand: '4 a' },
  { when: 'they ran in another pool', applicants: [wants('a', 9, {}, { ...SUCCESSOR, replacedIn: 'y' })], role: inX(2), demand: '2 a' },
  { when: 'a ResourceQuota allows 4 Pods', applicants: [wants('a', 1), wants('b', 9), wants('c', 1)].map(charged), demand: '1 a, 3 b' },
  { when: 'the pools are equal', applicants: [wants('a', 3)], choices: [[X, Y]], demand: '3 a' },
  { when: 'the pools have an order', applicants: [wants('a', 3)], choices: [[X], [Y]], demand: '3 a in x,y' },
  { when: 'the task lists a pool', applicants: [wants('a', 3, { constraints: [inPools(['x'])] })], demand: '3 a in x' },
  { when: 'a pool has a limit', applicants: [wants('a', 1), wants('b', 3)], choices: [[X, Y]], role: inX(2), demand: '1 a, 1 b, 2 b in y' },
  { when: 'it is too low for a gang', applicants: [wants('a', 3, gang(3))], choices: [[X], [Y]], role: inX(2), demand: '3 a in y' },
  { when: 'eleven workloads wait', applicants: 'abcdefghijk'.split('').map((key) => wants(key, key === 'k' ? 1 : 2)), demand: '1 a, 1 b, 1 c, 1 d, 1 e, 1 f, 1 g, 1 h, 1 i, 1 j' },
  { when: 'a workload has two sizes', applicants: [{ ...wants('a', 7), demands: [...wants('a', 7).demands, ...wants('b', 7).demands] }], demand: '7 a, 3 b' },
  { when: 'a gang needs just all of them', applicants: [wants('a', 10, gang(10))], demand: '10 a' },
  { when: 'a pool allows the minimum of a larger gang', applicants: [wants('a', 3, gang(2))], role: inX(2), demand: '2 a' },
  { when: 'another role is below its guarantee', applicants: [wants('a', 3, { role: rolePath('other') })], role: { guarantees: { cpus: 9000 } }, demand: '3 a' },
])('if $when, 10 placeholders are used as: $demand', ({ applicants, role, choices = [[X]], demand }) => {
  const quota = quotaUseOf({ agents: [], roles: [roleWith('web', role)], allocations: [], frameworks: [], filters: [] }, []);
  const found = decideNodeDemand(applicants, { quota, maxPods: 10, nowMs: 0, choicesOf: () => choices });
  expect(found.map(({ count, group, pools }) => `${count} ${group.jobKey}${pools ? ` in ${pools.map(({ name }) => name).join()}` : ''}`).join(', ')).toBe(demand);
  for (const { group, pools } of found.filter((each) => each.pools))
    expect(group.constraints.at(-1)).toEqual({ attribute: POOL_ATTRIBUTE, operator: 'In', values: pools?.map(({ name }) => name) });
});
