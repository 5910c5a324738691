import { describe, expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits, sumOf } from '../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { RECLAIM_POLICIES } from '../../../../common/model/sharing.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { roleWith } from '../../../../test/support/preemptionState.ts';
import { reclaiming, tasksOf } from '../../../../test/support/shareBooks.ts';
import { sharingAt } from '../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { withAlternates } from '../alternates.ts';
import { type Cover, ownPath } from '../decideEntitlements.ts';
import { ShareBooks } from '../shareBooks.ts';
import { Taker } from '../taker.ts';
import { byPrecedence, fill, flexible } from '../taskClasses.ts';
import type { PoolDemand } from './allotment.ts';
import { decidePoolEntitlements } from './decidePoolEntitlements.ts';

const cpus = (count: number) => ({ cpus: 1000 * count });

/** Each letter of `list` is a pool. */
function wants(role: string, count: number, list: string, more?: Partial<TaskGroup>): PoolDemand {
  const [tasks, pools] = [tasksOf(role, count, more), list.split('')];
  const room = new Map(pools.map((pool) => [pool, count]));
  return { ...(pools.length > 1 ? flexible(tasks, pools) : tasks), room, fixed: 0 };
}

function booksOf(
  roles: readonly RoleSpec[],
  demand: readonly PoolDemand[],
  sizes: Record<string, number>,
) {
  const pools = new Map(
    Object.entries(sizes).map(([name, size]) => [
      name,
      { capacity: { ...cpus(size), mem: size }, production: new Map(), reserved: new Map() },
    ]),
  );
  const entitlements = decidePoolEntitlements({ roles, demand, pools, fairnessExclude: [] });
  const routeOf = () => ({ pools: [], isFlexible: false });
  return new ShareBooks({ roles, entitlements, routeOf, running: [], waitingIn: () => [] });
}

const guaranteed = (path: string, count: number) => roleWith(path, { guarantees: cpus(count) });

// The pool h has 16 CPUs, and the pool t has 48. Each result is `IN_H+IN_T` for one role.
test.each<{ name: string; roles?: RoleSpec[]; demand: PoolDemand[]; result: string }>([
  {
    name: 'refused tasks move on',
    demand: [wants('a', 20, 'ht'), wants('b', 16, 'h')],
    result: '8+12 8+0',
  },
  {
    name: 'a first pool with room takes all',
    demand: [wants('a', 16, 'th'), wants('b', 16, 'h')],
    result: '0+16 16+0',
  },
  {
    name: 'a backlog has its share of each pool',
    demand: [wants('a', 99, 'th'), wants('b', 99, 'ht')],
    result: '8+24 8+24',
  },
  {
    name: 'tasks with one pool go first in their role',
    demand: [wants('a', 8, 'ht'), wants('a', 8, 'h'), wants('b', 16, 'h')],
    result: '8+8 8+0',
  },
  {
    name: 'a gang moves on whole',
    demand: [wants('a', 12, 'ht', { gang: { minCount: 12 } }), wants('b', 16, 'h')],
    result: '0+12 16+0',
  },
  {
    name: 'waiting production moves on',
    demand: [wants('a', 20, 'ht', { tier: 'production' })],
    result: '16+4',
  },
  {
    name: 'the limits of a pool and of the cluster both hold',
    roles: [
      roleWith('a', { limits: cpus(10), pools: [{ name: 'h', limits: cpus(4), guarantees: {} }] }),
    ],
    demand: [wants('a', 20, 'ht')],
    result: '4+6',
  },
  {
    name: 'a backlog in a full pool wastes no limit',
    roles: [roleWith('a', { limits: cpus(20) })],
    demand: [wants('a', 20, 'h'), wants('a', 20, 't'), wants('b', 99, 'ht')],
    result: '8+12 8+36',
  },
  {
    name: 'cluster guarantees share a pool that is too small',
    roles: [guaranteed('a', 32), guaranteed('b', 32)],
    demand: ['a', 'b', 'c'].map((role) => wants(role, 16, 'h')),
    result: '8+0 8+0 0+0',
  },
  {
    name: 'a cluster guarantee claims no pool while another one meets it',
    roles: [guaranteed('a', 16)],
    demand: [wants('a', 16, 'ht'), wants('b', 16, 'h')],
    result: '8+8 8+0',
  },
  {
    name: 'a flexible guarantee yields to one that has no other pool',
    roles: [guaranteed('a', 8), guaranteed('b', 16)],
    demand: [wants('a', 8, 'ht'), wants('b', 16, 'h')],
    result: '0+8 16+0',
  },
  {
    name: 'a cluster guarantee spans pools',
    roles: [guaranteed('a', 60)],
    demand: [wants('a', 99, 'ht'), wants('b', 99, 'ht')],
    result: '16+44 0+4',
  },
])('$name', ({ roles = [], demand, result }) => {
  const books = [...booksOf(roles, demand, { h: 16, t: 48 }).pools.values()];
  const parts = Array.from(new Set(demand.map(({ role }) => role)), (role) =>
    books.map((book) => (book.entitlementOf(role)['cpus'] ?? 0) / 1000).join('+'),
  );
  expect(parts.join(' ')).toBe(result);
});

describe('the proof of ADR 21, with pools', () => {
  const PATHS = ['a', 'a/b', 'a/c', 'd', 'e'];
  const SIZES = { p: 6, q: 8, r: 12 };
  const upTo = (max: number) => fc.integer({ min: 0, max });
  const policy = fc.constantFrom('FairShare', ...RECLAIM_POLICIES);
  const maybe = (...counts: number[]) => fc.constantFrom({}, {}, {}, ...counts.map(cpus));
  const anyRoles = fc.tuple(
    policy.map((reclaim) => reclaiming(reclaim)),
    ...PATHS.map((path) =>
      fc
        .tuple(policy, maybe(2, 5), maybe(5, 9), maybe(2), maybe(3))
        .map(([reclaim, guarantees, limits, least, most]) => ({
          ...reclaiming(reclaim, path),
          guarantees,
          limits,
          pools: [{ name: 'q', guarantees: least, limits: most }],
        })),
    ),
  );
  const lists = fc.constantFrom('p', 'q', 'pq', 'qp', 'pqr', 'rqp', 'qr');
  const anyDemand = fc
    .array(
      fc
        .tuple(fc.constantFrom(...PATHS), upTo(6), lists, upTo(1), upTo(2), upTo(1))
        .map(([role, count, list, priority, size, mem]) =>
          wants(role, count + 1, list, {
            priority,
            resources: { ...cpus(size + 1), mem: mem + 1 },
          }),
        ),
      { minLength: 4, maxLength: 9 },
    )
    .map((all) => [...new Map(all.map((demand) => [demand.key, demand])).values()]);

  test('entitlements ignore the order of the demand, and stay within capacities and limits', () => {
    fc.assert(
      fc.property(anyRoles, anyDemand, (roles, demand) => {
        const [books, reversed] = [
          booksOf(roles, demand, SIZES),
          booksOf(roles, demand.toReversed(), SIZES),
        ];
        const entitled = [...books.pools].flatMap(([pool, book]) => {
          const { input, ofTasks } = book.entitlements;
          const parts = PATHS.map((path) => book.entitlementOf(ownPath(path)));
          expect(parts).toEqual(
            PATHS.map((path) => reversed.in(pool).entitlementOf(ownPath(path))),
          );
          expect(fits(sumOf(parts), input.capacity)).toBe(true);
          return input.demand.map(({ role, key, resources }) => {
            const own = input.demand.filter((other) => other.role === role);
            const count = fill(ofTasks.entitled.get(ownPath(role)) ?? {}, own).get(key) ?? 0;
            return { role, amounts: { cpus: count * (resources['cpus'] ?? 0) } };
          });
        });
        for (const { path, limits } of roles.filter((role) => 'cpus' in role.limits)) {
          const within = entitled.filter(({ role }) => isWithin(role, path));
          expect(fits(sumOf(within.map(({ amounts }) => amounts)), limits)).toBe(true);
        }
      }),
      { numRuns: 150 },
    );
  });

  /** For each part of the state and each role, the covered counts by class and then by pool. */
  function potentialOf({ pools, roles: specs }: ShareBooks, demand: readonly PoolDemand[]) {
    const [books, classes] = [[...pools.values()], demand.toSorted(byPrecedence)];
    const partOf = (cover: Cover, roles = PATHS) =>
      roles.map((role) =>
        classes
          .flatMap(({ key }) => books.map((book) => book.covered(role, cover).get(key) ?? 0))
          .join(''),
      );
    const fair = PATHS.filter((role) =>
      [...pathAndAncestors(role), undefined].some(
        (path) => sharingAt(specs, path).reclaim === 'FairShare',
      ),
    );
    const withCut = fair.filter((role) => books.some((book) => book.entitlements.hasCutBase(role)));
    const totals = (cover: 'guaranteed' | 'entitled') =>
      classes
        .filter(({ key }) => books[0]?.scope?.mayDetour.has(key))
        .map((tasks) => `${9 + Math.min(0, books[0]?.surplusOf(tasks, cover) ?? 0)}`);
    const alternates = PATHS.map((role) =>
      classes
        .filter((tasks) => tasks.role === role && tasks.pools)
        .flatMap((tasks) => books.map((book) => withAlternates(book, tasks).get(tasks.key) ?? 0))
        .join(''),
    );
    return [
      partOf('guaranteed'),
      alternates,
      partOf('base', fair),
      partOf('entitled', withCut),
      partOf('entitled', fair),
      totals('guaranteed'),
      totals('entitled'),
    ];
  }

  /** Removes every task that the instance may stop, in any pool, and starts it. */
  function takeAll(
    books: ShareBooks,
    demand: readonly PoolDemand[],
    instance: PoolDemand,
    [at, start]: readonly [owing: string, start: string],
  ) {
    const taker = new Taker(books.in(at), instance);
    const reasons = new Set<string>();
    for (const [pool, book] of books.pools)
      for (const victim of demand.map((tasks) => ({ ...tasks, pool }))) {
        const reason = () => {
          if (start !== at) return taker.ruleForLastDetour(victim) && 'detour';
          if (victim.role === instance.role) return taker.ruleInOwnRole(victim) && 'own';
          return taker.ruleFor(victim) && (pool === at ? 'here' : 'remote');
        };
        for (; book.countOf(victim) > 0 && reason(); book.change(victim, -1))
          reasons.add(reason() ?? '');
      }
    if (reasons.size > 0) books.in(start).change(instance, 1);
    return reasons;
  }

  test('wherever tasks run, a reclaim raises the state of one role, and lowers that of none', () => {
    const seen = new Set<string>();
    const anyPlaces = fc.array(upTo(3), { minLength: 63, maxLength: 63 });
    fc.assert(
      fc.property(anyRoles, anyDemand, anyPlaces, (roles, demand, places) => {
        const books = booksOf(roles, demand, SIZES);
        const tasks = demand.flatMap((all) => Array.from({ length: all.count }, () => all));
        const waiting = tasks.filter((task, at) => {
          const pool = [...task.room.keys()][places[at] ?? 0];
          if (pool !== undefined) books.in(pool).change(task, 1);
          return pool === undefined;
        });
        for (const [turn, instance] of waiting.entries())
          for (const pool of instance.room.keys()) {
            const before = potentialOf(books, demand);
            const start = instance.pools?.[places.at(-1 - turn) ?? 0] ?? pool;
            const reasons = takeAll(books, demand, instance, [pool, start]);
            if (reasons.size === 0) continue;
            for (const reason of reasons) seen.add(reason);
            const changes = potentialOf(books, demand).map((ofRoles, part) =>
              ofRoles.map((now, at) => now.localeCompare(before[part]?.[at] ?? '')).filter(Boolean),
            );
            expect(changes.find(({ length }) => length > 0)).toEqual([1]);
            break;
          }
      }),
      { numRuns: 150 },
    );
    expect([...seen].sort()).toEqual(['detour', 'here', 'own', 'remote']);
  });
});
