import type { Excess, QuotaCause } from '../../model/causes/waitCause.ts';
import { NAMESPACE_PROTECT_STATEFUL, NOT_REPEATED } from '../../model/guest.ts';
import { formatQuantity } from '../../schema/quantity.ts';
import {
  amountText,
  inPool,
  limitHeadline,
  MAX_NAMED,
  shortList,
  WAITING_IS_FUTILE,
} from '../phrases.ts';
import type { Wording } from '../wording.ts';
import type { Context } from './context.ts';

const MAX_NAMED_UPDATES = 4;

/** What to say for each value of `protectedBy` that is no PodDisruptionBudget. */
const PROTECTIONS: ReadonlyMap<string, string> = new Map([
  [
    NAMESPACE_PROTECT_STATEFUL,
    `the label ${NAMESPACE_PROTECT_STATEFUL} of their namespace protects these;`,
  ],
  [
    NOT_REPEATED,
    'no controller is known to repeat these; label them mezzo.dev/tier=preemptible if they may be evicted, or',
  ],
]);

export const QUOTA_WORDING: Wording<QuotaCause, Context> = {
  RoleLimit(cause, { task, isBeingServed }) {
    const amounts = cause.excesses.map(({ resource, limit, consumed, requested }) => {
      const text = (amount: number): string => formatQuantity(resource, amount);
      return `${resource} limit ${text(limit)}, consumed ${text(consumed)}, one ${task} needs ${text(requested)}`;
    });
    const where = cause.pool === undefined ? '' : ' in that pool';
    const advice = isBeingServed ? '' : `; raise the Quota or stop other work of the role${where}`;
    return `${limitHeadline(cause)}: ${amounts.join('; ')}${advice}`;
  },
  TierLimit: ({ excesses: [excess], ...scope }, { isBeingServed }) =>
    describeTierLimit({ ...scope, ...excess }, { hasAdvice: !isBeingServed }),
  LargerThanTierLimit: ({ excesses: [excess], ...scope }, { isBeingServed }) =>
    describeTierLimit({ ...scope, ...excess }, { hasAdvice: !isBeingServed }),
  KeptForRollback: ({ jobs }) =>
    `capacity kept for rolling back these updates also counts as consumed: ${jobs.slice(0, MAX_NAMED_UPDATES).join(', ')}`,
  QuotaRefused: ({ role }) =>
    `the Quota of ${role} was refused, so it evicts nothing: correct it as \`mezzo quota\` says`,
  QuotaUnreadable: ({ quota, role }) =>
    `Quota \`${quota}\` cannot be read, so role \`${role}\` gets no further resources; have an administrator correct the field that its event Unreadable names`,
  ReservationsCount({ role, pool, reservations, resource, reserved, limit }) {
    const effect =
      reserved > limit
        ? `is above its limit of ${formatQuantity(resource, limit)}: they stay in effect, but the role gets no further ${resource}${inPool(pool)} outside them until you raise its Quota or shrink them`
        : 'counts as consumed even when idle, so shrink those that it does not need';
    return `Reservations (${shortList(reservations, MAX_NAMED)}) keep ${amountText(resource, reserved)}${inPool(pool)} for role ${role} and its sub-roles, which ${effect}`;
  },
  HeldForOthers({ role, pool, resource, held, largestHolder: holder }) {
    const unplaced = holder?.hasUnplacedPod ? ', which has an admitted Pod without a node' : '';
    const whom = holder ? `${holder.kind} ${holder.name}${unplaced}` : 'work in another namespace';
    return `role ${role} has ${amountText(resource, held)} reserved for other waiting tasks${inPool(pool)}, which counts as consumed; the largest part is for ${whom}`;
  },
  GuaranteeKeptForFramework: () =>
    'that capacity is not lent while a framework of that role asks for offers without saying what it needs; set spec.taskSize of its Framework',
  NotLentToProtectedTasks({ role, protectedBy }) {
    const protection =
      PROTECTIONS.get(protectedBy) ??
      `PodDisruptionBudget ${protectedBy} protects these; remove the budget, or`;
    return `that capacity is lent only to tasks that can be evicted at any time, and ${protection} give role ${role} a guarantee`;
  },
  AlsoGuaranteed: ({ veto }) => `free capacity is also guaranteed to role ${veto.detail}`,
};

/**
 * Formats a message such as `Quota q limits tier preemptible of role eng to cpus 2: its tasks hold
 * 1500m and one more needs 1`.
 */
export function describeTierLimit(
  excess: Excess & { readonly role: string; readonly tier: string },
  { quota, hasAdvice = true }: { quota?: string | undefined; hasAdvice?: boolean } = {},
): string {
  const { role, tier, resource, limit, consumed, requested } = excess;
  const text = (amount: number): string => formatQuantity(resource, amount);
  const who = quota === undefined ? `the quota of role ${role}` : `Quota ${quota}`;
  const isFutile = requested > limit;
  const futile = isFutile ? `, which is more than the whole limit, ${WAITING_IS_FUTILE}` : '';
  const otherRemedy = isFutile ? 'ask for less' : 'stop other tasks of the tier';
  const advice = hasAdvice ? `; raise spec.tierLimits or ${otherRemedy}` : '';
  return `${who} limits tier ${tier} of role ${role} to ${resource} ${text(limit)}: its tasks hold ${text(consumed)} and one more needs ${text(requested)}${futile}${advice}`;
}
