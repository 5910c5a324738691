import { expect, test } from '@jest/globals';
import { frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import { agentWith, roleWith } from '../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../test/support/shareBooks.ts';
import { blockingGuarantee } from './guaranteeCheck.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';
import { consumptionOf } from './quotaCheck.ts';
import type { RoleSpec } from './types.ts';

/** The only agent has 12 CPUs, of which 8 are guaranteed to the idle role `p/owner`. */
interface Row {
  readonly name: string;
  readonly policies: readonly RoleSpec[];
  /** The CPUs of preemptible tasks, by role. */
  readonly running?: Readonly<Record<string, number>>;
  readonly role: string;
  readonly tier: Tier;
  readonly gets: number;
}

const [TOP, PARENT] = [reclaiming('Guarantee'), reclaiming('Guarantee', 'p')];

test.each<Row>([
  {
    name: 'a guarantee stays free by default',
    policies: [],
    role: 'p/b',
    tier: 'preemptible',
    gets: 4,
  },
  { name: 'a sibling borrows it', policies: [PARENT], role: 'p/b', tier: 'preemptible', gets: 12 },
  {
    name: 'production does not borrow',
    policies: [PARENT],
    role: 'p/b',
    tier: 'production',
    gets: 4,
  },
  {
    name: 'an outsider does not borrow without reclaim at its level',
    policies: [PARENT],
    role: 'c',
    tier: 'preemptible',
    gets: 4,
  },
  {
    name: 'an outsider does not borrow across a gap',
    policies: [TOP],
    role: 'c',
    tier: 'preemptible',
    gets: 4,
  },
  {
    name: 'an outsider borrows if both levels reclaim',
    policies: [TOP, PARENT],
    role: 'c',
    tier: 'preemptible',
    gets: 12,
  },
  {
    name: 'the capacity of borrowers keeps the guarantee',
    policies: [PARENT],
    running: { 'p/b': 7 },
    role: 'c',
    tier: 'production',
    gets: 4,
  },
  {
    name: 'the capacity of tasks that cannot be reclaimed does not',
    policies: [PARENT],
    running: { d: 3 },
    role: 'c',
    tier: 'production',
    gets: 1,
  },
  {
    name: "an outsider's borrowed capacity keeps the guarantee for a sibling's production",
    policies: [TOP, PARENT],
    running: { d: 7 },
    role: 'p/b',
    tier: 'production',
    gets: 4,
  },
  {
    name: 'the capacity of each borrower counts once',
    policies: [TOP, PARENT],
    running: { 'p/c': 3, d: 4 },
    role: 'p/b',
    tier: 'production',
    gets: 4,
  },
  {
    name: "an outsider's capacity does not keep it without reclaim at its level",
    policies: [PARENT],
    running: { d: 3 },
    role: 'p/b',
    tier: 'production',
    gets: 1,
  },
  {
    name: "an outsider's capacity does not keep it across a gap",
    policies: [TOP],
    running: { d: 3 },
    role: 'p/b',
    tier: 'production',
    gets: 1,
  },
  {
    name: "an outsider's capacity does not keep it below a limit of the parent",
    policies: [TOP, { ...PARENT, limits: { cpus: 10 } }],
    running: { d: 7 },
    role: 'p/b',
    tier: 'production',
    gets: 2,
  },
  {
    name: "the owner's own tasks are no borrowers",
    policies: [TOP, PARENT],
    running: { 'p/owner': 3 },
    role: 'c',
    tier: 'production',
    gets: 4,
  },
])(
  '$name, in offers and in the check of one task',
  ({ policies, running = {}, tier, gets, ...row }) => {
    const [role, framework] = [rolePath(row.role), frameworkId('any')];
    const roles = [...policies, roleWith('p/owner', { guarantees: { cpus: 8 } })];
    const agent = agentWith('A', { cpus: 12 });
    const allocations = Object.entries(running).map(
      ([path, cpus]) =>
        ({
          agent: agent.id,
          framework,
          role: rolePath(path),
          resources: { cpus },
          revocable: {},
          kind: 'task',
          tier: 'preemptible',
        }) as const,
    );

    const allocator = new IncrementalAllocator({
      minAllocatable: [],
      mode: 'mezzo',
      fairnessExclude: [],
    });
    allocator.setAgent(agent.id, { agent, allocations });
    allocator.setRoles(roles);
    allocator.setFramework({
      id: framework,
      roles: [role],
      suppressedRoles: [],
      active: true,
      capabilities: { revocable: false, gpu: false },
      tiers: [tier],
    });
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    while (!run.step(100));
    expect(run.take().map(({ resources }) => resources)).toEqual([{ cpus: gets }]);

    const free = Object.values(running).reduce((left, cpus) => left - cpus, 12);
    const consumption = consumptionOf({
      agents: [agent],
      roles,
      allocations,
      frameworks: [],
      filters: [],
    });
    const room = { consumption, free: { cpus: free }, isPreemptible: tier === 'preemptible' };
    expect(blockingGuarantee(room, role, { cpus: gets })).toBeNull();
    expect(blockingGuarantee(room, role, { cpus: gets + 1 })?.role).toBe(
      gets < free ? 'p/owner' : undefined,
    );
  },
);
