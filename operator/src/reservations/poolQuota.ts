import { agentId, rolePath } from '../../../common/model/ids.ts';
import { type Resources, subtract } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity, parseResources } from '../../../common/schema/quantity.ts';
import { poolVeto } from '../placement/quotaChecks.ts';
import { type QuotaUse, withTask } from '../placement/quotaUse.ts';

/** The amounts that a reservation wants on one agent. */
export interface Share {
  readonly reservation: ReservationObject;
  /** The role of the reservation that it refines. That role already pays for the amounts. */
  readonly parentRole: string | undefined;
  readonly agent: string;
  readonly amounts: Resources;
}

/** Describes as a task what a share adds to the reservation's present binding. */
function addedBy({ reservation: { spec, status }, agent, amounts }: Share) {
  const bound = status?.agents?.includes(agent)
    ? parseResources(status.resources ?? spec.resources)
    : {};
  const resources = subtract(amounts, bound);
  const role = rolePath(spec.role);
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
  const [task, role] = [addedBy(share), share.parentRole];
  return withTask(role === undefined ? quota : withTask(quota, { ...task, role }, -1), task, 1);
}

/** Says which quota of the agent's pool refuses a share. Amounts that are bound always stay. */
export function whyRefused(quota: QuotaUse, share: Share): string | undefined {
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
