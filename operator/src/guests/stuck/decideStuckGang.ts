// A gang does no work while one of the members that it needs is *stuck*, for example in a crash
// loop or on an image that cannot be pulled. Its other members still take room. So after a
// time-out, Mezzo evicts the whole gang, and lets it try again later. `status.stuck` of the PodSet
// records the state:
//
// - timing (`since`): a needed member is stuck, and the time-out runs. See `decideTimeout`.
// - recovering (`clearSince`): no needed member is stuck now. See `decideRecovery`.
// - stopping (`stoppedAt`): the gang has timed out, and is being evicted. See `decideStop`.
// - backing off (`retryAt`): all members have ended, and new ones wait. See `decideBackOff`.
//
// Each step returns the whole next record, so a field that it leaves out is removed. `timeouts`
// counts the stops in a row, and each of them doubles the back-off.

import { backOffMs } from '../../../../common/model/backOff.ts';
import { largestFirst } from '../../../../common/model/gang.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { PodSetObject } from '../../../../common/schema/mezzoKinds.ts';
import { requestsAsked } from '../../../../common/schema/podRequests.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { stateOf } from '../../tasks/containerFacts.ts';
import { inGangService, isReplica } from '../../tasks/ownerKinds.ts';
import { killRequestedMs, readySince, timeOf } from '../../tasks/podTimes.ts';
import { isStuckTerminating } from '../../tasks/terminating.ts';
import { waitingErrorOf } from '../../tasks/waitingError.ts';
import { GANG_BACK_OFF } from '../../workloads/gangBackOff.ts';
import {
  countLacking,
  type GuestGangFacts,
  type GuestGangPlan,
  mayEvictAll,
  STOPPING_MS,
} from '../decideGuestGang.ts';
import type { GuestPod } from '../rules/members.ts';

type StuckRecord = NonNullable<NonNullable<PodSetObject['status']>['stuck']>;

/** How long a needed member may be stuck, unless the Pods name another time-out. */
export const TIMEOUT_MS = 1_800_000;
/** A container in a crash loop runs now and then. The kubelet forgets its crashes after this time. */
export const RECOVERY_MS = 600_000;
/** How long the record outlasts a back-off without Pods. A Job may create them this late. */
const KEPT_MS = 660_000;
/** No event says that a Pod is stuck in Terminating, or that an eviction has become possible. */
const CHECK_MS = { stopping: 5_000, overdue: 30_000 };

interface Facts extends Pick<GuestGangFacts, 'members' | 'budgets' | 'leadsSinceMs' | 'nowMs'> {
  /** The gang's members and minimums; undefined if the PodSet is no gang. */
  readonly gang: GuestGangPlan | undefined;
  readonly record: StuckRecord | undefined;
}

export interface StuckPlan {
  /** The next `status.stuck`. */
  readonly record?: StuckRecord;
  /** The stuck member, and what will happen to the gang. */
  readonly warning?: JobFault & { readonly pod: GuestPod };
  /** Set at the time-out. Its `record` begins the stop, if all `pods` can be evicted. */
  readonly due?: { readonly record: StuckRecord; readonly pods: readonly GuestPod[] };
  /** The members that a recorded stop has yet to evict. */
  readonly victims?: readonly GuestPod[];
  /** Why no member may start or hold room now. */
  readonly fault?: JobFault;
  readonly wakeAtMs?: number;
}

/**
 * Decides whether a gang of guests with a stuck member keeps its room, is stopped, or backs off.
 * Guarantees: no member is evicted before the status records the stop, so a new leader completes it.
 */
export function decideStuckGang(facts: Facts): StuckPlan {
  const { record, gang: plan, members } = facts;
  if (record?.stoppedAt) return decideStop(facts, record, parseTime(record.stoppedAt));
  if (members.staying.length === 0)
    return record?.retryAt ? decideBackOff(facts, record, record.retryAt) : {};
  if (plan?.gang === undefined) return {};
  const stuckMember = findNeededStuckMember(plan, members.staying);
  return stuckMember ? decideTimeout(facts, stuckMember) : decideRecovery(facts);
}

/** Returns a stuck member without which the gang is below its minimum. */
function findNeededStuckMember(
  plan: GuestGangPlan,
  staying: readonly GuestPod[],
): GuestPod | undefined {
  const { stuck = [], sound = [] } = Object.groupBy(staying, (pod) =>
    isStuck(pod) ? 'stuck' : 'sound',
  );
  if (stuck.length === 0) return undefined;
  const lacking = countLacking(plan, sound);
  if (lacking <= 0) return undefined;
  return stuck.find((pod) => countLacking(plan, [...sound, pod]) < lacking);
}

/**
 * True if a container waits with an error. A member is not stuck while its largest container runs,
 * so a failing sidecar does not count.
 */
function isStuck(pod: GuestPod): boolean {
  if (waitingErrorOf(pod) === undefined) return false;
  const sizes = pod.spec.containers
    .map((each) => ({ name: each.name, size: requestsAsked({ containers: [each] }) }))
    .sort((left, right) => largestFirst(left.size, right.size));
  return !sizes.some(
    ({ name, size }) =>
      largestFirst(size, sizes[0]?.size ?? size) === 0 && stateOf(pod, name)?.running,
  );
}

function timeoutOf({ gang: plan }: Facts): number {
  const settings = plan?.head.guest.gang;
  return settings?.timeoutMs ?? TIMEOUT_MS;
}

const serves = (pod: GuestPod): boolean =>
  readySince(pod) !== undefined && (isReplica(pod) || inGangService(pod)?.takesRequests === true);

/** Returns why a gang has no time-out, if it has none. */
function whyExempt(staying: readonly GuestPod[]): string | undefined {
  if (staying.some(serves)) return 'other members serve';
  // Mezzo stores `timesOut` on each member that it admits. Older releases did not.
  return staying.every((pod) => admittedAsOf(pod)?.timesOut)
    ? undefined
    : 'it started before Mezzo was upgraded or admitted its Pods';
}

/** Warns about the stuck `pod` until the time-out has passed, and then asks for the stop. */
function decideTimeout(facts: Facts, pod: GuestPod): StuckPlan {
  const { members, record: old, nowMs } = facts;
  const { staying } = members;
  const message = `member ${pod.metadata.name} on ${pod.spec.nodeName} is stuck (${waitingErrorOf(pod)})`;
  const warn = (outcome: string) =>
    ({ pod, reason: 'GangIncomplete', message: `${message}; ${outcome}` }) as const;
  const exemption = whyExempt(staying);
  if (exemption !== undefined)
    return { warning: warn(`the gang is not evicted, because ${exemption}`) };
  // The time-out of an earlier run does not carry over: it starts no sooner than these members did.
  const startMs = staying.reduce((ms, { guest }) => Math.min(ms, guest.admittedAtMs ?? ms), nowMs);
  const since = isoTime(Math.max(timeOf(old?.since) ?? nowMs, startMs));
  const record = { message, timeouts: old?.timeouts ?? 0, since };
  const dueMs = parseTime(since) + timeoutOf(facts);
  if (nowMs < dueMs)
    return {
      record,
      wakeAtMs: dueMs,
      warning: warn(`the gang is evicted unless it runs by ${isoTime(dueMs)}`),
    };
  const pods = staying.filter(hasNode);
  const wakeAtMs = nowMs + CHECK_MS.overdue;
  if (!mayEvictAll(pods, facts.budgets()))
    return {
      record,
      wakeAtMs,
      warning: warn(
        'the gang has timed out, but a member is protected, or a PodDisruptionBudget forbids evicting all',
      ),
    };
  const stop = { message, timeouts: record.timeouts + 1, stoppedAt: isoTime(nowMs) };
  return {
    record,
    wakeAtMs,
    due: { record: stop, pods },
    warning: warn(
      'the gang has timed out, and is evicted once the API server allows that for all members',
    ),
  };
}

/**
 * A crash loop pauses now and then, so the running time-out (`since`) is dropped only after some
 * time without an error. The count of `timeouts` is dropped once enough members are ready, too.
 */
function decideRecovery(facts: Facts): StuckPlan {
  const { record, gang: plan, members, nowMs } = facts;
  if (record === undefined || plan === undefined) return {};
  const { message, timeouts, since, clearSince = isoTime(nowMs) } = record;
  const kept = { message, timeouts, clearSince };
  const wakeAtMs = parseTime(clearSince) + Math.min(RECOVERY_MS, timeoutOf(facts));
  if (nowMs < wakeAtMs) return { record: { ...kept, ...(since && { since }) }, wakeAtMs };
  const ready = members.staying.filter((pod) => readySince(pod) !== undefined);
  return timeouts > 0 && countLacking(plan, ready) > 0 ? { record: kept } : {};
}

/** Evicts the members, and begins the back-off when the last one has ended. */
function decideStop(facts: Facts, record: StuckRecord, stoppedMs: number): StuckPlan {
  const { members, leadsSinceMs, nowMs } = facts;
  const { staying, leaving } = members;
  const { message, timeouts } = record;
  if (staying.length === 0 && leaving.every((pod) => isStuckTerminating(pod, nowMs)))
    return decideBackOff(facts, record, isoTime(nowMs + backOffMs(GANG_BACK_OFF, timeouts)));
  const lastProgressMs = leaving.reduce(
    (ms, pod) => Math.max(ms, killRequestedMs(pod) ?? 0),
    Math.max(stoppedMs, leadsSinceMs),
  );
  // The evictions have made no progress for a while, so the stop is given up. The gang may replace
  // the members that it has lost, and is judged anew with only its count of time-outs.
  if (staying.length > 0 && nowMs >= lastProgressMs + STOPPING_MS)
    return decideStuckGang({ ...facts, record: { message, timeouts } });
  return {
    record,
    victims: staying.filter(hasNode),
    fault: {
      reason: 'GangStopping',
      message: `its gang has timed out and is being stopped: ${message}`,
    },
    wakeAtMs: nowMs + CHECK_MS.stopping,
  };
}

/**
 * Keeps new members waiting until `dueAt`. An owner that is corrected or submitted again replaces
 * its waiting Pods. The record names one of them as `waitingUid`, and its deletion ends the
 * back-off early.
 */
function decideBackOff(
  { members: { gated }, nowMs }: Facts,
  old: StuckRecord,
  dueAt: string,
): StuckPlan {
  const { message, timeouts, waitingUid = gated[0]?.metadata.uid } = old;
  const isReplaced = waitingUid && !gated.some(({ metadata }) => metadata.uid === waitingUid);
  const retryAtMs = Math.min(parseTime(dueAt), isReplaced ? nowMs : Infinity);
  const record = { message, timeouts, retryAt: isoTime(retryAtMs) };
  if (nowMs < retryAtMs)
    return {
      record: { ...record, ...(waitingUid && { waitingUid }) },
      fault: {
        reason: 'GangBackOff',
        message: `its gang timed out, and tries again at ${record.retryAt}, or when its waiting Pods are replaced; at the time-out: ${message}`,
      },
      wakeAtMs: retryAtMs,
    };
  // The back-off is over. The record stays for its count of time-outs, until the next try begins.
  if (gated.length > 0) return { record };
  return nowMs < retryAtMs + KEPT_MS ? { record, wakeAtMs: retryAtMs + KEPT_MS } : {};
}
