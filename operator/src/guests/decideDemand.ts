import type { JobFault, TaskGroup } from '../../../common/model/job.ts';
import { hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import { type ClaimsVerdict, startsOf, withClaims } from '../jobs/claims/decideClaims.ts';
import type { JobPolicy } from '../jobs/shared/decideJobFault.ts';
import type { Demand } from '../scheduler/workload.ts';
import { foreignGateOf } from '../tasks/agentOfPod.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';
import type { GuestGangPlan } from './decideGuestGang.ts';
import { fitsIn, type SuccessionPlan } from './decideSuccession.ts';
import type { Ticket, TicketFacts, Tickets } from './decideTickets.ts';
import { guestGangExcess, podExcess, uncheckedLimit } from './rules/excess.ts';
import type { GuestPod } from './rules/members.ts';
import { needsOf } from './rules/needs.ts';
import { type GangPools, memberWithoutQuota, withSameRules } from './rules/sameRules.ts';
import { readSettings } from './rules/settings.ts';

/** A gated Pod that may be placed. For an expected member, `pod` is the head of the gang. */
export interface GuestDemand extends Demand {
  readonly pod: GuestPod;
}

export interface DemandFacts extends Pick<Tickets, 'tickets' | 'unused'> {
  readonly promised: TicketFacts['promised'];
  readonly gang: GuestGangPlan | undefined;
  readonly succession: SuccessionPlan;
  /** By shape. */
  readonly claims: ReadonlyMap<string, ClaimsVerdict | undefined>;
  readonly policy: JobPolicy;
  /** Set for a gang in a cluster with Pools. */
  readonly pools?: GangPools | undefined;
  readonly nowMs: number;
}

export interface PodSetDemand {
  readonly pending: readonly GuestDemand[];
  /** The gated Pods that cannot start, whatever room there is. */
  readonly blocked: ReadonlyMap<GuestPod, JobFault>;
}

/** The reason of a Pod that waits without a fault. */
export const PENDING = 'Pending';

/**
 * Decides which gated Pods of a PodSet ask for offers. A Pod that can never start asks for none, or
 * it would raise its role's entitlement at the cost of other roles.
 */
export function decideDemand(facts: DemandFacts): PodSetDemand {
  const { gang, policy } = facts;
  const { pending: single, blocked } = ofSinglePods(facts);
  const pending = withExtraPods(single, facts.succession);
  if (gang === undefined) return { pending, blocked };
  const blockAll = (fault: JobFault): PodSetDemand => ({
    pending: [],
    blocked: new Map([...blocked, ...pending.map(({ pod }) => [pod, fault] as const)]),
  });
  const message = whyGangWaits(gang, { pending, blocked });
  if (message !== undefined) return blockAll({ reason: PENDING, message });
  const all = [...pending, ...expectedMembers(facts, gang, pending[0])];
  if (!gang.isForming) return { pending: all, blocked };
  const members = withSameRules(all, facts);
  const excess = guestGangExcess(
    gang.head,
    members.map(({ task }) => task),
    policy,
  );
  const fault = excess ?? missingMembers(gang) ?? memberWithoutQuota(members, facts);
  return fault === undefined ? { pending: members, blocked } : blockAll(fault);
}

function ofSinglePods({ tickets, gang, claims, policy, pools }: DemandFacts): PodSetDemand {
  const blocked = new Map<GuestPod, JobFault>();
  const pending: GuestDemand[] = [];
  for (const [shape, alike] of Map.groupBy(tickets.values(), ({ pod }) => needsOf(pod).shape)) {
    const verdict = claims.get(shape);
    const own = withClaims(needsOf((alike[0] as Ticket).pod).group, verdict);
    const member = gang?.gang ? { ...own, gang: gang.gang } : own;
    const group = pools && !gang?.isForming ? pools.confine(member) : member;
    const excess = podExcess(group, policy) ?? uncheckedLimit(group, verdict, policy);
    // A gang cannot start one by one, so kube-scheduler sorts out the claims of its members.
    const starts = (group.gang ? undefined : startsOf(verdict).starts) ?? alike.length;
    const most = pending.length + starts;
    for (const ticket of alike) {
      const fault = whyBlocked(ticket.pod, verdict) ?? excess ?? whyNotPlaced(ticket.pod);
      if (fault === undefined && pending.length < most)
        pending.push(demandOf(ticket, group, shape));
      else blocked.set(ticket.pod, fault ?? AWAITS_CLAIMS);
    }
  }
  return { pending, blocked };
}

/**
 * A rollout creates more Pods than its Deployment has replicas. These extra Pods use free room, but
 * preempt nothing if they will get the room of old Pods anyway.
 */
function withExtraPods(
  pending: readonly GuestDemand[],
  { rollout, own }: SuccessionPlan,
): readonly GuestDemand[] {
  if (rollout === undefined) return pending;
  const held = new Set(own.map(({ instance }) => instance));
  const extra = pending.filter(({ task }) => !held.has(task.instance)).slice(rollout.missing);
  const neverPreempts = 'the rollout of its Deployment uses the room of its old Pods instead';
  const groups = new Map(
    [...Map.groupBy(extra, ({ task }) => task.group)]
      .filter(
        ([, [first]]) =>
          first && rollout.predecessorsOf(first.pod).some((old) => fitsIn(first.pod, old)),
      )
      .map(([group]) => [group, { ...group, neverPreempts }]),
  );
  const isExtra = new Set(extra);
  return pending.map((demand) => {
    const group = isExtra.has(demand) ? groups.get(demand.task.group) : undefined;
    return group === undefined ? demand : { ...demand, task: { ...demand.task, group } };
  });
}

/**
 * An owner that creates all its Pods at once would have created the missing members by now, if it
 * could. A gang that has a name may still get members from other owners.
 */
function missingMembers({ head, gang, expected }: GuestGangPlan): JobFault | undefined {
  const { owner } = head.guest;
  const isOwnGang = readSettings(head).gangName === undefined;
  if (expected === 0 || !isOwnGang || !ownerKindOf(owner).createsAllAtOnce) return undefined;
  const size = gang?.minCount ?? 0;
  return {
    reason: PENDING,
    message: `its gang needs ${size} Pods, and ${owner.kind} ${owner.name} has created ${size - expected}; if it wants ${size}, look for FailedCreate in the events of the namespace, as when a ResourceQuota refuses the others`,
  };
}

/** Returns why no member of the gang may start. */
function whyGangWaits(gang: GuestGangPlan, { pending, blocked }: PodSetDemand): string | undefined {
  if (gang.unbound !== undefined)
    return `its gang waits for member ${gang.unbound.metadata.name}, for which kube-scheduler finds no node`;
  if (gang.isPreempted) return 'its gang is being preempted, and then waits as a whole';
  if (gang.incomplete?.isStopping) return 'its gang is being stopped, and then waits as a whole';
  const [first] = blocked;
  const isShort = pending.length + gang.expected < (gang.gang?.minCount ?? 0);
  if (first === undefined || !gang.isForming || !isShort) return undefined;
  return `its gang waits for member ${first[0].metadata.name}: ${first[1].message}`;
}

const AWAITS_CLAIMS: JobFault = {
  reason: PENDING,
  message: 'earlier Pods of its owner get their volumes and devices first',
};

/** A Pod of another scheduler needs no offer. It waits only while its role has no quota left. */
export const AWAITS_QUOTA: JobFault = {
  reason: PENDING,
  message:
    'its role is at a limit (see kubectl get mquota); its schedulerName names another scheduler than kube-scheduler, so it waits for nothing else, and preempts nothing',
};

const whyNotPlaced = (pod: GuestPod): JobFault | undefined =>
  hasOtherScheduler(pod) ? AWAITS_QUOTA : undefined;

function whyBlocked(pod: GuestPod, claims: ClaimsVerdict | undefined): JobFault | undefined {
  if (pod.guest.fault !== undefined) return pod.guest.fault;
  const gate = foreignGateOf(pod);
  const message = gate
    ? `waits until its scheduling gate ${gate} is removed by the program that set it`
    : (claims?.fault ?? claims?.busy)?.replaceAll('spec.podTemplate.', "the Pod's ");
  return message === undefined ? undefined : { reason: PENDING, message };
}

function demandOf(
  { pod, instance, sinceMs }: Ticket,
  group: TaskGroup,
  shape: string,
): GuestDemand {
  const { name: podName, uid: gatedUid = '' } = pod.metadata;
  const task = { group, instance, generation: 0, podName, sinceMs, gatedUid };
  return { pod, task, templateHash: shape, notBeforeMs: undefined };
}

/** Returns tasks for the members that do not exist yet. Room is held for them, and none is placed. */
function expectedMembers(
  { unused, promised, pools, nowMs }: DemandFacts,
  { head, gang, isForming, expected, holdUntilMs }: GuestGangPlan,
  first: GuestDemand | undefined,
): readonly GuestDemand[] {
  if (nowMs >= holdUntilMs) return [];
  const { group: like } = needsOf(head);
  const resources = head.guest.gang?.childResources ?? like.resources;
  const listed = { ...like, resources, ...(gang && { gang }) };
  // Children that cannot run in the pools of their parent will have a list of their own, or none.
  const isElsewhere = head.guest.gang?.childResources && pools?.possibleFor(listed).length === 0;
  const group = isElsewhere ? { ...listed, constraints: [] } : listed;
  // They come after the first member that exists.
  const sinceMs = (first?.task.sinceMs ?? head.guest.releasedAtMs ?? nowMs) + 1;
  return Array.from({ length: expected }, () => unused.next().value)
    .filter((instance) => isForming || promised.has(instance))
    .map((instance) => {
      const podName = `${head.guest.set}-${instance}`;
      const task = { group, instance, generation: 0, podName, sinceMs, isExpected: true };
      return { pod: head, task, templateHash: 'expected', notBeforeMs: undefined };
    });
}
