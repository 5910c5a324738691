import { expect, test } from '@jest/globals';
import { NO_AGENT, NOT_REPEATED } from '../../../common/model/guest.ts';
import { agentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { inPools, poolOf } from '../../../common/model/pools.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { cpuAgent, poolAgent } from '../../../test/support/placement/smallCluster.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../test/support/shareBooks.ts';
import { pendingFor, withSummary } from '../../../test/support/waits.ts';
import type { AllocatorAgent, RoleSpec } from '../allocator/types.ts';
import { NO_PROMISES, quotaLedgerOf } from '../capacity/quotaLedger.ts';
import { decideWaitDelay } from '../runtime/rules/decideStatusDelay.ts';
import { decidePendingReport } from './decidePendingReport.ts';
import { quotaUseOf } from './quotaChecks.ts';
import { Simulation } from './simulation.ts';

interface Row {
  readonly when: string;
  readonly agents?: readonly AllocatorAgent[];
  /** The agents that have nothing free. */
  readonly full?: string;
  readonly roles?: readonly RoleSpec[];
  readonly group?: Partial<TaskGroup>;
  /** The CPUs that are promised to other work, by its key. */
  readonly promised?: Readonly<Record<string, number>>;
  readonly summary: RegExp;
  readonly fits?: boolean;
  readonly heldBack?: readonly string[];
}

const POOLS = [poolAgent('A', 4, 'spot', 2), poolAgent('B', 4, 'gpu/a100', 1)];
const ONE = { cpus: 1000 };
const limitedIn = (names: string[], more: Partial<RoleSpec> = {}) => [
  roleWith('web', { pools: names.map((name) => ({ name, limits: ONE, guarantees: {} })), ...more }),
];
const GUARANTEE = [reclaiming('Guarantee'), roleWith('db', { guarantees: { cpus: 8000 } })];
const pinnedTo = (id: string) =>
  ({
    constraints: [{ attribute: 'hostname', operator: 'In', values: [id], perAgent: true }],
  }) as const;
const LIMITED = [roleWith('web', { limits: { cpus: 4000 } })];
const closed = (id: string, unschedulableReason: string) =>
  cpuAgent(id, 4, {}, { schedulable: false, unschedulableReason });
const REASONS = ['NodeNotReady', 'NodeCordoned', 'AgentFrozen', 'InMaintenance'];

// biome-ignore format: a table
test.each<Row>([
  { when: 'all its pools are at their limits', roles: limitedIn(['spot', 'gpu/a100']), summary: /^role web is at its limit in pool gpu\/a100: cpus limit 1, consumed 0, one instance needs 2; raise the Quota or stop other work of the role in that pool; role web is at its limit in pool spot/, heldBack: ['PoolLimit:gpu/a100', 'PoolLimit:spot'] },
  { when: 'one is, and the other is full', roles: limitedIn(['spot']), full: 'AB', summary: /^none of 2 nodes fits; .*; role web is at its limit in pool spot: [^;]*; raise[^;]*$/, heldBack: ['Insufficient:cpus', 'PoolLimit:spot'] },
  { when: 'one is, and the other has capacity', roles: limitedIn(['spot']), summary: /^1 of 2 nodes has capacity; waiting for its turn; [^;]*$/, fits: true },
  { when: 'the other pool is too small for it', agents: [poolAgent('A', 4, 'spot'), poolAgent('B', 1, 'gpu/a100')], roles: limitedIn(['spot']), summary: /^role web is at its limit in pool spot/ },
  { when: 'the limit of the cluster is reached too', roles: limitedIn(['spot'], { limits: ONE }), summary: /^role web is at its limit: .*; role web is at its limit in pool spot/ },
  { when: 'quota is promised', roles: LIMITED, promised: { 'Job/apps/a': 1, 'PodSet/apps/b': 2 }, summary: /; role web has 3 cpus .*, which counts as consumed; the largest part is for PodSet b, which has an admitted Pod without a node$/ },
  { when: 'two jobs are promised the same', roles: LIMITED, promised: { 'Job/apps/b': 2, 'Job/apps/a': 2, 'Job/apps/c': 2 }, summary: /the largest part is for Job a$/ },
  { when: 'the promise is to another namespace', roles: LIMITED, promised: { 'Job/secret/a': 3 }, summary: /the largest part is for work in another namespace$/ },
  { when: "the promise counts in its tier's limit", roles: [roleWith('web', { tierLimits: { production: { cpus: 4000 } } })], promised: { 'Job/apps/a': 3 }, summary: /limits tier production .*; role web has 3 cpus .* for Job a$/ },
  { when: 'its Quota was refused', roles: [roleWith('web', { limits: ONE, fault: { kind: 'refused' } as never })], summary: /; the Quota of web was refused, so it evicts nothing/ },
  { when: 'it lists pools that are missing', group: { constraints: [inPools(['spt', 'gpu/a10'])] }, summary: /; pool spt does not exist: .*spot.*; pool gpu\/a10 has no nodes \(the nearest name is gpu\/a100\)$/ },
  { when: 'its listed pools exist and are full', group: { constraints: [inPools(['spot', 'gpu/a100'])] }, full: 'AB', summary: /which lacks 2 cpus\)$/ },
  { when: 'another listed pool has capacity', group: { constraints: [inPools(['spt', 'spot'])] }, summary: /^(?!.*does not exist)/, fits: true },
  { when: 'a pool is too small for its gang', agents: [poolAgent('A', 5, 'spot'), poolAgent('B', 6, 'gpu/a100')], full: 'AB', group: { gang: { minCount: 3, choosesPool: true } }, summary: /nearest: B/, heldBack: ['Insufficient:cpus', 'Insufficient:cpus PoolTooSmall'] },
  { when: 'a budget keeps it from borrowing', roles: GUARANTEE, group: { tier: 'preemptible', protectedBy: 'pdb' }, summary: /lent only to tasks that can be evicted at any time, and PodDisruptionBudget pdb protects these; remove the budget, or give role web a guarantee$/ },
  { when: 'nothing would repeat it', roles: GUARANTEE, group: { tier: 'preemptible', protectedBy: NOT_REPEATED }, summary: /and no controller is known to repeat these/ },
  { when: 'it could not borrow anyway', roles: GUARANTEE, group: { protectedBy: 'pdb' }, summary: /^(?!.*lent only).*db/ },
  { when: 'a guarantee is kept for a framework', roles: [reclaiming('Guarantee'), roleWith('db', { guarantees: { cpus: 8000 }, isUnlent: true })], group: { tier: 'preemptible' }, summary: /set spec.taskSize of its Framework$/ },
  { when: 'its own node has capacity', group: pinnedTo('B'), summary: /^the node has free capacity; waiting for its turn$/, fits: true, heldBack: [] },
  { when: 'its own node is full', group: pinnedTo('B'), full: 'B', summary: /^the node has too little cpus free \(it lacks 2 cpus\)$/ },
  { when: 'its own node is too small', agents: [cpuAgent('A', 4), cpuAgent('B', 1)], group: pinnedTo('B'), summary: /^the node is too small for 2 cpus even when empty/ },
  { when: 'its only allowed node is too small, and its role at its limit', agents: [cpuAgent('A', 4), cpuAgent('B', 1)], roles: [roleWith('web', { limits: ONE })], group: { constraints: [{ attribute: 'hostname', operator: 'In', values: ['B'] }] }, summary: /^none of 2 nodes fits; .*; 1 node is too small$/ },
  { when: 'there are many obstacles', agents: [...REASONS.map((reason, at) => closed(`n${at}`, reason)), cpuAgent('A', 4), cpuAgent('B', 1), cpuAgent('C', 1)], full: 'A', summary: /nearest: A.*; 2 nodes are too small; 1 node has other obstacles$/ },
])('the report on a task of 2 CPUs if $when', ({ agents = POOLS, full = '', roles = [], group: more, promised = {}, summary, fits = false, heldBack }) => {
  const group = waitingGroup({ cpus: 2000 }, more);
  const starts = Object.entries(promised).map(([jobKey, cpus]) => ({ ...group, jobKey, instance: 0, agent: agentId(jobKey.startsWith('PodSet') ? NO_AGENT : 'A'), resources: { cpus: cpus * 1000 }, replaces: [] }));
  const ledger = quotaLedgerOf({ roles, holds: [], factsOf: () => undefined }, { ...NO_PROMISES, starts });
  const objects = [{ metadata: { name: 'spot' }, spec: { selector: { spot: 'true' } } }, { metadata: { name: 'gpu' }, spec: { byLabel: 'model' } }] as PoolObject[];
  const simulation = new Simulation({
    hosts: agents.map((agent) => ({ agent, role: group.role, resources: full.includes(agent.id) ? {} : agent.total, revocable: {} })),
    attributesOf: (id) => agents.find((agent) => agent.id === id)?.attributes ?? {},
    agentsOfJob: () => [],
    quota: quotaUseOf({ agents, roles, allocations: [], frameworks: [], filters: [] }, ledger),
    knownPools: () => ({ objects, withAgents: agents.map(poolOf) }),
  });
  const report = withSummary(decidePendingReport(simulation, group));
  expect(report).toMatchObject({ summary: expect.stringMatching(summary), fits });
  if (heldBack) expect(report.heldBack.map(({ check, cause }) => [check, cause ?? []].flat().join(' ')).toSorted()).toEqual(heldBack);
});

test.each<[string, string, readonly RoleSpec[]]>([
  ['the limit of a role', 'remarks', [roleWith('web', { limits: ONE })]],
  ['its limits in the pools', 'remarks', limitedIn(['spot', 'gpu/a100'])],
  ['full nodes', 'state', []],
])('behind %s, another failed check is a change of the kind "%s"', (_cause, kind, roles) => {
  const group = waitingGroup({ cpus: 2000 });
  const simulation = new Simulation({
    hosts: POOLS.map((agent) => ({ agent, role: group.role, resources: {}, revocable: {} })),
    attributesOf: (id) => POOLS.find((agent) => agent.id === id)?.attributes ?? {},
    agentsOfJob: () => [],
    quota: quotaUseOf({ agents: POOLS, roles, allocations: [], frameworks: [], filters: [] }, []),
  });
  const { causes } = decidePendingReport(simulation, group);
  const failing = (check: string) => ({
    pending: {
      instances: 1,
      since: '',
      ...pendingFor(...causes),
      heldBack: [{ check, agents: 1 }],
    },
  });
  expect(decideWaitDelay(failing('Insufficient:cpus'), failing('Taint'))?.kind).toBe(kind);
});
