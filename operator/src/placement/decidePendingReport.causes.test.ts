import { expect, test } from '@jest/globals';
import { NAMESPACE_PROTECT_STATEFUL } from '../../../common/model/guest.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { cpus, guaranteed } from '../../../test/support/handBooks.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import {
  closedAgent,
  type SmallSetting,
  simulate,
  taintedAgent,
} from '../../../test/support/placement/simulate.ts';
import {
  cpuAgent,
  cpuTask,
  poolAgent,
  reservedAgent,
  withRules,
} from '../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../test/support/shareBooks.ts';
import { anyCause, withSummary } from '../../../test/support/waits.ts';
import { UNCOUNTED } from './countAgents.ts';
import {
  completeReport,
  decidePendingReport,
  type PendingReport,
  type PreemptionNotes,
  reportIntervalMs,
} from './decidePendingReport.ts';

interface Row extends SmallSetting {
  readonly when: string;
  readonly cluster?: ReturnType<typeof handCluster>;
  readonly group?: Partial<TaskGroup>;
  readonly notes?: PreemptionNotes;
  readonly says: readonly string[];
  readonly fits?: boolean;
  readonly heldBack?: PendingReport['heldBack'];
}

const MIB = 2 ** 20;
const [A, B] = [cpuAgent('A', 4), cpuAgent('B', 4)];
const FULL = [cpuTask('t', 3, 'A')];
const ONLY = 'the only node does not fit';
const LACKS = '1 node has too little cpus free (nearest: A, which lacks 1 cpus)';
const KEPT = '1 node has free capacity that is guaranteed to role db';
const WHY_NOT = { whyNotPreempting: () => [anyCause('no victims')] };
const only = (operator: 'In' | 'NotIn', id: string, perAgent?: true) => ({
  constraints: [{ attribute: 'hostname', operator, values: [id], ...(perAgent && { perAgent }) }],
});
const inPoolA = (path: string, count: number) =>
  roleWith(path, { pools: [{ name: 'a', guarantees: cpus(count), limits: {} }] });
const closed = (...reasons: string[]) =>
  reasons.map((reason, at) => closedAgent(cpuAgent(`n${at}`, 4), reason));
const GANG = { gang: { minCount: 3, choosesPool: true } } as const;

/** Two agents of which these CPUs and MiB are used. The task needs all of an agent. */
const using = (...used: [number, number][]) => ({
  agents: ['A', 'B'].map((id) => agentWith(id, { cpus: 4000, mem: 4000 * MIB })),
  tasks: used.map(([cpu, mem], at) =>
    runningTask('t', { cpus: cpu, mem: mem * MIB }, { agent: at ? 'B' : 'A' }),
  ),
  group: { resources: { cpus: 4000, mem: 4000 * MIB } },
});
const nearest = (text: string) => [
  'none of 2 nodes fits',
  `2 nodes have too little cpus free (nearest: ${text})`,
];

// biome-ignore format: a table
test.each<Row>([
  { when: 'all nodes have capacity', agents: [A, B], notes: WHY_NOT, says: ['2 of 2 nodes have capacity', 'waiting for its turn'], fits: true, heldBack: [] },
  { when: 'it cannot preempt', tasks: FULL, notes: WHY_NOT, says: [ONLY, LACKS, 'no victims'] },
  { when: 'victims are stopping', tasks: FULL, notes: { ...WHY_NOT, roomBeingMade: anyCause('stopping') }, says: ['stopping', ONLY, LACKS] },
  { when: 'it is too large for anything else to matter', agents: [cpuAgent('A', 1), cpuAgent('B', 1.5)], notes: WHY_NOT, says: ['no node has 2 cpus even when empty', 'the largest has 1500m', 'ask for less cpus or add a larger node'] },
  { when: 'one MiB is nearer than two milli-CPUs', ...using([12, 1], [10, 2]), says: nearest('B, which lacks 10m cpus, 2Mi mem') },
  { when: 'one milli-CPU is nearer than two MiB', ...using([10, 3], [11, 1]), says: nearest('B, which lacks 11m cpus, 1Mi mem') },
  { when: 'two nodes are equally near', ...using([10, 2], [11, 1]), says: nearest('A, which lacks 10m cpus, 2Mi mem') },
  { when: 'a closed node is not selected anyway', agents: [A, closedAgent(B)], tasks: FULL, group: only('In', 'A'), says: ['none of 2 nodes fits', '1 node breaks the constraint on hostname', LACKS] },
  { when: 'there are more causes than rows', agents: [A, B, ...closed('NodeNotReady', 'NodeNotReady', 'NodeNotReady', 'NodeCordoned', 'AgentFrozen', 'InMaintenance')], tasks: FULL, group: only('NotIn', 'B'), says: ['none of 8 nodes fits', '3 nodes are not ready', '1 node is frozen (spec.freeze)', '1 node is in a maintenance window', LACKS, '2 nodes have other obstacles'] },
  { when: 'it excludes the nodes that have an instance', agents: [A, B], group: only('NotIn', 'B', true), says: ['1 of 2 nodes has capacity', 'waiting for its turn', '1 node already has an instance of the job'], fits: true },
  { when: 'its own node is closed', agents: [A, closedAgent(B)], group: only('In', 'B', true), says: ['the node is cordoned'], heldBack: [{ check: 'NodeCordoned', agents: 1 }] },
  { when: 'only a reservation avoids a guarantee', agents: [A, reservedAgent('B', 2, 2)], roles: [guaranteed('db', 4)], says: ['1 of 2 nodes has capacity', 'waiting for its turn', KEPT], fits: true },
  { when: 'only a tainted node avoids it', agents: [A, { ...taintedAgent(B), taints: [] }], roles: [guaranteed('db', 4)], says: ['1 of 2 nodes has capacity', 'waiting for its turn', KEPT], fits: true },
  { when: 'only another pool avoids it', agents: [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b')], roles: [inPoolA('db', 3)], says: ['1 of 2 nodes has capacity', 'waiting for its turn', `${KEPT} in pool a`], fits: true },
  { when: 'a pool has a guarantee too', agents: [poolAgent('A', 4, 'a')], roles: [guaranteed('db', 3), inPoolA('ops', 3)], says: [ONLY, KEPT, 'free capacity is also guaranteed to role ops in pool a'] },
  { when: 'its namespace protects it', roles: [reclaiming('Guarantee'), guaranteed('db', 3)], group: { tier: 'preemptible', protectedBy: NAMESPACE_PROTECT_STATEFUL }, says: [ONLY, KEPT, `that capacity is lent only to tasks that can be evicted at any time, and the label ${NAMESPACE_PROTECT_STATEFUL} of their namespace protects these`, 'give role web a guarantee'] },
  { when: 'it could not borrow a guarantee that a framework keeps', roles: [reclaiming('Guarantee'), { ...guaranteed('db', 3), isUnlent: true }], says: [ONLY, KEPT] },
  { when: 'its gang would just fit in an empty pool', agents: [A, cpuAgent('B', 2)], tasks: [...FULL, cpuTask('u', 2, 'B')], group: GANG, says: nearest('A, which lacks 1 cpus') },
  { when: 'it would not', agents: [A, closedAgent(cpuAgent('B', 1))], tasks: FULL, group: GANG, says: ['none of 2 nodes fits', '1 node is in a pool that is too small for the gang', '1 node is too small'], heldBack: [{ check: 'NodeCordoned', agents: 1 }, { check: 'Insufficient:cpus', cause: 'PoolTooSmall', agents: 1 }] },
  { when: 'its gang may span pools', tasks: FULL, group: { gang: { minCount: 3 } }, says: [ONLY, LACKS] },
  { when: 'a framework keeps a guarantee that it could borrow', roles: [reclaiming('Guarantee'), { ...guaranteed('db', 3), isUnlent: true }], group: { tier: 'preemptible' }, says: [ONLY, KEPT, 'that capacity is not lent while a framework of that role asks for offers without saying what it needs', 'set spec.taskSize of its Framework'] },
  { when: 'a reservation avoids one of two limits', agents: [A, reservedAgent('B', 4, 2)], roles: [roleWith('web', { limits: cpus(2), tierLimits: { production: cpus(2) } })], tasks: [cpuTask('t', 1, 'A', { role: 'web', tier: 'production' })], says: ['the quota of role web limits tier production of role web to cpus 2: its tasks hold 1 and one more needs 2', 'raise spec.tierLimits or stop other tasks of the tier'] },
  { when: 'no node that is large enough would lend so much', agents: [{ ...A, mostLentCpu: 400 }, { ...cpuAgent('B', 1), mostLentCpu: 0 }], group: { revocable: cpus(1) }, says: ['no node may offer 1 cpus even when idle, so waiting does not help', 'the most is 400m', 'ask for less, raise spec.overcommit.maxRevocableCpuPercent of an Agent, or use another tier'] },
  { when: 'its selector allows only a small node, and its role is at its limit', agents: [A, cpuAgent('B', 1)], cluster: handCluster([{ name: 'A' }, { name: 'B', labels: { disk: 'ssd' } }], []), roles: [roleWith('web', { limits: cpus(1) })], group: withRules({ nodeSelector: { disk: 'ssd' } }), says: ['none of 2 nodes fits', '1 node is not selected by nodeSelector or nodeAffinity of the template', '1 node is too small'] },
  { when: 'its pool is at its limit, and has a closed node and a reservation', agents: [poolAgent('A', 4, 'a'), closedAgent(poolAgent('C', 4, 'a')), { ...reservedAgent('R', 1, 1), pool: { ...DEFAULT_POOL, name: 'a' } }, reservedAgent('X', 1, 1)], roles: [roleWith('web', { pools: [{ name: 'a', guarantees: {}, limits: cpus(1) }] })], says: ['role web is at its limit in pool a: cpus limit 1, consumed 1, one instance needs 2', 'raise the Quota or stop other work of the role in that pool', 'Reservations (r-R) keep 1 cpus in pool a for role web and its sub-roles, which counts as consumed even when idle, so shrink those that it does not need'], heldBack: [{ check: 'PoolLimit:a', agents: 2 }, { check: 'Insufficient:cpus', agents: 1, nearestAgent: 'X', shortfall: { cpus: '1' } }, { check: 'NodeCordoned', agents: 1 }] },
  { when: 'two guarantees need its own node', agents: [poolAgent('A', 4, 'a')], roles: [guaranteed('db', 3), inPoolA('ops', 3)], group: only('In', 'A', true), says: ['the node has free capacity that is guaranteed to role db', 'free capacity is also guaranteed to role ops in pool a'] },
])('the report on a task if $when', ({ group, notes, says, fits = false, heldBack = expect.any(Array), ...setting }) => {
  expect(withSummary(decidePendingReport(simulate(setting), waitingGroup(cpus(2), group), notes))).toEqual({ summary: says.join('; '), fits, heldBack });
});

test('a task that is known to fit waits for its turn', () => {
  expect(withSummary(completeReport(UNCOUNTED, undefined, WHY_NOT))).toEqual({
    fits: true,
    summary: 'waiting for its turn',
    heldBack: [],
  });
});

test('a report is refreshed every 10 s, and less often in a large cluster', () => {
  expect([1, 5000].map(reportIntervalMs)).toEqual([10_000, 60_000]);
});
