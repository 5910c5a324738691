import { expect, test } from '@jest/globals';
import type { AccessQuestion } from '../../../../common/access/accessReview.ts';
import { ReviewUnavailable } from '../../../../common/access/visibility.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { FRAMEWORKS, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { feedVisibilityFor } from './feedVisibility.ts';

const IN_APPS: AccessScope = { ref: PODS, namespace: 'apps' };
const IN_OTHER: AccessScope = { ref: PODS, namespace: 'other' };
const OF_ALICE: AccessScope = { ref: FRAMEWORKS, namespace: 'other', owner: 'alice' };
const ROLE: AccessScope = { ref: ROLES };
const ALL = [IN_APPS, IN_OTHER, OF_ALICE, ROLE];

const visibilityOf = (
  name: string,
  accesses: readonly AccessScope[],
  may: (question: AccessQuestion) => boolean = () => false,
) =>
  feedVisibilityFor(
    accesses,
    { name, groups: [] },
    {
      may: (_who, question) =>
        Promise.resolve(may(question) ? { kind: 'allowed' } : { kind: 'denied', missing: 'it' }),
    },
  );

const listsPodsIn = (namespace: string) => (question: AccessQuestion) =>
  'resource' in question && question.resource === 'pods' && question.namespace === namespace;

test("a caller with `get` permission on the feed's URL path sees all rows, including rows added later", async () => {
  const mayPath = (question: AccessQuestion) =>
    'path' in question && question.path === FEED_PATH && question.verb === 'get';
  const { sees } = await visibilityOf('console', [], mayPath);
  expect(ALL.filter(sees)).toEqual(ALL);
});

test("a caller without permission on the feed's URL path sees only its own frameworks and the objects it may list", async () => {
  const alice = await visibilityOf('alice', ALL, listsPodsIn('apps'));
  expect(ALL.filter(alice.sees)).toEqual([IN_APPS, OF_ALICE]);
  const bob = await visibilityOf('bob', ALL);
  expect(ALL.filter(bob.sees)).toEqual([]);
  expect(bob.key).not.toBe(alice.key);
});

test('a service account sees its own namespace, and its visibility key differs from accounts in other namespaces', async () => {
  const own = await visibilityOf('system:serviceaccount:apps:default', ALL);
  expect(ALL.filter(own.sees)).toEqual([IN_APPS]);
  const other = await visibilityOf('system:serviceaccount:third:default', ALL);
  expect(ALL.filter(other.sees)).toEqual([]);
  expect(own.key).not.toBe(other.key);
});

test('callers with the same visibility key see the same rows, including rows added later', async () => {
  const alice = await visibilityOf('alice', [IN_APPS], listsPodsIn('apps'));
  const bob = await visibilityOf('bob', [IN_APPS], listsPodsIn('apps'));
  expect(alice.key).toBe(bob.key);
  expect(ALL.filter(alice.sees)).toEqual(ALL.filter(bob.sees));
});

test('throws ReviewUnavailable when permissions cannot be checked', async () => {
  const access = { may: () => Promise.resolve({ kind: 'unavailable', message: 'away' } as const) };
  await expect(feedVisibilityFor(ALL, { name: 'alice', groups: [] }, access)).rejects.toThrow(
    ReviewUnavailable,
  );
});
