import { expect, test } from '@jest/globals';
import type { Resources } from '../../../common/model/resources.ts';
import { cpus, FAIR, guaranteed } from '../../../test/support/handBooks.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { entitlementsOf, reclaiming, tasksOf } from '../../../test/support/shareBooks.ts';
import type { RoleSpec } from '../allocator/types.ts';
import {
  type Cover,
  countedInShares,
  decideEntitlements,
  type EntitlementInput,
} from './decideEntitlements.ts';
import { divide, type Sibling } from './divide.ts';
import type { Bound } from './taskClasses.ts';
import { unlentRoom } from './unlentRoom.ts';

const [ALL_A, ALL_B] = [tasksOf('a', 12), tasksOf('b', 12)];
const sized = (role: string, count: number, size: number, priority = 0) =>
  tasksOf(role, count, { resources: cpus(size), priority });
const tierLimited = (path: string, tier: string, count: number) =>
  roleWith(path, { tierLimits: { [tier]: cpus(count) } });

/** A path that ends with a dot asks for the bound in whole tasks. */
// biome-ignore format: a table
test.each<Partial<EntitlementInput> & { rule: string; cover?: Cover; bounds: Record<string, number | undefined> }>([
  { rule: 'a role without demand has no bound', bounds: { c: undefined, 'c/.': undefined, 'a/x': undefined, 'c/x': undefined } },
  { rule: 'a role without demand has no base share', cover: 'base', bounds: { c: undefined, 'c/.': undefined } },
  { rule: 'unlent capacity is not divided', unlent: cpus(4), bounds: { a: 4, b: 4 } },
  { rule: 'unlent capacity takes nothing from guarantees', unlent: cpus(8), roles: [guaranteed('a', 6)], bounds: { a: 6, b: 0 } },
  { rule: 'a task that is larger than the cluster is no demand', demand: [sized('a', 1, 13), ALL_B], bounds: { a: 0, b: 12 } },
  { rule: "nor one that exceeds a parent's limit", roles: [roleWith('a', { limits: cpus(3) })], demand: [sized('a/x', 1, 4), ALL_B], bounds: { a: 0, b: 12 } },
  { rule: 'nor one that exceeds the limit of its tier', roles: [tierLimited('a', 'preemptible', 3)], demand: [sized('a', 1, 4), ALL_B], bounds: { a: 0, b: 12 } },
  { rule: 'the classes of a tier share its limit', roles: [tierLimited('a', 'preemptible', 3)], demand: [ALL_A, sized('a', 1, 2), ALL_B], bounds: { a: 3, b: 9 } },
  { rule: 'the limit of another tier does not count', roles: [tierLimited('a', 'production', 1)], bounds: { a: 6, b: 6 } },
  { rule: 'sub-roles share the limit of their parent', roles: [roleWith('a', { limits: cpus(4) })], demand: [tasksOf('a/x', 9), tasksOf('a/y', 9), ALL_B], bounds: { 'a/x': 2, 'a/y': 2, b: 8 } },
  { rule: "production goes before a sibling's guarantee", roles: [guaranteed('b', 8)], production: new Map([['a', cpus(7)]]), bounds: { a: 7, b: 5 } },
  { rule: 'guarantees that exceed the cluster shrink in proportion', roles: [guaranteed('a', 12), guaranteed('b', 4)], bounds: { a: 9, b: 3 } },
  { rule: 'a base share ignores how little others want', cover: 'base', demand: [ALL_A, ALL_B, tasksOf('c', 2)], bounds: { a: 4, b: 4, c: 2 } },
  { rule: 'sub-roles divide the guarantee of their parent', cover: 'guaranteed', roles: [guaranteed('a', 6), guaranteed('a/x', 4)], demand: [tasksOf('a/x', 1), tasksOf('a/y', 9)], bounds: { a: 6, 'a/x': 4, 'a/y': 5, 'a/x/.': 1 } },
  { rule: 'what one sub-role cannot use completes a task of the next', demand: [sized('a/x', 9, 5), sized('a/y', 9, 7), sized('a/z', 9, 1)], bounds: { 'a/x/.': 5, 'a/y/.': 4, 'a/z/.': 5 } },
  { rule: 'it completes a whole gang', demand: [tasksOf('a/x', 7, { gang: { minCount: 7 } }), sized('a/y', 9, 4)], bounds: { 'a/x/.': 7, 'a/y/.': 6 } },
  { rule: 'it does not cross top-level roles', demand: [sized('a', 9, 7), sized('b', 9, 4)], bounds: { 'a/.': 6, 'b/.': 6 } },
  { rule: 'a base share is cut for a higher priority that only the entitlement covers', cover: 'base', demand: [sized('a', 1, 5, 1), ALL_A, ALL_B, tasksOf('c', 1)], bounds: { a: 4, 'a/.': 0, 'b/.': 4 } },
  { rule: 'the cut keeps the tasks of that priority and above', cover: 'base', demand: [sized('a', 1, 1, 2), sized('a', 1, 3.5, 1), sized('a', 1, 0.5, 1), ALL_A, ALL_B, tasksOf('c', 1)], bounds: { 'a/.': 1.5 } },
  { rule: 'the cut keeps guaranteed tasks', cover: 'base', roles: [guaranteed('a', 1)], demand: [sized('a', 1, 4.5, 1), ALL_A, ALL_B, tasksOf('c', 1)], bounds: { 'a/.': 1 } },
  { rule: 'nothing is cut for the lowest priority', cover: 'base', demand: [sized('a', 1, 1.5, 1), ALL_A, ALL_B, tasksOf('c', 1)], bounds: { 'a/.': 4 } },
])('$rule', ({ cover = 'entitled', bounds, ...input }) => {
  const { ofBranch, ofTasks } = entitlementsOf({ demand: [ALL_A, ALL_B], ...input });
  for (const [path, count] of Object.entries(bounds))
    expect([path, (path.endsWith('.') ? ofTasks : ofBranch)[cover].get(path)]).toEqual([path, count === undefined ? undefined : cpus(count)]);
});

test('huge pages and excluded resources do not count in dominant shares', () => {
  expect(countedInShares({ cpus: 1, gpus: 1, 'hugepages-2Mi': 1 }, ['gpus'])).toEqual({ cpus: 1 });
});

const [IN_X, GANG] = [tasksOf('a/x', 9), tasksOf('b', 4, { gang: { minCount: 2 } })];

// biome-ignore format: a table
test.each<[string, Partial<EntitlementInput>]>([
  ['a quota', { roles: [guaranteed('b', 3)] }],
  ['the capacity', { capacity: cpus(3) }],
  ['production', { production: new Map([['a/x', cpus(2)]]) }],
  ['the size of a reservation', { reserved: new Map([['b', cpus(2)]]) }],
  ['the role of a reservation', { reserved: new Map([['c', cpus(1)]]) }],
  ['the set of roles', { demand: [tasksOf('a/y', 9), GANG] }],
  ['the number of roles', { demand: [GANG] }],
  ["a parent's own demand", { demand: [IN_X, ALL_A, GANG] }],
  ['a priority', { demand: [tasksOf('a/x', 9, { priority: 1 }), GANG] }],
  ['the number of classes', { demand: [IN_X, sized('a/x', 1, 2), GANG] }],
  ["a gang's minimum", { demand: [IN_X, { ...GANG, minCount: 3 }] }],
  ["a gang's size", { demand: [IN_X, { ...GANG, resources: cpus(2) }] }],
])('no outdated branch is reused after a change of %s', (_what, change) => {
  const former = entitlementsOf({ demand: [IN_X, GANG], reserved: new Map([['b', cpus(1)]]) });
  const input = { ...former.input, ...change };
  expect(decideEntitlements(input, former).tree).toEqual(decideEntitlements(input).tree);
  expect(decideEntitlements(former.input, decideEntitlements(input)).tree).toEqual(former.tree);
});

const wants = (demand: Resources, weight = 1, ...floors: Resources[]): Sibling => ({
  demand,
  weightMilli: 1000 * weight,
  floors,
});

// biome-ignore format: a table
test.each<{ rule: string; budget: Bound; total?: Resources; siblings: Sibling[]; parts: Bound[] }>([
  { rule: 'a single claimant gets what it wants, within the budget', budget: { x: 5, y: 5 }, siblings: [wants({ x: 9, y: 2, z: 1 })], parts: [{ x: 5, y: 2 }] },
  { rule: 'nobody gets more than it wants', budget: { x: 9 }, siblings: [wants({ x: 2 }), wants({ x: 3 }), wants({})], parts: [{ x: 2 }, { x: 3 }, { x: 0 }] },
  { rule: 'parts are rounded down', budget: { x: 8 }, siblings: [1, 1, 1].map(() => wants({ x: 9 })), parts: [{ x: 2 }, { x: 2 }, { x: 2 }] },
  { rule: 'small demands are met first', budget: { x: 20 }, siblings: [9, 1, 30, 3, 2].map((x) => wants({ x })), parts: [7, 1, 7, 3, 2].map((x) => ({ x })) },
  { rule: 'a first floor is kept although a second exceeds the budget', budget: { x: 10 }, siblings: [wants({ x: 9 }, 1, { x: 7 }, { x: 7 }), wants({ x: 9 }, 1, {}, { x: 9 })], parts: [{ x: 7 }, { x: 3 }] },
  { rule: 'a resource outside the shares goes by weight', budget: { x: 8 }, total: {}, siblings: [wants({ x: 9 }, 1), wants({ x: 90 }, 3)], parts: [{ x: 2 }, { x: 6 }] },
  { rule: 'a claimant goes on if it does not need what is used up', budget: { x: 12, y: 12 }, siblings: [wants({ x: 12, y: 4 }), wants({ x: 12 }), wants({ y: 8 })], parts: [{ x: 6, y: 4 }, { x: 6, y: 0 }, { x: 0, y: 8 }] },
  { rule: 'its dominant share grows before the rest is divided', budget: { x: 12, y: 12 }, siblings: [wants({ x: 12, y: 4 }), wants({ x: 12 }), wants({ y: 12 })], parts: [{ x: 6, y: 2 }, { x: 6, y: 0 }, { x: 0, y: 10 }] },
])('in a division, $rule', ({ budget, total = budget, siblings, parts }) => {
  expect(divide(budget, siblings, total)).toEqual(parts);
});

const UNLENT = { ...guaranteed('a', 4), isUnlent: true };

// biome-ignore format: a table
test.each<{ when: string; roles: RoleSpec[]; room: Resources }>([
  { when: 'a guarantee is not lent', roles: [FAIR, UNLENT], room: cpus(1) },
  { when: 'it is lent', roles: [FAIR, guaranteed('a', 4)], room: {} },
  { when: 'no fair share is reclaimed', roles: [reclaiming('Guarantee'), UNLENT], room: {} },
])('the room that is left out of the shares if $when', ({ roles, room }) => {
  expect(unlentRoom(roles, [tasksOf('a/x', 3), ALL_B])).toEqual(room);
});
