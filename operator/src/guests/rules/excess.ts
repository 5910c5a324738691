// Explains why a guest, or a gang of guests, could never start, even if nothing else ran: it alone
// exceeds a limit of its role, or the capacity of the nodes that match it.

import { type Gang, type MemberBatch, partMinimumOf } from '../../../../common/model/gang.ts';
import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import {
  isWritten,
  type JobFault,
  type PendingTask,
  type TaskGroup,
} from '../../../../common/model/job.ts';
import { KUEUE_SETTING } from '../../../../common/model/queues.ts';
import { formatQuantity } from '../../../../common/schema/quantity.ts';
import { revisionOf } from '../../scheduler/holds/storedReplacements.ts';
import type { Vacancy } from '../../scheduler/holds/vacancy.ts';
import type { ClaimsVerdict } from '../../workloads/claims/decideClaims.ts';
import { exceedsLimit, gangExcess } from '../../workloads/decideGangFault.ts';
import { type JobPolicy, unreadableQuota } from '../../workloads/decideJobFault.ts';
import { limitBelow } from '../../workloads/rules/limitExcess.ts';
import type { GuestPod } from './members.ts';
import { readSettings } from './settings.ts';

/**
 * Returns the ended Pods that `pod` replaces in an update: in a rollout, or from another revision.
 * It may take over their quota even above a limit. A Pod yet to come may have any revision.
 */
export const updatedBy = (pod: GuestPod | undefined, vacancies: readonly Vacancy[]) =>
  vacancies
    .filter((each) => each.isForRollout || revisionOf(each.old.pod) !== (pod && revisionOf(pod)))
    .map(({ old }) => old);

export function podExcess(group: TaskGroup, policy: JobPolicy): JobFault | undefined {
  const excess = limitBelow('task', group, policy);
  if (excess === undefined) return undefined;
  const { path, name, needed, limit, where } = excess;
  const unreadable = unreadableQuota(path, policy);
  if (unreadable !== undefined) return unreadable;
  return {
    reason: 'QuotaExceeded',
    message: `the Pod alone needs ${name} ${formatQuantity(name, needed)}, the limit of role \`${path}\` is ${formatQuantity(name, limit)}${where}; lower its requests or raise the Quota`,
  };
}

/**
 * Returns a fault if the role limits a resource that no agent has, because kube-scheduler serves it
 * from an unmapped DeviceClass (`claims.replaced`). Mezzo could not enforce that limit.
 */
export function uncheckedLimit(
  group: TaskGroup,
  claims: ClaimsVerdict | undefined,
  policy: JobPolicy,
): JobFault | undefined {
  if (claims?.replaced === undefined) return undefined;
  // A huge request finds any limit on these resources.
  const resources = Object.fromEntries(
    claims.replaced.map((name) => [name, Number.MAX_SAFE_INTEGER]),
  );
  const limit = limitBelow('task', { ...group, resources }, policy);
  return (
    limit && {
      reason: 'Pending',
      message: `role \`${limit.path}\` has a limit of ${limit.name}, but the DeviceClass that provides this resource does not count as ${limit.name}; have an administrator map it in the chart value operator.deviceResources`,
    }
  );
}

/** A resource of which the parts of a gang need more together than their nodes have. */
export interface GangShortage {
  readonly name: string;
  readonly needed: number;
  readonly total: number;
  readonly isInOnePool: boolean;
}

/** What the cluster allows the members of one gang. */
export interface GangBounds {
  /** Keeps a member in the pool and the topology domain of the others. */
  readonly confine: (group: TaskGroup) => TaskGroup;
  readonly hasNoPool: (group: TaskGroup) => boolean;
  readonly shortageOf: (batches: readonly MemberBatch[]) => GangShortage | undefined;
}

type Member = Pick<PendingTask, 'group' | 'podName' | 'isExpected'>;

/** Returns why a gang, or one of its parts, could not start even if nothing else ran. */
export function guestGangExcess(
  head: GuestPod,
  members: readonly Member[],
  { policy, bounds }: { readonly policy: JobPolicy; readonly bounds: GangBounds },
): JobFault | undefined {
  const { guest } = head;
  const ownerNamesParts = guest.gang?.parts !== undefined;
  const isSizedByJob = guest.reading?.gangSize !== undefined;
  const field = readSettings(head).sizedBy ?? `${guest.owner.kind} ${guest.owner.name}`;
  // The messages name the settings that the user has written.
  const words = {
    field,
    keyField: isSizedByJob ? KUEUE_SETTING.requiredTopology : GUEST_SETTING.topologyKey,
    count: 'that number',
    members: 'Pods',
  };
  const onePerPart = Array.from(
    Map.groupBy(members, ({ group }) => group.gang?.part).values(),
    ([task]) => task as Member,
  ).filter(({ group }) => partMinimumOf(group.gang) > 0);
  // A gang without parts has only members of one size.
  const first = onePerPart[0]?.group;
  if (first?.gang?.parts === undefined) return first && gangExcess(first, policy, words);
  // Checks each part as if it were a gang of its own.
  for (const { group, podName, isExpected } of onePerPart) {
    const { parts: _all, part, ...gang } = group.gang ?? first.gang;
    const minCount = partMinimumOf(group.gang);
    const which = ownerNamesParts || isExpected ? `of part ${part}` : `like ${podName}`;
    const fault = gangExcess({ ...group, gang: { ...gang, minCount } }, policy, {
      ...words,
      members: `${minCount === 1 ? 'Pod' : 'Pods'} ${which}`,
    });
    if (fault !== undefined) return fault;
  }
  // Checks all parts together, with only the user's constraints: against limits, then nodes.
  const batches = onePerPart.map(({ group }) => ({
    group: { ...group, constraints: group.constraints.filter(isWritten) },
    count: partMinimumOf(group.gang),
  }));
  const inAnyPools = { ...first, gang: { ...first.gang, choosesPool: undefined } };
  return (
    exceedsLimit(inAnyPools, policy, words) ??
    describeShortage(bounds.shortageOf(batches), first.gang, field)
  );
}

function describeShortage(
  shortage: GangShortage | undefined,
  { minCount, topologyKey }: Gang,
  field: string,
): JobFault | undefined {
  if (shortage === undefined) return undefined;
  const { name, needed, total, isInOnePool } = shortage;
  const where = `${isInOnePool ? ' in one pool' : ''}${topologyKey ? ` within one value of \`${topologyKey}\`` : ''}`;
  return {
    reason: 'GangTooLarge',
    message: `${field}: ${minCount} Pods need ${name} ${formatQuantity(name, needed)} together, but the nodes that match them have at most ${formatQuantity(name, total)}${where}; lower that number or the requests, or add nodes`,
  };
}
