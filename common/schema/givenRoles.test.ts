import { expect, jest, test } from '@jest/globals';
import { rolePath } from '../model/ids.ts';
import { givenRoles, type Roles } from './givenRoles.ts';

const rolesOf = (lists: Record<string, string[]>): Roles =>
  new Map(
    Object.entries(lists).map(([path, namespaces]) => [
      rolePath(path),
      { metadata: { name: path }, spec: { path, namespaces } } as never,
    ]),
  );

test.each([
  ['shop', ['b', 'c']],
  ['stage-ann', ['a', 'c', 'd']],
  ['stage-bob', ['a', 'd']],
  ['lab', []],
])('namespace %s is given the roles %j, each once and sorted', (namespace, paths) => {
  const roles = rolesOf({
    d: ['stage-*', 'stage-ann'],
    c: ['shop', 'stage-ann', 'shop'],
    b: ['shop'],
    a: ['stage-*'],
    open: [],
  });
  expect(givenRoles(roles, namespace, undefined)).toEqual(paths);
});

test('the roles of all namespaces cost reads in proportion to their number', () => {
  function readsFor(count: number): number {
    let reads = 0;
    const names = Array.from({ length: count }, (_, at) => `team-${at}`);
    const counted = (name: string) =>
      new Proxy([name], {
        get(list, key) {
          reads += 1;
          return Reflect.get(list, key);
        },
      });
    const roles = rolesOf(Object.fromEntries(names.map((name) => [name, counted(name)])));
    for (const name of names) givenRoles(roles, name, undefined);
    return reads;
  }
  expect(readsFor(100)).toBe(10 * readsFor(10));
});

test('a namespace that names no role makes no list of the labels of all roles', () => {
  const roles = rolesOf({ web: ['shop'] });
  const keys = jest.spyOn(roles, 'keys');
  expect(givenRoles(roles, 'shop', undefined)).toEqual(['web']);
  expect(keys).not.toHaveBeenCalled();
});
