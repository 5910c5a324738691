import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type {
  ConstraintPredicate,
  RoleConstraints,
} from '../../../common/model/offerConstraints.ts';
import { allocate } from '../../../test/support/snapshotAllocator/allocate.ts';
import { constraintsFault, meetsConstraints } from './offerConstraints.ts';
import type { AllocatorFramework } from './types.ts';

const AGENT = {
  attributes: { rack: 'r1', hostname: 'node-1', 'topology.kubernetes.io/zone': 'z1' },
};
const rack = (predicate: ConstraintPredicate, attribute = 'rack'): RoleConstraints => ({
  groups: [[{ selector: { attribute }, predicate }]],
});

describe('a single offer constraint', () => {
  test.each<[string, RoleConstraints, boolean]>([
    ['exists matches a present attribute', rack({ kind: 'exists' }), true],
    ['exists rejects an absent attribute', rack({ kind: 'exists' }, 'ssd'), false],
    ['notExists rejects a present attribute', rack({ kind: 'notExists' }), false],
    ['notExists matches an absent attribute', rack({ kind: 'notExists' }, 'ssd'), true],
    ['textEquals matches an equal value', rack({ kind: 'textEquals', value: 'r1' }), true],
    ['textEquals rejects a different value', rack({ kind: 'textEquals', value: 'r' }), false],
    [
      'textEquals rejects an absent attribute',
      rack({ kind: 'textEquals', value: '' }, 'ssd'),
      false,
    ],
    ['textNotEquals rejects an equal value', rack({ kind: 'textNotEquals', value: 'r1' }), false],
    [
      'textNotEquals matches an absent attribute',
      rack({ kind: 'textNotEquals', value: 'r1' }, 'ssd'),
      true,
    ],
    [
      'textMatches accepts a whole-value match',
      rack({ kind: 'textMatches', pattern: 'r[0-9]' }),
      true,
    ],
    ['textMatches rejects a partial match', rack({ kind: 'textMatches', pattern: 'r' }), false],
    [
      'textMatches rejects an absent attribute',
      rack({ kind: 'textMatches', pattern: '.*' }, 'ssd'),
      false,
    ],
    [
      'textNotMatches rejects a matching value',
      rack({ kind: 'textNotMatches', pattern: 'r.' }),
      false,
    ],
    [
      'textNotMatches matches an absent attribute',
      rack({ kind: 'textNotMatches', pattern: '.*' }, 'ssd'),
      true,
    ],
    [
      'exists ignores properties of Object.prototype',
      rack({ kind: 'exists' }, 'constructor'),
      false,
    ],
  ])('%s', (_name, constraints, expected) => {
    expect(meetsConstraints(AGENT, constraints)).toBe(expected);
  });
});

test('an agent must meet all constraints of at least one group', () => {
  const zone = {
    selector: { pseudo: 'ZONE' },
    predicate: { kind: 'textEquals', value: 'z1' },
  } as const;
  const host = {
    selector: { pseudo: 'HOSTNAME' },
    predicate: { kind: 'textEquals', value: 'x' },
  } as const;
  expect(meetsConstraints(AGENT, { groups: [[zone, host]] })).toBe(false);
  expect(meetsConstraints(AGENT, { groups: [[host], [zone]] })).toBe(true);
});

test.each<[RoleConstraints, string]>([
  [{ groups: [] }, 'no groups'],
  [{ groups: [[]] }, 'groups[0] is empty'],
  [
    rack({ kind: 'textMatches', pattern: '(?=x)' }),
    'groups[0].attribute_constraints[0]: not a pattern',
  ],
])('rejects the constraints %j', (constraints, why) => {
  expect(constraintsFault(constraints)).toContain(why);
});

describe('offer constraints in an allocation cycle', () => {
  const cycle = (more: Partial<AllocatorFramework>) =>
    allocate(
      {
        agents: ['r1', 'r2'].map((rackName) => ({
          id: agentId(`on-${rackName}`),
          total: { cpus: 500, mem: 2 ** 30 },
          revocable: {},
          reservations: [],
          attributes: { rack: rackName },
          schedulable: true,
          hasGpus: false,
        })),
        roles: [],
        frameworks: [
          {
            id: frameworkId('f'),
            roles: [rolePath('eng')],
            suppressedRoles: [],
            active: true,
            capabilities: { revocable: false, gpu: false },
            ...more,
          },
        ],
        allocations: [],
        filters: [],
      },
      { nowMs: 0, seed: 1, minAllocatable: [], mode: 'mezzo', fairnessExclude: [] },
    );

  test('only matching agents are offered, and the others are reported as ConstraintNotMet', () => {
    const plan = cycle({ constraints: { eng: rack({ kind: 'textEquals', value: 'r2' }) } });
    expect(plan.offers.map((offer) => offer.agent)).toEqual(['on-r2']);
    expect(plan.reasons).toMatchObject([{ check: 'ConstraintNotMet', agents: 1 }]);
  });

  test('constraints for another role have no effect', () => {
    const plan = cycle({ constraints: { ops: rack({ kind: 'notExists' }) } });
    expect(plan.offers).toHaveLength(2);
  });

  test("the role's minimum offer size overrides the framework's minimum", () => {
    expect(cycle({ minAllocatableByRole: { eng: [{ cpus: 501 }] } }).offers).toEqual([]);
    expect(
      cycle({ minAllocatable: [{ cpus: 501 }], minAllocatableByRole: { eng: [{ cpus: 1 }] } })
        .offers,
    ).toHaveLength(2);
  });
});
