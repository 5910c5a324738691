import { describe, expect, test } from '@jest/globals';
import { GRADE, withGraded } from '../../../common/model/grade.ts';
import { RECLAIM_POLICIES } from '../../../common/model/sharing.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { entitlementsOf, reclaiming, tasksOf } from '../../../test/support/shareBooks.ts';
import { wordsOf } from '../../../test/support/waits.ts';
import { reclaimRootOf } from '../allocator/sharingAt.ts';
import type { RoleSpec } from '../allocator/types.ts';
import type { Cover } from './decideEntitlements.ts';
import type { PreemptionRule } from './rank.ts';
import { ShareBook } from './shareBook.ts';
import { belowShare } from './shareCauses.ts';
import { ruleOnceStarted, Taker } from './taker.ts';
import { byPrecedence, type CountedClass, mergeClasses } from './taskClasses.ts';

interface Situation {
  readonly roles?: readonly RoleSpec[];
  /** The victim is a task of the first class. */
  readonly running?: readonly CountedClass[];
  /** The taker is an instance of the first class. */
  readonly waiting?: readonly CountedClass[];
}

const FAIR = reclaiming('FairShare');
const guaranteed = (path: string, cpus: number) =>
  roleWith(path, { guarantees: { cpus: 1000 * cpus } });

function situationOf({
  roles = [FAIR],
  running = [tasksOf('a', 12)],
  waiting = [tasksOf('b', 12)],
}: Situation) {
  const book = new ShareBook(
    roles,
    entitlementsOf({ roles, demand: [...running, ...waiting] }),
    running,
  );
  const [victim, first] = [running[0] as CountedClass, waiting[0] as CountedClass];
  return { book, victim, first, taker: new Taker(book, first) };
}

test.each<Situation & { readonly name: string; readonly rule?: PreemptionRule }>([
  { name: 'a role below its share reclaims', rule: 'ReclaimFairShare' },
  { name: 'nothing is reclaimed by default', roles: [guaranteed('b', 6)] },
  { name: 'Guarantee reclaims no share', roles: [reclaiming('Guarantee')] },
  {
    name: 'Guarantee reclaims a guarantee',
    roles: [reclaiming('Guarantee'), guaranteed('b', 1)],
    rule: 'ReclaimGuarantee',
  },
  { name: 'production is never reclaimed', running: [tasksOf('a', 12, { tier: 'production' })] },
  {
    name: 'a task that exceeds the share reclaims nothing',
    waiting: [tasksOf('b', 1, { resources: { cpus: 7000 } })],
  },
  {
    name: 'a gang that exceeds the share reclaims nothing',
    waiting: [tasksOf('b', 7, { gang: { minCount: 7 } })],
  },
  { name: 'a role at its share gives nothing', running: [tasksOf('a', 4), tasksOf('c', 8)] },
  {
    name: 'the tasks of a higher priority are the entitled ones',
    running: [tasksOf('a', 6, { priority: 1 }), tasksOf('a', 6)],
  },
  {
    name: 'the policy is not inherited',
    running: [tasksOf('p/a', 12)],
    waiting: [tasksOf('p/b', 1)],
  },
  {
    name: 'the lowest common role decides',
    roles: [reclaiming('FairShare', 'p')],
    running: [tasksOf('p/a', 12)],
    waiting: [tasksOf('p/b/x', 1)],
    rule: 'ReclaimFairShare',
  },
  {
    name: 'a task that borrows from its sibling is safe from outsiders',
    running: [tasksOf('p/a', 4), tasksOf('c', 8)],
    waiting: [tasksOf('b', 12), tasksOf('p/b', 12)],
  },
  {
    name: "a parent's guarantee counts against outsiders",
    roles: [reclaiming('Guarantee'), guaranteed('p', 4)],
    waiting: [tasksOf('p/b', 1)],
    rule: 'ReclaimGuarantee',
  },
  {
    name: "a parent's guarantee does not count against a sibling",
    roles: [{ ...reclaiming('Guarantee', 'p'), guarantees: { cpus: 12_000 } }],
    running: [tasksOf('p/a', 12)],
    waiting: [tasksOf('p/b', 1)],
  },
])('$name', ({ rule, ...situation }) => {
  const { taker, victim } = situationOf(situation);
  expect(taker.ruleFor(victim)?.recordedAs).toBe(rule);
});

test.each([
  { name: 'is borrowed if its service can spare it', surpluses: 1, rule: 'ReclaimFairShare' },
  { name: 'stays if its service has no spare replica in another pool', surpluses: 0 },
  { name: 'stays if it has become the last one', surpluses: 1, grade: GRADE.exempt },
  { name: 'stays if the share also covers it as a spare task', surpluses: 1, others: 1 },
])('a replica that is booked as essential $name', ({ surpluses, grade, others = 2, rule }) => {
  const exempt = (tasks: CountedClass) => ({
    ...tasks,
    graded: withGraded(undefined, GRADE.exempt, tasks.count),
  });
  // The share of role a is 6 CPUs, and the role holds more in every case.
  const replica = exempt(tasksOf('a', 1, { resources: { cpus: 4000 } }));
  const lastReplicas = exempt(tasksOf('a', others, { resources: { cpus: 2000 } }));
  const { taker } = situationOf({ running: [replica, lastReplicas, tasksOf('a', 4)] });
  expect(taker.ruleFor({ ...replica, surpluses, grade })?.recordedAs).toBe(rule);
});

test.each([
  { policy: 'FairShare', cpus: 6000, outranks: true },
  { policy: 'FairShare', cpus: 7000, outranks: false },
  { policy: 'Never', cpus: 7000, outranks: true },
] as const)(
  'under $policy, priority lets $cpus m replace entitled tasks: $outranks',
  ({ policy, cpus, outranks }) => {
    const { taker, victim } = situationOf({
      roles: [reclaiming(policy)],
      running: [tasksOf('a', 6), tasksOf('b', 6)],
      waiting: [tasksOf('a', 1, { priority: 1, resources: { cpus } })],
    });
    expect(taker.outranks(victim)).toBe(outranks);
  },
);

describe('a higher priority that fits the entitlement but not the base share', () => {
  // Role c wants 1 of the 12 CPUs. So a and b have base shares of 4, and entitlements of 5.5.
  const high = (role: string) => tasksOf(role, 1, { priority: 1, resources: { cpus: 5000 } });
  const [low, little] = [(role: string) => tasksOf(role, 4), tasksOf('c', 1)];

  test('may preempt the lower priorities of its role', () => {
    const running = [low('a'), tasksOf('b', 7), little];
    const { taker, victim } = situationOf({ running, waiting: [high('a')] });
    expect(taker.outranks(victim)).toBe(true);
  });

  test.each<Situation & { readonly name: string; readonly rule?: PreemptionRule }>([
    {
      name: 'leaves the lower priorities their right to the base share',
      running: [high('b'), little],
      waiting: [low('a'), high('a')],
      rule: 'ReclaimFairShare',
    },
    {
      name: 'is not reclaimed for a task that its own role would then preempt',
      running: [high('b'), little],
      waiting: [low('a'), high('a'), low('b')],
    },
    {
      name: 'is reclaimed for the base share of a role without such a priority',
      running: [high('b'), little],
      waiting: [tasksOf('a', 9), low('b')],
      rule: 'ReclaimFairShare',
    },
    {
      name: 'does not expose the lower priorities to other roles',
      running: [low('b'), little],
      waiting: [tasksOf('a', 9), high('b')],
    },
    {
      name: 'does not expose them to a role outside their branch, which is above its base share',
      running: [tasksOf('p/a', 1), tasksOf('p/b', 4), little],
      waiting: [tasksOf('b', 9), tasksOf('p/a', 1, { priority: 1, resources: { cpus: 2500 } })],
    },
  ])('$name', ({ rule, ...situation }) => {
    const { taker, victim } = situationOf(situation);
    expect(taker.ruleFor(victim)?.recordedAs).toBe(rule);
  });
});

describe('a waiting job is told', () => {
  test.each<[string, Situation, RegExp]>([
    [
      'the flag',
      { roles: [] },
      /^role b is below its fair share while role a borrows .* --reclaim .* is FairShare \(eviction rule "fair share"\)$/,
    ],
    [
      'the Role',
      {
        roles: [guaranteed('p/b', 1)],
        running: [tasksOf('p/a', 12)],
        waiting: [tasksOf('p/b', 1)],
      },
      /below its guarantee .* Role with path p is Guarantee or FairShare \(eviction rule "guarantee"\)$/,
    ],
    [
      'the times',
      {},
      /after a wait of 30 s from tasks that have run 300 s \(eviction rule "fair share"\)$/,
    ],
  ])('%s', (_name, situation, sentence) => {
    const { book, first } = situationOf(situation);
    expect(wordsOf(belowShare(book, first, () => true))).toMatch(sentence);
  });
});

describe('the proof in design/evictions.md', () => {
  const PATHS = ['a', 'a/b', 'a/c', 'a/b/d', 'e'];
  const upTo = (max: number) => fc.integer({ min: 0, max });
  const policy = fc.constantFrom(...RECLAIM_POLICIES);
  const anyRoles = fc.tuple(
    policy.map((reclaim) => reclaiming(reclaim)),
    ...PATHS.map((path) =>
      fc.tuple(policy, upTo(2), upTo(4)).map(([reclaim, weight, cpus]) => ({
        ...reclaiming(reclaim, path),
        weightMilli: 1000 * (weight + 1),
        guarantees: cpus < 2 ? {} : { cpus: 1000 * cpus },
      })),
    ),
  );
  const anyTasks = fc.array(
    fc
      .tuple(fc.constantFrom(...PATHS), upTo(4), upTo(1), upTo(2), upTo(2))
      .map(([role, count, priority, cpus, mem]) =>
        tasksOf(role, count + 1, {
          priority,
          resources: { cpus: 1000 * (cpus + 1), mem: mem + 1 },
        }),
      ),
    { minLength: 3, maxLength: 6 },
  );

  /** For each part of the state and each role, the covered counts as a string that compares lexicographically. */
  function potentialOf(book: ShareBook, classes: readonly CountedClass[]) {
    const { hasCutBase } = book.entitlements;
    const partOf = (cover: Cover, roles: readonly string[]) =>
      roles.map((role) => {
        const counts = book.covered(role, cover);
        return classes.map(({ key }) => (counts.get(key) ?? 0).toString(36)).join('');
      });
    return [
      partOf('guaranteed', PATHS),
      partOf('base', PATHS),
      partOf('entitled', PATHS.filter(hasCutBase)),
      partOf('entitled', PATHS),
    ];
  }

  test('a reclaim raises the covered tasks of one role, and lowers those of none', () => {
    let reclaims = 0;
    fc.assert(
      fc.property(anyRoles, anyTasks, anyTasks, (roles, running, waiting) => {
        const demand = mergeClasses([...running, ...waiting]).sort(byPrecedence);
        const entitlements = entitlementsOf({ roles, demand, capacity: { cpus: 16_000, mem: 16 } });
        const book = new ShareBook(roles, entitlements, running);
        for (const instance of waiting) {
          const [before, taker] = [potentialOf(book, demand), new Taker(book, instance)];
          let victims = 0;
          for (const victim of demand.filter(({ role }) => role !== instance.role))
            for (; book.countOf(victim) > 0 && taker.ruleFor(victim); victims++)
              book.change(victim, -1);
          if (victims === 0) continue;
          reclaims += 1;
          book.change(instance, 1);
          const changes = potentialOf(book, demand).map((ofRoles, cover) =>
            ofRoles.map((now, at) => now.localeCompare(before[cover]?.[at] ?? '')).filter(Boolean),
          );
          expect(changes.find(({ length }) => length > 0)).toEqual([1]);
        }
      }),
      { numRuns: 200 },
    );
    expect(reclaims).toBeGreaterThan(50);
  });

  test('a task goes before the start of another only if their roles have one root', () => {
    const seen = { apart: 0, belowTheTop: 0 };
    fc.assert(
      fc.property(anyRoles, anyTasks, anyTasks, (roles, running, waiting) => {
        const demand = mergeClasses([...running, ...waiting]);
        const entitlements = entitlementsOf({ roles, demand, capacity: { cpus: 16_000, mem: 16 } });
        const book = new ShareBook(roles, entitlements, running);
        for (const first of waiting)
          for (const starting of demand) {
            const [own, other] = [first, starting].map(({ role }) => reclaimRootOf(roles, role));
            seen.apart += Number(own !== other);
            if (ruleOnceStarted(book, first, starting) === undefined) continue;
            seen.belowTheTop += Number(own !== '');
            expect(own).toBe(other);
          }
      }),
      { numRuns: 500 },
    );
    expect(seen.apart).toBeGreaterThan(500);
    expect(seen.belowTheTop).toBeGreaterThan(20);
  });
});
