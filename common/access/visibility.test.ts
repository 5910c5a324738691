import { expect, test } from '@jest/globals';
import type { AccessScope } from '../ports/access.ts';
import { PODS } from '../schema/kubeKinds.ts';
import { FRAMEWORKS, ROLES } from '../schema/mezzoKinds.ts';
import { type PermissionCheck, type ReviewOptions, reviewScopes } from './visibility.ts';

const SHOP: AccessScope = { ref: PODS, namespace: 'shop' };
const ML: AccessScope = { ref: PODS, namespace: 'ml' };
const OF_ALICE: AccessScope = { ref: FRAMEWORKS, namespace: 'ml', owner: 'alice' };
const ROLE: AccessScope = { ref: ROLES };
const SCOPES = [SHOP, ML, OF_ALICE, ROLE];

/**
 * Builds a permission check from grants. Each grant has the form `resource namespace`, or
 * `resource *` for the whole cluster.
 */
const granting =
  (...permissions: readonly string[]): PermissionCheck =>
  (question) =>
    Promise.resolve(
      'resource' in question &&
        permissions.includes(`${question.resource} ${question.namespace ?? '*'}`),
    );

test.each<[string, string[], ReviewOptions, AccessScope[]]>([
  ['nothing without permissions', [], {}, []],
  ['only the kind and namespace that it may list', ['pods ml'], {}, [ML]],
  ['all namespaces of a kind that it may list cluster-wide', ['pods *'], {}, [SHOP, ML]],
  ['the objects that it owns', [], { owner: 'alice' }, [OF_ALICE]],
  ['all kinds in its home namespace', [], { homeNamespace: 'ml' }, [ML, OF_ALICE]],
  ['no namespace beyond the maximum', ['pods shop', 'pods ml'], { maxNamespaces: 1 }, [SHOP]],
])('a caller sees %s', async (_name, permissions, options, expected) => {
  const { sees } = await reviewScopes(SCOPES, granting(...permissions), options);
  expect(SCOPES.filter(sees)).toEqual(expected);
});

test("a kind, namespace or owner stays hidden if the caller's access to it was not checked", async () => {
  const may = granting('pods shop', 'pods ml', 'roles *');
  const { sees } = await reviewScopes([SHOP], may, { owner: 'alice' });
  expect(SCOPES.filter(sees)).toEqual([SHOP]);
});

test('the visibility key does not depend on the order of the scopes', async () => {
  const may = granting('pods shop', 'pods ml');
  const forward = await reviewScopes(SCOPES, may);
  const backward = await reviewScopes(SCOPES.toReversed(), may);
  expect(forward.key).toBe(backward.key);
});

test('callers who see different objects have different visibility keys', async () => {
  const reviews = await Promise.all([
    reviewScopes(SCOPES, granting()),
    reviewScopes(SCOPES, granting('pods ml')),
    reviewScopes(SCOPES, granting('frameworks ml')),
    reviewScopes(SCOPES, granting('pods *')),
    reviewScopes(SCOPES, granting(), { owner: 'alice' }),
    reviewScopes(SCOPES, granting(), { homeNamespace: 'alice' }),
  ]);
  expect(new Set(reviews.map(({ key }) => key)).size).toBe(reviews.length);
});
