import { describe, expect, test } from '@jest/globals';
import type { Resources } from '../../../../common/model/resources.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { isHopeless, judgeQuotas } from './judgeQuotas.ts';

interface Shape {
  readonly guarantees?: string;
  readonly limits?: string;
  readonly force?: boolean;
  /**
   * Amounts already in effect from an older generation. 'same' means that the current spec is in
   * effect.
   */
  readonly holds?: 'same' | { readonly guarantees?: string; readonly limits?: string };
  readonly made?: number;
}

const cpus = (amount: string | undefined) => (amount === undefined ? undefined : { cpus: amount });

function quota(role: string, shape: Shape): QuotaObject {
  const { holds, made = 0 } = shape;
  const inEffect =
    holds === 'same'
      ? { generation: 2 }
      : {
          generation: 1,
          guarantees: cpus(holds?.guarantees) ?? {},
          limits: cpus(holds?.limits) ?? {},
        };
  return {
    metadata: { name: role, generation: 2, creationTimestamp: `2026-01-01T00:00:0${made}Z` },
    spec: {
      role,
      ...(shape.guarantees === undefined ? {} : { guarantees: { cpus: shape.guarantees } }),
      ...(shape.limits === undefined ? {} : { limits: { cpus: shape.limits } }),
      ...(shape.force === undefined ? {} : { force: shape.force }),
    },
    ...(holds === undefined ? {} : { status: { inEffect } }),
  };
}

interface Situation {
  readonly quotas: { readonly [role: string]: Shape };
  readonly consumed?: { readonly [role: string]: Resources };
}

/** Returns the fault of each role whose quota is refused. The agents have 8 CPUs. */
function faults({ quotas, consumed }: Situation): { [role: string]: string } {
  const objects = Object.entries(quotas).map(([role, shape]) => quota(role, shape));
  const roles = objects.map(({ metadata, spec }) => ({ metadata, spec: { path: spec.role } }));
  const verdicts = judgeQuotas({
    table: roleTableOf(roles, objects),
    consumed: new Map(Object.entries(consumed ?? {})),
    capacity: { cpus: 8000 },
  });
  return Object.fromEntries(
    [...verdicts].flatMap(([name, verdict]) =>
      verdict.kind === 'refused' ? [[name, `${verdict.reason}: ${verdict.message}`]] : [],
    ),
  );
}

describe('a limit', () => {
  const consumed = { eng: { cpus: 5000 } };
  test.each<[string, Situation, { [role: string]: string }]>([
    ['equal to the consumption is accepted', { quotas: { eng: { limits: '5' } }, consumed }, {}],
    [
      'below the consumption is refused',
      { quotas: { eng: { limits: '3' } }, consumed },
      {
        eng: 'LimitBelowConsumption: limits.cpus 3 is below the 5 that role eng already consumes; raise the limit, free 2 cpus (for example by stopping Pods), or set spec.force to true, which lets Mezzo evict the excess for Pods that wait',
      },
    ],
    [
      'that is raised is accepted even if it is still below the consumption',
      { quotas: { eng: { limits: '3', holds: { limits: '2' } } }, consumed },
      {},
    ],
    ['that is forced is accepted', { quotas: { eng: { limits: '3', force: true } }, consumed }, {}],
    [
      'that is already in effect is not checked again',
      { quotas: { eng: { limits: '3', holds: 'same' } }, consumed },
      {},
    ],
    [
      'below the guarantees of its sub-roles is refused',
      { quotas: { 'eng/web': { guarantees: '4', holds: 'same' }, eng: { limits: '3' } } },
      {
        eng:
          'BelowGuaranteesOfChildren: limits.cpus 3 is below the 4 guaranteed to the roles below eng; make it at least 4, ' +
          'lower their guarantees, or set spec.force',
      },
    ],
  ])('%s', (_sentence, given, expected) => {
    expect(faults(given)).toEqual(expected);
  });
});

describe('a guarantee', () => {
  test.each<[string, Situation, { [role: string]: string }]>([
    ['equal to the total capacity is accepted', { quotas: { eng: { guarantees: '8' } } }, {}],
    [
      'is refused if it exceeds the capacity together with the guarantees in effect',
      { quotas: { eng: { guarantees: '6' }, ops: { guarantees: '4', holds: 'same' } } },
      {
        eng:
          'GuaranteesAboveCapacity: guarantees.cpus of all roles add up to 10 including this quota, but the live nodes have only 8; lower ' +
          'guarantees by 2, add nodes, or set spec.force',
      },
    ],
    [
      'that is lowered is accepted regardless of other guarantees',
      {
        quotas: {
          eng: { guarantees: '6', holds: { guarantees: '7' } },
          ops: { guarantees: '4', force: true },
        },
      },
      {},
    ],
    [
      'within the guarantee of its parent is not counted twice',
      { quotas: { eng: { guarantees: '8', holds: 'same' }, 'eng/web': { guarantees: '5' } } },
      {},
    ],
    [
      'is refused if it exceeds the parent guarantee together with its siblings',
      {
        quotas: {
          eng: { guarantees: '4', limits: '8', holds: 'same' },
          'eng/a': { guarantees: '3', holds: 'same' },
          'eng/b': { guarantees: '2' },
        },
      },
      {
        'eng/b':
          'GuaranteesAboveParent: guarantees.cpus of the roles below eng add up to 5 including this quota, but guarantees.cpus of eng is 4; ' +
          'lower this guarantee by 1, raise the quota of eng, or set spec.force',
      },
    ],
    [
      'above the limit of an ancestor is refused',
      { quotas: { eng: { limits: '2', holds: 'same' }, 'eng/a/b': { guarantees: '3' } } },
      {
        'eng/a/b': expect.stringContaining(
          'GuaranteesAboveParent: guarantees.cpus of the roles below eng add up to 3 including this quota, but limits.cpus of eng is 2;',
        ) as unknown as string,
      },
    ],
    [
      'of a parent is refused if it is below the guarantees of its children',
      { quotas: { eng: { guarantees: '3' }, 'eng/a': { guarantees: '4', holds: 'same' } } },
      {
        eng: expect.stringContaining(
          'BelowGuaranteesOfChildren: guarantees.cpus 3',
        ) as unknown as string,
      },
    ],
  ])('%s', (_sentence, given, expected) => {
    expect(faults(given)).toEqual(expected);
  });

  test('is accepted only for the older of two new quotas that do not fit together', () => {
    const [older, newer] = [
      { guarantees: '5', made: 1 },
      { guarantees: '5', made: 2 },
    ];
    expect(Object.keys(faults({ quotas: { a: newer, b: older } }))).toEqual(['a']);
    expect(Object.keys(faults({ quotas: { a: older, b: newer } }))).toEqual(['b']);
  });
  test('does not block other guarantees if it was refused', () => {
    const refused = { guarantees: '20', holds: {}, made: 1 };
    expect(
      Object.keys(faults({ quotas: { a: refused, b: { guarantees: '8', made: 2 } } })),
    ).toEqual(['a']);
  });
});

test.each<[string, string, number, boolean]>([
  ['was only refused, and exceeds the cluster', '9', 0, true],
  ['was only refused, but may fit now', '8', 0, false],
  ['exceeds the cluster, but has former amounts in effect', '9', 1, false],
])('whether others are judged without a quota that %s', (_name, guarantees, generation, is) => {
  const object = { ...quota('web', { guarantees }), status: { inEffect: { generation } } };
  const table = roleTableOf([{ metadata: { name: 'web' }, spec: { path: 'web' } }], [object]);
  expect(isHopeless({ table, consumed: new Map(), capacity: { cpus: 8000 } }, object)).toBe(is);
});
