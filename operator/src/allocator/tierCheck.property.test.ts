import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { TIERS } from '../../../common/model/job.ts';
import {
  add,
  amountOf,
  isEmpty,
  type Resources,
  resources,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { loadSnapshot } from '../../../test/support/snapshotAllocator/loadSnapshot.ts';
import { type TierTask, tierExcesses, tierUseOf } from './tierCheck.ts';
import type { Allocation, RoleSpec } from './types.ts';

const ROLES = ['a', 'a/b', 'a/b/c', 'a/d', 'e', '*'].map(rolePath);
const OPTIONS = { mode: 'mezzo' as const, minAllocatable: [], fairnessExclude: [], nowMs: 0 };

const amounts = (most: number): fc.Arbitrary<Resources> =>
  fc.record({ cpus: fc.nat(most), mem: fc.nat(most) }).map(resources);
const task = fc.record({
  role: fc.constantFrom(...ROLES),
  tier: fc.constantFrom(...TIERS),
  resources: amounts(4),
  revocable: amounts(2),
  // One of these two agents does not exist.
  agent: fc.constantFrom('A1', 'A2').map(agentId),
});
const limits = fc.record({ cpus: fc.nat(12), mem: fc.nat(12) }, { requiredKeys: [] });
const specs: fc.Arbitrary<readonly RoleSpec[]> = fc.subarray(ROLES).chain((paths) =>
  fc.tuple(
    ...paths.map((path) =>
      fc
        .record(
          { production: limits, preemptible: limits, revocable: limits },
          { requiredKeys: [] },
        )
        .map((tierLimits) => ({
          path,
          weightMilli: 1000,
          guarantees: {},
          limits: {},
          tierLimits: tierLimits as never,
        })),
    ),
  ),
);

const allocationOf = (placed: TierTask & Pick<Allocation, 'agent'>): Allocation =>
  ({ ...placed, framework: frameworkId('F'), kind: 'task' }) as Allocation;

const load = (
  roles: readonly RoleSpec[],
  tasks: readonly (TierTask & Pick<Allocation, 'agent'>)[],
) =>
  loadSnapshot(
    {
      agents: [
        {
          id: agentId('A1'),
          total: { cpus: 100, mem: 100 },
          revocable: { cpus: 100, mem: 100 },
          reservations: [],
          attributes: {},
          schedulable: true,
          hasGpus: false,
        },
      ],
      roles,
      frameworks: [],
      allocations: tasks.map(allocationOf),
      filters: [],
    },
    OPTIONS,
  );

describe('tier limits in tierCheck and in the ledger', () => {
  test('both report the same usage for every tier of every role', () => {
    fc.assert(
      fc.property(specs, fc.array(task), (roles, tasks) => {
        const use = tierUseOf(tasks);
        const { ledger } = load(roles, tasks);
        const { space, tiers } = ledger;
        for (const path of ROLES)
          for (const [at, tier] of TIERS.entries()) {
            const column = tiers.used[at]?.data ?? new Float64Array(0);
            const row = ledger.roles.find(path);
            const used = row === undefined ? {} : space.write(column, row * space.stride);
            expect(used).toEqual(use.get(path)?.[tier] ?? {});
          }
      }),
    );
  });

  test('both accept a new task, or both reject it for the same role and resource', () => {
    fc.assert(
      fc.property(specs, fc.array(task), task, (roles, tasks, more) => {
        fc.pre(!isEmpty(add(more.resources, more.revocable)));
        const { ledger } = load(roles, tasks);
        ledger.acquireRole(more.role);
        const extra = add(more.resources, more.revocable);
        const tier = TIERS.indexOf(more.tier);
        const broken = pathAndAncestors(more.role).flatMap((role) =>
          ledger.space.names
            .filter((name, k) => {
              const row = ledger.roles.find(role) as number;
              return amountOf(extra, name) > ledger.tiers.left(row, tier, k);
            })
            .map((resource) => ({ role, resource })),
        );
        const counted = tierExcesses(roles, tierUseOf(tasks), more)[0] ?? null;
        expect(counted?.role).toBe(broken[0]?.role);
        expect(counted?.resource).toBe(broken[0]?.resource);
      }),
    );
  });
});
