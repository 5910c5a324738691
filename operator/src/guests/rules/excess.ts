import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { formatQuantity } from '../../../../common/schema/quantity.ts';
import type { ClaimsVerdict } from '../../jobs/claims/decideClaims.ts';
import { gangExcess } from '../../jobs/gang/decideGangFault.ts';
import { type JobPolicy, limitBelowOneTask } from '../../jobs/shared/decideJobFault.ts';
import { inOneGroup } from '../../scheduler/passes/gangs.ts';
import type { GuestPod } from './members.ts';

/** Returns the limit that a single Pod exceeds. */
export function podExcess(group: TaskGroup, policy: JobPolicy): JobFault | undefined {
  const excess = limitBelowOneTask(group, policy);
  if (excess === undefined) return undefined;
  const { path, name, needed, limit, where } = excess;
  return {
    reason: 'QuotaExceeded',
    message: `the Pod alone needs ${name} ${formatQuantity(name, needed)}, the limit of role \`${path}\` is ${formatQuantity(name, limit)}${where}; lower its requests or raise the Quota`,
  };
}

/**
 * Returns a limit on a resource that kube-scheduler serves from a DeviceClass which is not mapped to
 * that resource. The agents do not have it, so Mezzo could not keep the Pod within the limit.
 */
export function uncheckedLimit(
  group: TaskGroup,
  claims: ClaimsVerdict | undefined,
  policy: JobPolicy,
): JobFault | undefined {
  if (claims?.replaced === undefined) return undefined;
  const resources = Object.fromEntries(
    claims.replaced.map((name) => [name, Number.MAX_SAFE_INTEGER]),
  );
  const limit = limitBelowOneTask({ ...group, resources }, policy);
  return (
    limit && {
      reason: 'Pending',
      message: `role \`${limit.path}\` has a limit of ${limit.name}, but the DeviceClass that provides this resource does not count as ${limit.name}; have an administrator map it in the chart value operator.deviceResources`,
    }
  );
}

/** Returns why a gang could not start even if nothing else ran. */
export function guestGangExcess(
  { guest }: GuestPod,
  members: readonly PendingTask[],
  policy: JobPolicy,
): JobFault | undefined {
  const [first] = members.length === 0 ? [] : inOneGroup(members);
  const field = GUEST_SETTING[guest.gang?.childResources ? 'children' : 'gangSize'];
  const words = { field, count: 'that number', members: 'Pods the size of the largest member' };
  return first && gangExcess(first.group, policy, words);
}
