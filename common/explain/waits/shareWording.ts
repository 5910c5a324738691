import type { BelowShare, ShareCause, ShareScope } from '../../model/causes/waitCause.ts';
import { NAMESPACE_TIER } from '../../model/guest.ts';
import { isoTime } from '../../model/timestamps.ts';
import { nameRules } from '../evictionRules.ts';
import { inPool, LIMIT_PRODUCTION, nameRoles } from '../phrases.ts';
import type { Wording } from '../wording.ts';
import type { Context } from './context.ts';

const EXTENTS = {
  taskIsLarger: 'would hold more than',
  nothingLeft: 'already has',
  tooLittleLeft: 'has too little left of',
} as const;

export const SHARE_WORDING: Wording<ShareCause, Context> = {
  ReclaimOff: (cause) => withReclaim(cause, howToTurnOn(cause)),
  ReclaimDue: (cause) => withReclaim(cause, whenItComes(cause)),
  ReclaimBlocked: (cause) => describeBelowShare(cause),
  EssentialPodsBorrow: (cause) =>
    withReclaim(
      cause,
      `which is held by Pods that are essential: a fair share takes them only if their namespace has the label ${NAMESPACE_TIER}=preemptible and their disruption budgets keep one disruption; if a rollout has an extra Pod, its capacity comes back after at most 600 s`,
    ),
  CrowdedOutByProduction: ({ role, pool }) =>
    `role ${role} is below its fair share${inPool(pool)}, because production Pods hold more than their role's part, and are never reclaimed; ${LIMIT_PRODUCTION}`,
  PoolWouldHelp: ({ label }) =>
    `other roles hold more than their share of the nodes that it needs; a Pool with byLabel ${label} would share these nodes fairly`,
  ShareUsedUp: ({ role, scope, extent }) =>
    `role ${role} ${EXTENTS[extent]} ${itsShare(scope)}; ${NO_FAIR_SHARE}`,
  LowerPrioritiesFillShare: ({ role, scope }) =>
    `role ${role} runs lower priorities in ${itsShare(scope)}, and evicting them alone frees too little capacity; stop them, so that the role can reclaim; ${NO_FAIR_SHARE}`,
  UsageHistory({ role, pool, isOwnWork, factor, used, due }) {
    const whose = isOwnWork ? `role ${role}'s own work` : `role ${role}`;
    return `usage history multiplies the weight of ${whose}${inPool(pool)} by ${factor.toFixed(2)} (${Math.round(100 * used)}% used, ${Math.round(100 * due)}% due)`;
  },
  OthersCouldRunElsewhere({ holders, pools }) {
    const where = pools.length === 1 ? `pool ${pools[0]}` : 'these pools';
    return `if Pods of ${nameRoles(holders)} can run elsewhere, give that role a limit in ${where} (spec.pools and spec.force of its Quota), or restart them with a list of other pools`;
  },
  OwnBurst({ role, state, untilMs }) {
    const has = `the work is larger than the share of role ${role}, and has a burst`;
    if (state === 'next')
      return `${has} if the role's present one leaves it the capacity before ${isoTime(untilMs)}`;
    const does = state === 'running' ? 'keeps its' : 'reserves';
    return `${has}: until ${isoTime(untilMs)} it ${does} capacity against the fair shares of the roles that were ahead`;
  },
  OtherRoleBursts({ role, burstingRole, untilMs, mayTakeCapacity }) {
    const does =
      untilMs === undefined
        ? 'reserves capacity for a burst'
        : `has a burst until ${isoTime(untilMs)}`;
    const waits = `role ${role} is below its fair share while role ${burstingRole} ${does}, for work that is larger than its share`;
    if (!mayTakeCapacity) return waits;
    return `${waits}; role ${role} was not ahead, so it may take that capacity if it finds no other within afterSeconds plus minRunSeconds`;
  },
  NoBurst: ({ message }) => message,
};

const NO_FAIR_SHARE = `${nameRules(['FairShare'])} gives it no capacity`;

function describeBelowShare({ role, pool, isGuaranteed, borrowers }: BelowShare): string {
  const owed = isGuaranteed ? 'guarantee' : 'fair share';
  const borrow = borrowers.length === 1 ? 'borrows' : 'borrow';
  return `role ${role} is below its ${owed}${inPool(pool)} while ${nameRoles(borrowers)} ${borrow} capacity`;
}

const withReclaim = (share: BelowShare, reclaim: string): string =>
  `${describeBelowShare(share)}, ${reclaim} (${nameRules([share.isGuaranteed ? 'Guarantee' : 'FairShare'])})`;

/** Completes a sentence about borrowed capacity. `parent` is unset for a top-level role. */
export function howToTurnOn(level: { parent: string | undefined; isGuaranteed: boolean }): string {
  const setting =
    level.parent === undefined
      ? "the operator's --reclaim (chart value operator.sharing.reclaim)"
      : `spec.sharing.reclaim of the Role with path ${level.parent}`;
  return `which is not taken back unless ${setting} is ${level.isGuaranteed ? 'Guarantee or ' : ''}FairShare`;
}

/** Completes a sentence about borrowed capacity. */
export const whenItComes = (delays: { afterMs: number; minRunMs: number }): string =>
  `which may be reclaimed after a wait of ${delays.afterMs / 1000} s from tasks that have run ${delays.minRunMs / 1000} s`;

const itsShare = (scope: ShareScope): string =>
  `its share of ${nameScope(scope)} (see mezzo role tree)`;

function nameScope(scope: ShareScope): string {
  if ('resources' in scope) return scope.resources.join(' and ');
  return scope.pools.length === 1
    ? `pool ${scope.pools[0]}, the only pool that the task can use`
    : 'each pool that the task can use';
}
