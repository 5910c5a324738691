import { agentId, rolePath } from '../../../common/model/ids.ts';
import {
  amountOf,
  fits,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { describeOverrun, limitsOn } from '../capacity/limits.ts';
import { beyondConsumed, promisedIn } from '../capacity/quotaLedger.ts';
import { poolVeto } from '../placement/quotaChecks.ts';
import { type QuotaUse, withTask } from '../placement/quotaUse.ts';
import { amountsOf } from './binding.ts';
import type { Explanation } from './explainBinding.ts';

/** The amounts that a reservation wants on one agent. */
export interface Share {
  readonly reservation: ReservationObject;
  /** The role of the reservation that it refines. That role already pays for the amounts. */
  readonly parentRole: string | undefined;
  readonly agent: string;
  readonly amounts: Resources;
}

const heldOf = ({ reservation, agent }: Share): Resources =>
  reservation.status?.agents?.includes(agent) ? amountsOf(reservation).held : {};

const addsNothing = (share: Share): boolean => fits(share.amounts, heldOf(share));

/** Describes as a task what a share adds to the reservation's present binding. */
function addedBy(share: Share) {
  const { reservation, agent, amounts } = share;
  const resources = subtract(amounts, heldOf(share));
  const role = rolePath(reservation.spec.role);
  return {
    role,
    agent: agentId(agent),
    resources,
    revocable: {},
    tier: 'production',
    jobUid: '',
  } as const;
}

export function withShare(quota: QuotaUse, share: Share): QuotaUse {
  if (addsNothing(share)) return quota;
  const [task, role] = [addedBy(share), share.parentRole];
  return withTask(role === undefined ? quota : withTask(quota, { ...task, role }, -1), task, 1);
}

/** Says which quota refuses a share. Amounts that are bound always stay. */
export function whyRefused(quota: QuotaUse, share: Share): Explanation | undefined {
  if (addsNothing(share)) return undefined;
  const byPool = whyPoolRefuses(quota, share);
  if (byPool !== undefined) return { reason: 'RefusedByPoolQuota', message: byPool };
  const message = whyPromised(quota, share);
  return message === undefined ? undefined : { reason: 'AwaitingQuota', message };
}

/** An administrator may reserve past the limit of a role, but a promise under it is kept first. */
function whyPromised({ roles, kept, consumed }: QuotaUse, share: Share): string | undefined {
  const { role, agent, resources } = addedBy(share);
  for (const limit of limitsOn(roles, { role })) {
    if (share.parentRole !== undefined && isWithin(share.parentRole, limit.role)) continue;
    for (const [resource, amount] of Object.entries(limit.amounts)) {
      if (amountOf(resources, resource) === 0) continue;
      const promised = amountOf(promisedIn(kept, limit), resource);
      const parts = [
        consumed.get(limit.role) ?? {},
        promisedIn(kept, limit, beyondConsumed),
        resources,
      ];
      const total = amountOf(sumOf(parts), resource);
      if (promised > 0 && total > amount)
        return `on ${agent} it ${describeOverrun({ limit, resource, total, promised })}; it is bound when those tasks no longer need it, or when you raise the Quota`;
    }
  }
  return undefined;
}

function whyPoolRefuses(quota: QuotaUse, share: Share): string | undefined {
  const { parentRole } = share;
  const task = addedBy(share);
  const agent = quota.agents?.get(task.agent);
  const veto = agent && poolVeto(quota, { ...task, agent });
  const excess = veto?.excesses?.find(({ role }) => !parentRole || !isWithin(parentRole, role));
  if (excess !== undefined) {
    const { role, pool, resource, limit, consumed } = excess;
    return `on ${task.agent} it would exceed the ${resource} limit of role ${role} in pool ${pool} (limit ${formatQuantity(resource, limit)}, consumed ${formatQuantity(resource, consumed)}); raise the Quota, or reserve less`;
  }
  if (veto === undefined || parentRole !== undefined) return undefined;
  return `on ${task.agent} it would take ${veto.resource} guaranteed to role ${veto.detail}; lower that guarantee, or reserve less`;
}
