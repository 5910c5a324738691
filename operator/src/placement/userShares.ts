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
  readonly average: (account: string) => Resources;
}

interface Use {
  held: Resources;
  share: number;
  readonly pastShare: number;
}

export type UserStanding = readonly [namespace: Use, user: Use];

const byUse = (left: Use, right: Use): number =>
  left.share - right.share || left.pastShare - right.pastShare;

/** Orders the users of one role: by the use of their namespaces, and then by their own. */
export const byUser = (left: UserStanding | undefined, right: UserStanding | undefined): number =>
  left && right ? byUse(left[0], right[0]) || byUse(left[1], right[1]) : 0;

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
      return accounts && [this.#useOf(accounts[0]), this.#useOf(accounts[1])];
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
    for (const use of this.of(group) ?? [])
      Object.assign(use, this.#plus(use, add(group.resources, group.revocable)));
  }

  /** Orders the groups of one role as if each started in turn. The groups of one user keep their order. */
  interleave<T>(items: readonly T[], groupOf: (item: T) => TaskGroup): readonly T[] {
    if (!items.every((item) => this.of(groupOf(item)))) return items;
    const sortAt = (level: 0 | 1, ordered: readonly T[]): readonly T[] => {
      const later = new Map<Use, Use>();
      const turns = ordered.map((item) => {
        const now = (this.of(groupOf(item)) as UserStanding)[level];
        const use = later.get(now) ?? now;
        later.set(now, this.#plus(use, minimumSizeOf(groupOf(item))));
        return { item, use };
      });
      return turns.sort((left, right) => byUse(left.use, right.use)).map(({ item }) => item);
    };
    return sortAt(0, sortAt(1, items));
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
