import { expect, test } from '@jest/globals';
import type { Replaced, Tier } from '../../../common/model/job.ts';
import { cpuTask, poolAgent } from '../../../test/support/placement/smallCluster.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import { wordsOf } from '../../../test/support/waits.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { taskAllocation } from '../capacity/snapshot.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { quotaUseOf, quotaVeto, replacedBy } from './quotaChecks.ts';

const [A, B] = [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b')];
const IN_A = cpuTask('web-a', 2, 'A', { role: 'web' });
const IN_B = cpuTask('web-b', 1, 'B', { role: 'web' });
const OPS_A = cpuTask('ops-a', 1, 'A', { role: 'ops' });
const OPS_B = cpuTask('ops-b', 1, 'B', { role: 'ops' });
const TASKS = [IN_A, IN_B, OPS_A, OPS_B];

const inA = (path: string, quota: Partial<Pick<RoleSpec, 'guarantees' | 'limits'>>) =>
  roleWith(path, { pools: [{ name: 'a', guarantees: {}, limits: {}, ...quota }] });
const LIMITED = inA('web', { limits: { cpus: 2000 } });
const GUARANTEED = inA('ops', { guarantees: { cpus: 2000 } });

interface Case {
  readonly role: RoleSpec;
  readonly agent?: typeof A;
  readonly pool?: string;
  readonly old?: TaskView;
}

/** Returns the veto of a task of one CPU of the role `web`. */
function vetoOf({ role, agent, pool, old }: Case) {
  const snapshot = {
    agents: [A, B],
    roles: [role],
    allocations: TASKS.map(taskAllocation),
    frameworks: [],
    filters: [],
  };
  const group = waitingGroup({ cpus: 1000 }, { tier: 'preemptible' });
  const replaces = old && replacedBy(group, old);
  return quotaVeto(quotaUseOf(snapshot, []), { ...group, pool, replaces, ...(agent && { agent }) });
}

// biome-ignore format: a table
test.each<Case & { rule: string; code?: string }>([
  { rule: 'a limit holds on a node of its pool', role: LIMITED, agent: A, code: 'RoleLimit' },
  { rule: 'a limit holds for its pool', role: LIMITED, pool: 'a', code: 'RoleLimit' },
  { rule: 'a limit does not hold in another pool', role: LIMITED, agent: B },
  { rule: 'a limit does not hold while the pool is open', role: LIMITED },
  { rule: 'tasks in other pools do not count', role: inA('web', { limits: { cpus: 3000 } }), agent: A },
  { rule: 'a successor takes over quota in its pool', role: LIMITED, agent: A, old: IN_A },
  { rule: 'a successor brings no quota from another pool', role: LIMITED, agent: A, old: IN_B, code: 'RoleLimit' },
  { rule: 'a guarantee keeps capacity in its pool', role: GUARANTEED, agent: A, code: 'HeldForGuarantee' },
  { rule: 'a guarantee keeps no capacity in another pool', role: GUARANTEED, agent: B },
  { rule: 'a guarantee that is met keeps no capacity', role: inA('ops', { guarantees: { cpus: 1000 } }), agent: A },
  { rule: 'a guarantee does not block a successor that needs no more', role: GUARANTEED, agent: A, old: IN_A },
])('in pools, $rule', ({ code, ...given }) => {
  const veto = vetoOf(given);
  expect(veto && [veto.code, veto.pool]).toEqual(code && [code, 'a']);
});

test('only the tasks of the role in that pool ease the limit of a pool', () => {
  const veto = vetoOf({ role: LIMITED, agent: A });
  expect(wordsOf(veto?.causes?.())).toMatch(
    /^role web is at its limit in pool a: .* in that pool$/,
  );
  expect(TASKS.filter((task) => veto?.isEasedBy(task))).toEqual([IN_A]);
});

test('any task in the pool eases its guarantee, but the room of a guaranteed one would be kept', () => {
  const veto = vetoOf({ role: GUARANTEED, agent: A });
  expect(veto?.detail).toBe('ops in pool a');
  expect([veto?.code, veto?.limitOf]).toEqual(['HeldForGuarantee', undefined]);
  expect(TASKS.filter((task) => veto?.isEasedBy(task))).toEqual([IN_A, OPS_A]);
  expect(TASKS.filter((task) => veto?.isFutile?.(task))).toEqual([OPS_A]);
});

// biome-ignore format: a table
test.each<[Tier, TaskView, Partial<Replaced> | undefined]>([
  ['preemptible', IN_A, { inRole: { cpus: 2000 }, inTier: { cpus: 2000 } }],
  ['preemptible', { ...IN_A, tier: 'production' }, { inRole: { cpus: 2000 }, inTier: undefined }],
  ['production', IN_A, undefined],
  ['preemptible', OPS_A, undefined],
])('a %s successor takes over quota only in its role, and from no lower tier (%#)', (tier, old, expected) => {
  expect(replacedBy({ role: IN_A.role, tier }, old)).toEqual(expected && expect.objectContaining(expected));
});
