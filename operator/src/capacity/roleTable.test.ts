import { describe, expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { roleTableOf } from './roleTable.ts';

const role = (
  name: string,
  path: string,
  more: { readonly made?: string; readonly weight?: number; readonly gone?: boolean } = {},
): RoleObject => ({
  metadata: {
    name,
    creationTimestamp: more.made ?? '2026-01-01T00:00:00Z',
    ...(more.gone === true ? { deletionTimestamp: '2026-01-01T01:00:00Z' } : {}),
  },
  spec: { path, ...(more.weight === undefined ? {} : { weight: more.weight }) },
});
const quota = (name: string, path: string, limits: QuotaObject['spec']['limits']): QuotaObject => ({
  metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { role: path, limits },
});

describe('roles and quotas by path', () => {
  test('the default role always exists, with weight 1', () => {
    expect(roleTableOf([], []).specs).toEqual([
      { path: '*', weightMilli: 1000, guarantees: {}, limits: {} },
    ]);
  });
  test.each([
    [1.5, 1500],
    [0.001, 1],
    [1.001, 1001],
    [4.35, 4350],
  ])('weight %s converts to %s thousandths without rounding errors', (weight, weightMilli) => {
    const { specs } = roleTableOf([role('web', 'web', { weight })], []);
    expect(specs.find((spec) => spec.path === 'web')?.weightMilli).toBe(weightMilli);
  });
  test('a Quota applies to the Role with the same path, and a path that has only a Quota is also listed', () => {
    const table = roleTableOf(
      [role('web', 'eng/web', { weight: 3 })],
      [quota('q', 'eng/web', { cpus: '2', mem: '0' }), quota('r', 'research', { cpus: 4 })],
    );
    expect(table.specs).toEqual([
      { path: '*', weightMilli: 1000, guarantees: {}, limits: {} },
      { path: 'eng/web', weightMilli: 3000, guarantees: {}, limits: { cpus: 2000, mem: 0 } },
      { path: 'research', weightMilli: 1000, guarantees: {}, limits: { cpus: 4000 } },
    ]);
  });
});

describe('two objects with the same path', () => {
  test.each<[string, readonly RoleObject[], string, string]>([
    [
      'the older object applies',
      [role('new', 'web', { made: '2026-01-02T00:00:00Z' }), role('old', 'web')],
      'old',
      'new',
    ],
    ['at equal age the first by name applies', [role('b', 'web'), role('a', 'web')], 'a', 'b'],
  ])('%s, and the other is marked as shadowed', (_sentence, roles, winner, loser) => {
    const table = roleTableOf(roles, []);
    expect(table.roleOf.get(rolePath('web'))?.metadata.name).toBe(winner);
    expect([...table.shadowed]).toEqual([[`Role/${loser}`, winner]]);
  });
  test('an object that is being deleted is ignored', () => {
    const table = roleTableOf(
      [role('old', 'web', { gone: true }), role('new', 'web', { made: '2026-01-02T00:00:00Z' })],
      [],
    );
    expect(table.roleOf.get(rolePath('web'))?.metadata.name).toBe('new');
    expect(table.shadowed.size).toBe(0);
  });
  test('a Role and a Quota with the same name do not shadow each other', () => {
    const table = roleTableOf([role('x', 'web')], [quota('x', 'web', { cpus: 1 })]);
    expect(table.shadowed.size).toBe(0);
  });
});

test('a new status keeps the list of policies, unless other values come into effect', () => {
  const [roles, asked] = [[role('web', 'web')], quota('web', 'web', { cpus: '1' })];
  const { specs } = roleTableOf(roles, [asked]);
  const written = { ...asked, status: { consumed: { cpus: '1' } } };
  expect(roleTableOf(roles, [written]).specs).toBe(specs);
  expect(roleTableOf(roles, [written]).quotaOf.get(rolePath('web'))).toBe(written);
  const refused = { ...asked, status: { inEffect: { generation: 7, limits: { cpus: '2' } } } };
  expect(roleTableOf(roles, [refused]).specs.at(-1)?.limits).toEqual({ cpus: 2000 });
});

test('a new Role leaves the other specs the same objects, except that of a Quota above it', () => {
  const ops = role('ops', 'ops');
  const eng = { ...quota('eng', 'eng', {}), spec: { role: 'eng', guarantees: { cpus: '2' } } };
  const [, engBefore, opsBefore] = roleTableOf([ops], [eng]).specs;
  const [, engAfter, , opsAfter] = roleTableOf([ops, role('web', 'eng/web')], [eng]).specs;
  expect(opsAfter).toBe(opsBefore);
  expect([engBefore?.guarantees, engAfter?.guarantees]).toEqual([{}, { cpus: 2000 }]);
});
