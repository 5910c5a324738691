import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { guaranteedRoles } from '../../allocator/unmetGuarantees.ts';
import { type Bound, boundAfter, countWithin, type TaskClass } from '../taskClasses.ts';

/** The unused part of a limit or of a capacity. */
export interface Account {
  left: Bound;
}

/** Opens an account for each limit and tier limit. The result gives the accounts of a class. */
export function limitAccounts(roles: readonly RoleSpec[]) {
  const { specs } = guaranteedRoles(roles);
  const accounts = new Map<string, Account>();
  const open = (key: string, left: Bound = {}) =>
    Object.keys(left).length === 0 ? [] : [entryOf(accounts, key, () => ({ left }))];
  return memoize(({ role, tier }: Pick<TaskClass, 'role' | 'tier'>): readonly Account[] =>
    pathAndAncestors(role).flatMap((path) => [
      ...open(path, specs.get(path)?.limits),
      ...open(`${path} ${tier}`, specs.get(path)?.tierLimits?.[tier]),
    ]),
  );
}

type Sized = Pick<TaskClass, 'resources'>;

/** Returns how many more tasks all of the accounts allow. */
export const countAllowed = (accounts: readonly Account[], { resources }: Sized): number =>
  Math.min(...accounts.map(({ left }) => countWithin(resources, left)));

export function charge(accounts: readonly Account[], { resources }: Sized, count: number): void {
  for (const account of accounts) account.left = boundAfter(account.left, resources, count);
}
