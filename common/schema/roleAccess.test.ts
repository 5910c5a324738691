import { expect, test } from '@jest/globals';
import { rolePath } from '../model/ids.ts';
import { withDeletedRoles } from './givenRoles.ts';
import { decideAccess, tenancyOf } from './roleAccess.ts';

const ROLES = {
  eng: undefined,
  'eng/web': undefined,
  'eng/search': undefined,
  'eng/search/index': undefined,
  'sci/bio': undefined,
  sci: undefined,
  gpu: ['shop', 'ml'],
  'gpu/large': undefined,
  misc: undefined,
  dev: undefined,
};
const NAMED = {
  shop: 'eng',
  outlet: 'eng',
  search: 'eng.search',
  bio: 'sci/bio',
  free: '*',
  typo: 'enng',
  kept: 'old',
  'stage-ann': 'dev',
};

const tenancy = tenancyOf(
  withDeletedRoles(
    new Map(
      Object.entries(ROLES).map(([path, namespaces]) => [
        rolePath(path),
        { metadata: { name: path }, spec: { path, namespaces } },
      ]),
    ),
    [{ status: { roles: [{ path: 'old' }, { path: 'gone', namespaces: ['left'] }] } }],
  ),
  Object.entries(NAMED).map(([name, role]) => ({
    metadata: {
      name,
      labels: { 'mezzo.dev/role': role, ...(name === 'stage-ann' && { 'mezzo.dev/stage': name }) },
    },
  })),
);

test.each([
  ['its role, its sub-roles, and Roles that list it', 'shop', 'eng eng/web gpu gpu/large'],
  ['a role that it shares with another', 'outlet', 'eng eng/web'],
  ['no role above its own', 'search', 'eng/search eng/search/index'],
  ['only what lists it, if it names no role', 'ml', 'gpu gpu/large'],
  ['only roles that nobody has, if it has none', 'other', 'misc dev *'],
  ['the same, if it names *', 'free', 'misc dev *'],
  ['nothing, if its role is misspelt', 'typo', ''],
  ['the deleted role that it names', 'kept', 'old'],
  ['the deleted role that lists it', 'left', 'gone'],
  ['the role of its Stage', 'stage-ann', 'dev'],
])('a namespace may use %s', (_what, namespace, expected) => {
  const open = [...tenancy.roles.keys(), '*'].filter(
    (role) => decideAccess(tenancy, namespace, role) === 'open',
  );
  expect(open.join(' ')).toBe(expected);
});

test('only a list of the Role itself excludes, so that the role pays for no running Pod', () => {
  const roles = ['gpu', 'gpu/large', 'eng'];
  expect(roles.map((role) => decideAccess(tenancy, 'bio', role))).toEqual([
    'excluded',
    'closed',
    'closed',
  ]);
});
