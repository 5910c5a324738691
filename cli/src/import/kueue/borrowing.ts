/**
 * What the members of a cohort may use of one resource in one flavor.
 * Source: Kueue, `pkg/cache/scheduler/resource_node.go`.
 */
import { memoize } from '../../../../common/model/memo.ts';
import type { FlavorQuota, FlavorResource } from './resourceGroups.ts';
import type { Member } from './tree.ts';

export const sumOf = <T>(items: readonly T[], amountOf: (item: T) => number): number =>
  items.reduce((sum, item) => sum + amountOf(item), 0);

const quotaOf = ({ quotas }: Member, of: FlavorResource): FlavorQuota | undefined =>
  quotas.find(({ flavor, resource }) => flavor === of.flavor && resource === of.resource);

interface Amounts {
  /** The nominal quota of the member and of all members below it. */
  readonly nominal: number;
  /** Its own nominal quota, and what its children lend. */
  readonly shared: number;
  /** The part of `shared` that it lends to its parent. */
  readonly lent: number;
}

const knownOf = memoize((_member: Member) => new Map<string, Amounts>());

export function amountsOf(member: Member, of: FlavorResource): Amounts {
  const key = `${of.flavor} ${of.resource}`;
  const known = knownOf(member).get(key);
  if (known !== undefined) return known;
  const { nominal: own = 0, lendingLimit = Number.POSITIVE_INFINITY } = quotaOf(member, of) ?? {};
  const below = member.children.map((child) => amountsOf(child, of));
  const shared = own + sumOf(below, ({ lent }) => lent);
  const amounts = {
    nominal: own + sumOf(below, ({ nominal }) => nominal),
    shared,
    lent: Math.min(shared, lendingLimit),
  };
  knownOf(member).set(key, amounts);
  return amounts;
}

function borrowable(member: Member, of: FlavorResource): number {
  const { parent } = member;
  if (parent === undefined) return 0;
  const ofOthers =
    amountsOf(parent, of).shared - amountsOf(member, of).lent + borrowable(parent, of);
  return Math.min(ofOthers, quotaOf(member, of)?.borrowingLimit ?? ofOthers);
}

/** Returns the most that a member can use, which it gets while all others are idle. */
export const maximumOf = (member: Member, of: FlavorResource): number =>
  amountsOf(member, of).nominal + borrowable(member, of);
