/**
 * A rollout needs an extra Pod. That Pod is essential, and under `FairShare` it may take a spare task
 * of a role that is within its share. Both rights must end, or each broken template would keep a Pod
 * of another team for good. So the rollouts of a role take turns, and a turn has a deadline.
 *
 * Example: four broken rollouts begin in a role that has its share. The first evicts one Pod of
 * another role, and the others wait. After 600 s it *stalls*: its extra Pod is spare, and the other
 * role reclaims it. The role then pauses for 600 s more, and the second rollout has its turn.
 *
 * All this is read from Pods and stored preemptions, so a new leader comes to the same result.
 */

import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import { TIME_LIMITS } from '../scheduler/holds/decideReplacement.ts';
import { podNameOf } from '../scheduler/records/decidePause.ts';
import type { Preempted, Preemption } from '../scheduler/workload.ts';
import { replicaSetOf, type SuccessionFacts } from './decideSuccession.ts';
import { createdMsOf, type GuestPod, serves, startOf } from './rules/members.ts';

export interface RolloutStateFacts extends Pick<SuccessionFacts, 'ofOwner' | 'owner'> {
  /** The preemptions for the Pods of the service, in all its PodSets. */
  readonly records: readonly Preemption[];
  /** The evictions of its Pods. */
  readonly preempted: readonly Preempted[];
  readonly hasFairShare: () => boolean;
  readonly nowMs: number;
}

export interface RolloutState {
  readonly size: number;
  /** The role of the newest Pod. */
  readonly role?: string;
  /** See `OwnerTerms.stalledReplicas`. */
  readonly stalledReplicas?: number | undefined;
  readonly stallsAtMs?: number | undefined;
  /** Set if the template has had its turn in vain. It says so. */
  readonly failure?: string | undefined;
  /** Set if the service lacks only its extra Pod, and that Pod could exceed the role's share. */
  readonly needsTurn?: boolean;
  /** True if the service has the turn for as long as `size` of its Pods are live. */
  readonly mayHaveTurn?: boolean;
  /** Set after a turn in vain. All rollouts of the role wait, even if this one is undone. */
  readonly pause?: { readonly untilMs: number; readonly why: string } | undefined;
}

/** Kubernetes cuts the start of a generated name to this length. */
const MAX_NAME_PREFIX = 58;

const isFor = (record: Preemption, replicaSet: string): boolean =>
  podNameOf(record).startsWith(`${replicaSet}-`.slice(0, MAX_NAME_PREFIX));

/** `size` is the result of `decideRolloutSize`, and is not 0. */
export function decideRolloutState(size: number, facts: RolloutStateFacts): RolloutState {
  const { ofOwner, nowMs } = facts;
  const { gated, staying } = ofOwner;
  const { spec, current } = typeof facts.owner === 'object' ? facts.owner : {};
  const deadlineMs = Math.min(
    TIME_LIMITS.rolloutMs,
    1000 * (spec?.progressDeadlineSeconds ?? Infinity),
  );
  const newest = [...staying, ...gated].reduce((a, b) =>
    createdMsOf(b) >= createdMsOf(a) ? b : a,
  );
  const template = current ?? replicaSetOf(newest);

  // Readiness is not asked: a Pod that flaps, or that nobody promotes, replaces no old Pod either.
  const hasExtraPod = staying.length >= size && new Set(staying.map(replicaSetOf)).size > 1;
  const extraSinceMs = hasExtraPod ? Math.max(...staying.map(startOf)) : Infinity;
  const stallsAtMs = extraSinceMs + deadlineMs;
  const times = { deadlineMs, extraSinceMs };
  const last = staying.length <= size ? lastWithoutResult(facts, template, times) : undefined;
  const turn = last && judgeTurn(last, { staying, newest }, deadlineMs);
  const ended = turn && nowMs >= turn.endMs ? turn : undefined;
  const failure = last && isFor(last, template) ? ended?.failure : undefined;

  const { role, tier, isTierNamed } = newest.guest;
  const takesTurns = facts.hasFairShare() && tier === 'preemptible' && !isTierNamed;
  // The margin is for the extra Pod. It protects no second old Pod while no new one finds room.
  const isUntouched = staying.length >= size && !hasExtraPod;
  const state = {
    size: isUntouched ? 1 : size,
    role,
    pause: takesTurns ? ended?.pause : undefined,
  };
  if (failure || nowMs >= stallsAtMs)
    return { ...state, failure, stalledReplicas: spec?.replicas ?? 1 };
  const needsTurn = takesTurns && staying.length === size - 1;
  return {
    ...state,
    stallsAtMs: turn && !ended ? Math.min(stallsAtMs, turn.endMs) : stallsAtMs,
    needsTurn,
    mayHaveTurn: needsTurn || (takesTurns && hasExtraPod),
  };
}

/** Returns when a turn without a result ends, and what follows. The pause is as long as the turn. */
function judgeTurn(
  record: Preemption,
  { staying, newest }: { staying: readonly GuestPod[]; newest: GuestPod },
  deadlineMs: number,
) {
  const starts = staying.map(startOf).filter((atMs) => atMs >= parseTime(record.startedAt));
  // The record ends after the Pod starts. A pause that began after the stall would let the next rollout in.
  const sinceMs = Math.min(parseTime(record.finishedAt ?? record.startedAt), ...starts);
  // If the Pod is gone, the newest Pod was created in its place.
  const endMs = Math.min(sinceMs + deadlineMs, starts.length > 0 ? Infinity : createdMsOf(newest));
  const untilMs = endMs + (endMs - sinceMs);
  const cause = `because Pod ${podNameOf(record)} got room by preemption and replaced no old Pod`;
  const why = `no rollout may exceed the fair share of role ${newest.guest.role} until ${isoTime(untilMs)}, ${cause}`;
  const failure = `this template gets no second turn for an extra Pod, ${cause}; correct the template, restart the rollout, or add room`;
  return { endMs, failure, pause: { untilMs, why } };
}

/**
 * Returns the last preemption whose Pod has started, and after which no Pod but the extra one has
 * come to serve. A record for an old template that still serves is from before the rollout.
 */
function lastWithoutResult(
  { records, preempted, ofOwner: { gated, staying } }: RolloutStateFacts,
  template: string,
  { deadlineMs, extraSinceMs }: { deadlineMs: number; extraSinceMs: number },
): Preemption | undefined {
  const serving = staying.filter(serves);
  const old = serving.map(replicaSetOf).filter((each) => each !== template);
  const last = records
    .filter(({ phase, moves }) => phase === 'Completed' && moves === undefined)
    .filter((record) => !old.some((each) => isFor(record, each)))
    .toSorted((left, right) => parseTime(left.startedAt) - parseTime(right.startedAt))
    .at(-1);
  if (last === undefined) return undefined;
  const atMs = parseTime(last.startedAt);
  // The template is not to blame if its Pod waits again because it was not bound, or was evicted early.
  const isBack = gated.some(
    (pod) => pod.metadata.name === podNameOf(last) && createdMsOf(pod) <= atMs,
  );
  const wasCutShort = preempted.some(
    ({ pod, at }) =>
      pod.endsWith(`/${podNameOf(last)}`) &&
      parseTime(at) >= atMs &&
      parseTime(at) < atMs + deadlineMs,
  );
  const hasResult = serving.some((pod) => startOf(pod) >= atMs && startOf(pod) < extraSinceMs);
  return isBack || wasCutShort || hasResult ? undefined : last;
}
