// A role with `jobOrder: fair` divides its share among namespaces, and within a namespace among users.
// Each of these has an *account* of what it holds. The one with the lower share goes first.

import { minimumSizeOf } from '../../../common/model/gang.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { add, amountOf, type Resources } from '../../../common/model/resources.ts';

/** The names of the two accounts in which a role with `jobOrder: fair` counts a task. */
export type UserAccounts = readonly [namespace: string, user: string];

interface Sources {
  /** Returns the cluster's resources that count towards a share. */
  readonly total: () => Resources;
  /** Returns undefined unless the group's role is fair. */
  readonly accountsOf: (group: TaskGroup) => UserAccounts | undefined;
  readonly held: (account: string) => Resources;
  /** Returns the account's usage history, a moving average of what it has held. */
  readonly average: (account: string) => Resources;
}

interface Use {
  held: Resources;
  share: number;
  readonly pastShare: number;
}

export interface UserStanding {
  readonly namespace: Use;
  readonly user: Use;
}

const byUse = (left: Use, right: Use): number =>
  left.share - right.share || left.pastShare - right.pastShare;

/** Orders the users of one role: by the use of their namespaces, and then by their own. */
export const byUser = (left: UserStanding | undefined, right: UserStanding | undefined): number =>
  left && right ? byUse(left.namespace, right.namespace) || byUse(left.user, right.user) : 0;

/**
 * The shares of the namespaces and users of fair roles, for one decision. It reads each account once,
 * because usage history changes with the clock, and the jobs of one user must tie.
 */
export class UserShares {
  readonly #sources: Sources;
  readonly #uses = new Map<string, Use>();
  readonly #standings = new Map<TaskGroup, UserStanding | undefined>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  of(group: TaskGroup): UserStanding | undefined {
    return entryOf(this.#standings, group, () => {
      const accounts = this.#sources.accountsOf(group);
      if (accounts === undefined) return undefined;
      const [namespace, user] = accounts;
      return { namespace: this.#useOf(namespace), user: this.#useOf(user) };
    });
  }

  /** Returns 0 unless the groups have the same role, tier and priority. */
  compare(left: TaskGroup, right: TaskGroup): number {
    const isRival =
      left.role === right.role && left.tier === right.tier && left.priority === right.priority;
    return isRival ? byUser(this.of(left), this.of(right)) : 0;
  }

  /** Counts one more task of the group. */
  charge(group: TaskGroup): void {
    const standing = this.of(group);
    if (standing === undefined) return;
    for (const use of [standing.namespace, standing.user])
      Object.assign(use, this.#plus(use, add(group.resources, group.revocable)));
  }

  /**
   * Orders the groups of one role as if each started in turn. If Ann has the equal groups A1 and A2, and
   * Bob has B1, and neither holds anything, the order is A1, B1, A2. One user's groups keep their order.
   */
  interleave<T>(items: readonly T[], groupOf: (item: T) => TaskGroup): readonly T[] {
    if (!items.every((item) => this.of(groupOf(item)))) return items;
    const sortBy = (level: keyof UserStanding, ordered: readonly T[]): readonly T[] => {
      // Maps an account's present use to its use once the earlier items have started.
      const afterEarlier = new Map<Use, Use>();
      const turns = ordered.map((item) => {
        const now = (this.of(groupOf(item)) as UserStanding)[level];
        const use = afterEarlier.get(now) ?? now;
        afterEarlier.set(now, this.#plus(use, minimumSizeOf(groupOf(item))));
        return { item, use };
      });
      return turns.sort((left, right) => byUse(left.use, right.use)).map(({ item }) => item);
    };
    return sortBy('namespace', sortBy('user', items));
  }

  #plus(use: Use, amounts: Resources): Use {
    const held = add(use.held, amounts);
    return { ...use, held, share: shareOf(held, this.#sources.total()) };
  }

  #useOf(account: string): Use {
    const { held, average, total } = this.#sources;
    return entryOf(this.#uses, account, () => ({
      held: held(account),
      share: shareOf(held(account), total()),
      pastShare: shareOf(average(account), total()),
    }));
  }
}

/**
 * Returns the dominant share of `amounts`, unrounded. A job that ran only briefly has a tiny past
 * share, and that share must still break a tie.
 */
export function shareOf(amounts: Resources, total: Resources): number {
  let share = 0;
  for (const name in total)
    share = Math.max(share, amountOf(amounts, name) / amountOf(total, name));
  return share;
}
