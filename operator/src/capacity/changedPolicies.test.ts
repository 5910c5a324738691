import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { pathsByAge } from '../../../common/schema/givenRoles.ts';
import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import { type RoleTable, roleTableOf } from './roleTable.ts';

const PATHS = ['*', 'a', 'a-b', 'a/b', 'a/b/c', 'a/d', 'e', 'e/f', 'g', 'h/i'];
const GONE: RoleObject = { metadata: { name: 'gone' }, spec: { path: 'gone' } };

const contentsOf = (table: RoleTable) => ({
  ...table,
  roleOf: new Map(table.roleOf),
  quotaOf: new Map(table.quotaOf),
  permissions: pathsByAge(table.permissions).map((path) => table.permissions.get(path)?.spec),
  index: new Map(specsByPath(table.specs)),
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a table that follows changes equals a new one, seed %i',
  (seed) => {
    const rng = createSeededRng(String(seed));
    const path = () => PATHS[rng.int(PATHS.length)] as string;
    const [roles, quotas] = [new Map<string, RoleObject>(), new Map<string, QuotaObject>()];
    const tables = Array.from({ length: 120 }, () => {
      const name = `n${rng.int(6)}`;
      const metadata = {
        name,
        generation: 2,
        creationTimestamp: `2026-01-0${1 + rng.int(2)}T00:00:00Z`,
        ...(rng.int(10) === 0 && { deletionTimestamp: '2026-02-01T00:00:00Z' }),
      };
      const [role, quota, amounts] = [roles.get(name), quotas.get(name), { cpus: 1 + rng.int(3) }];
      const status = {
        inEffect: { generation: rng.int(3), limits: { cpus: String(amounts.cpus) } },
        roles: rng.int(3) === 0 ? [{ path: path() }] : [],
      };
      const changes = [
        () => roles.set(name, { metadata, spec: { path: path() } }),
        () => quotas.set(name, { metadata, spec: { role: path(), guarantees: amounts } }),
        () => role && roles.set(name, { ...role, status: {} }),
        () => role && roles.set(name, { ...role, metadata }),
        () => role && roles.set(name, { ...role, spec: { ...role.spec, weight: amounts.cpus } }),
        () => quota && quotas.set(name, { ...quota, status }),
        () => quota && quotas.set(name, { ...quota, spec: { ...quota.spec, limits: amounts } }),
        () => [roles, quotas][rng.int(2)]?.delete(name),
      ];
      changes[rng.int(changes.length)]?.();
      const lists = [[...roles.values()], [...quotas.values()]] as const;
      return { lists, followed: contentsOf(roleTableOf(...lists)) };
    });
    for (const { lists, followed } of tables) {
      // A deletion makes the next table start from nothing.
      roleTableOf([GONE], []);
      expect(followed).toEqual(contentsOf(roleTableOf([...lists[0]], lists[1])));
    }
  },
);
