import { GRADE, withGraded } from '../../common/model/grade.ts';
import type { Resources } from '../../common/model/resources.ts';
import { rolesIn } from '../../operator/src/allocator/poolRoles.ts';
import type { RoleSpec } from '../../operator/src/allocator/types.ts';
import { ShareBook } from '../../operator/src/sharing/shareBook.ts';
import { ShareBooks } from '../../operator/src/sharing/shareBooks.ts';
import { type CountedClass, sumOfTasks } from '../../operator/src/sharing/taskClasses.ts';
import { roleWith } from './preemptionState.ts';
import { entitlementsOf, reclaiming } from './shareBooks.ts';

export const cpus = (count: number) => ({ cpus: count * 1000 });
export const FAIR = reclaiming('FairShare');

export const guaranteed = (path: string, count: number): RoleSpec =>
  roleWith(path, { guarantees: cpus(count) });

/** Gives a grade to some tasks of a class, by default to all. */
export const graded = (tasks: CountedClass, grade: keyof typeof GRADE, count = tasks.count) => ({
  ...tasks,
  graded: withGraded(tasks.graded, GRADE[grade], count),
});

/** A cluster without Pools, or one pool. By default it has 12 CPUs. */
export interface BookSetting {
  /** The quotas by which the capacity is divided. */
  readonly roles?: readonly RoleSpec[];
  readonly capacity?: Resources;
  readonly running?: readonly CountedClass[];
  readonly waiting?: readonly CountedClass[];
}

export function divided({ running = [], waiting = [], ...input }: BookSetting) {
  const production = Map.groupBy(
    running.filter(({ tier }) => tier === 'production'),
    ({ role }) => role,
  );
  return entitlementsOf({
    ...input,
    production: new Map(Array.from(production, ([role, tasks]) => [role, sumOfTasks(tasks)])),
    demand: [...running, ...waiting],
  });
}

export const bookOf = ({ roles = [FAIR], running = [], ...rest }: BookSetting): ShareBook =>
  new ShareBook(roles, divided({ ...rest, roles, running }), running);

/** `roles` has the quotas as written. A waiting class may be listed in several pools. */
export function booksOfPools(
  roles: readonly RoleSpec[],
  pools: Readonly<Record<string, BookSetting>>,
  idle: readonly CountedClass[] = [],
): ShareBooks {
  const all = Object.entries(pools);
  const running = all.flatMap(([pool, own]) => (own.running ?? []).map((it) => ({ ...it, pool })));
  const waiting = [...new Set(all.flatMap(([, own]) => own.waiting ?? []))];
  return new ShareBooks({
    roles,
    running,
    idle,
    entitlements: new Map(
      all.map(([pool, own]) => [pool, divided({ roles: rolesIn(roles, pool), ...own })]),
    ),
    demand: [...running, ...waiting],
    routeOf: () => Object.keys(pools),
    waitingIn: () => waiting,
  });
}
