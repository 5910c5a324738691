import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../common/schema/mezzoKinds.ts';
import { habitsOf, WARNING_MS } from '../frameworkJobs.ts';
import {
  copiesIn,
  isWithin,
  namesIn,
  type Resource,
  readAmounts,
  sum,
} from '../model/facts/amounts.ts';
import { ranksOf, sizeOf } from '../model/facts/demand.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { hasReclaim } from '../model/facts/hasReclaim.ts';
import { instanceOf, isActive, type PodRecord, stopIntent } from '../model/facts/podRecord.ts';
import type { Quota } from '../model/facts/quotaRules.ts';
import { totalOf } from '../model/facts/reservations.ts';
import type { Versions } from '../model/facts/versions.ts';
import { essentialCount } from '../model/observed/cluster.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isStop } from './check.ts';
import { findDisturbance } from './disturbance.ts';

/** The room of a stopped instance is held for 10 to 15 s after its end. */
const PATIENCE_MS = 20_000;

/** A fault can make one stop useless. A second useless stop without an edit is a wrong prediction. */
const FUTILE_STOPS = 2;

/** A running instance that an update has stopped, and that has no successor yet. */
interface Gap {
  readonly job: string;
  readonly old: PodRecord;
  readonly stoppedMs: number;
  /** Whether the successor has been seen to lack room while other Pods were terminating. */
  lackedRoom?: boolean;
}

/**
 * Each instance that an update stops is followed by a new one, of whichever revision, unless a
 * user's change or a fault took its room in between.
 * Source: docs/guide/updates.md and docs/guide/updates.md.
 */
export function successors(books: Books): Check {
  const { facts } = books;
  const gaps = new Set<Gap>();
  const close = (gap: Gap, excuse?: string): void => {
    if (gaps.delete(gap)) facts.cases.note('successors', excuse);
  };
  return {
    *onPod(change) {
      const { before, after } = change;
      const job = after.owner ?? '';
      const wasReady = before?.pod.status?.conditions?.some(
        ({ type, status }) => type === 'Ready' && status === 'True',
      );
      if (isStop(change) && stopIntent(after) === 'restart' && wasReady && facts.jobs.has(job))
        gaps.add({ job, old: after, stoppedMs: facts.nowMs });
      if (before === undefined && facts.jobs.has(job) && countStops(facts, after) >= FUTILE_STOPS)
        yield {
          kind: 'an update stops an instance in vain again and again',
          message: `${podKey(after.pod)} has the template with which its instance was stopped ${FUTILE_STOPS} times`,
        };
      for (const gap of gaps) if (gap.job === job && isClosed(facts, gap)) close(gap);
    },

    *overdue() {
      for (const gap of gaps) {
        if (!gap.lackedRoom && facts.hasHad(PATIENCE_MS, lastEndMs(awaitedPods(facts, gap))))
          gap.lackedRoom = !hasRoom(books, gap);
        const awaited = awaitedPods(facts, gap);
        if (awaited.some((record) => facts.stuckMs(record) < facts.nowMs))
          close(gap, 'a Pod is stuck');
        const dueMs = Math.max(lastEndMs(awaited), nextTryMs(facts, gap), readableMs(facts, gap));
        if (!facts.hasHad(patienceMs(facts, gap), dueMs) || !gaps.has(gap)) continue;
        const excuse = isClosed(facts, gap) ? 'judged' : findExcuse(books, gap);
        close(gap, excuse);
        if (excuse !== undefined) continue;
        yield {
          kind: 'an update stops an instance whose successor gets no room',
          message: `${podKey(gap.old.pod)} was stopped for an update at ${gap.stoppedMs / 1000} s, and has no successor at ${facts.nowMs / 1000} s`,
        };
      }
    },

    isWaiting: () => gaps.size > 0,
  };
}

/** Counts how often an update has stopped this instance with this template since the last edit. */
function countStops(facts: Facts, record: PodRecord): number {
  const spec = facts.jobs.get(record.owner ?? '')?.latest?.spec;
  const follows = spec !== undefined && 'update' in spec && spec.update?.followConfig === true;
  const editedMs = Math.max(facts.edits.at(-1)?.atMs ?? 0, follows ? facts.secretChangedMs : 0);
  const templateOf = ({ pod }: PodRecord) => pod.metadata.labels?.[LABEL.templateHash];
  return facts
    .podsOf(record.owner ?? '')
    .filter((other) => stopIntent(other) === 'restart' && (other.stopped?.atMs ?? 0) >= editedMs)
    .filter((other) => instanceOf(other) === instanceOf(record))
    .filter((other) => templateOf(other) === templateOf(record)).length;
}

/** Whether the instance has a new Pod, or the job has all its instances without it. */
function isClosed(facts: Facts, { job, old, stoppedMs }: Gap): boolean {
  const pods = facts.podsOf(job);
  const spec = facts.jobs.get(job)?.latest?.spec;
  const isSuccessor = (record: PodRecord): boolean =>
    record.createdMs >= stoppedMs && instanceOf(record) === instanceOf(old);
  return (
    spec === undefined ||
    pods.some(isSuccessor) ||
    pods.filter(isActive).length >= (spec.instances ?? 1)
  );
}

/** A successor that can only reclaim waits for the warning, if a framework may be its victim. */
function patienceMs(facts: Facts, { old, stoppedMs }: Gap): number {
  const isOfFramework = ({ tier, pod }: PodRecord): boolean =>
    tier === 'preemptible' && pod.metadata.ownerReferences?.[0]?.kind === 'Framework';
  const mayWarn = old.tier === 'preemptible' && facts.aliveSince(stoppedMs).some(isOfFramework);
  return PATIENCE_MS + (mayWarn ? WARNING_MS : 0);
}

/**
 * A creation that failed shows that the successor had room. The pause before the next
 * try doubles, so it is about as long as all earlier pauses together.
 */
function nextTryMs({ failedCreations }: Facts, { old, stoppedMs }: Gap): number {
  const slot = old.pod.metadata.name.replace(/\d+$/, '');
  const tries = failedCreations.filter(
    ({ name, atMs }) => name.startsWith(slot) && atMs >= stoppedMs,
  );
  const [firstMs = 0, lastMs = 0] = [tries[0]?.atMs, tries.at(-1)?.atMs];
  return lastMs + (lastMs - firstMs);
}

/** The operator starts nothing for a job whose spec it cannot read. Returns since when it can again. */
function readableMs({ edits }: Facts, { job }: Gap): number {
  const own = edits.filter(({ object }) => object.metadata.uid === job);
  const at = own.findLastIndex(
    ({ object }) => typeof ((object as JobObject).spec.instances ?? 1) !== 'number',
  );
  return at < 0 ? 0 : (own[at + 1]?.atMs ?? Infinity);
}

const lastEndMs = (pods: readonly PodRecord[]): number =>
  Math.max(...pods.map(({ endedMs }) => endedMs ?? Infinity));

/** Whether the amounts of the successor fit a node, the limits and the guarantees of others, and did so a moment ago. */
function hasRoom({ facts, quotas, reservations }: Books, gap: Gap): boolean {
  const { job, old } = gap;
  const latest = facts.jobs.get(job)?.latest;
  const size = latest === undefined ? old.amounts : sizeOf(latest);
  const pods = [
    ...new Set([
      ...facts.aliveSince(facts.nowMs - facts.lagMs - REACTION_MS),
      ...victimsOfOthers(facts, gap),
    ]),
  ];
  const fits = (room: (name: Resource) => number, isInside: (record: PodRecord) => boolean) =>
    namesIn(size).every(
      (name) =>
        sum(pods.filter(isInside), ({ amounts }) => amounts[name]) + (size[name] ?? 0) <=
        room(name),
    );
  const fitsNode = ({ metadata, status }: Node): boolean =>
    fits(
      (name) =>
        (readAmounts(status?.allocatable)[name] ?? 0) -
        totalOf(reservations.possibleOn(metadata.name), name),
      ({ node }) => node === metadata.name,
    );
  const fitsLimit = ({ role, limits }: Quota): boolean =>
    !isWithin(old.role, role) ||
    fits(
      (name) => limits[name] ?? Infinity,
      (record) => isWithin(record.role, role),
    );
  const open = facts.openNodes;
  // Production does not borrow, so it leaves the guarantee of another role free.
  const leavesGuarantee = ({ role, guarantees }: Quota): boolean =>
    old.tier !== 'production' ||
    isWithin(old.role, role) ||
    fits(
      (name) =>
        sum(open, ({ status }) => readAmounts(status?.allocatable)[name]) - (guarantees[name] ?? 0),
      (record) => !isWithin(record.role, role),
    );
  return (
    open.some(fitsNode) &&
    quotas.possible().every((quota) => fitsLimit(quota) && leavesGuarantee(quota))
  );
}

/**
 * Returns the Pods that were evicted since the stop for another job that has started nothing since.
 * A guest does not name its preemptor, which is then a production job that lacks an instance.
 */
function victimsOfOthers(facts: Facts, { job, stoppedMs }: Gap): readonly PodRecord[] {
  return facts.pods.filter((victim) => {
    const { pod, stopped } = victim;
    const reason = pod.metadata.annotations?.[ANNOTATION.killReason] ?? '';
    const lacksInstance = (uid: string, { spec }: JobObject): boolean =>
      spec.tier === 'production' &&
      facts.podsOf(uid).filter(isActive).length < (spec.instances ?? 1);
    const isPreemptor = ([uid, { latest }]: [string, Versions<JobObject>]): boolean =>
      uid !== job &&
      latest !== undefined &&
      (victim.kind === 'guest'
        ? lacksInstance(uid, latest)
        : reason.includes(`/${latest.metadata.name} (`)) &&
      facts.podsOf(uid).every(({ createdMs }) => createdMs < (stopped?.atMs ?? 0));
    return (
      stopIntent(victim) === 'preempt' &&
      (stopped?.atMs ?? -1) >= stoppedMs &&
      [...facts.jobs].some(isPreemptor)
    );
  });
}

/**
 * Returns the Pods whose room the successor may wait for: the old one, the Pods that were already
 * terminating, and the victims that were evicted until soon after the old one's end. A successor
 * that lacks room also waits for other Pods that were stopped by then, instead of preempting.
 */
function awaitedPods(facts: Facts, gap: Gap): readonly PodRecord[] {
  const { old, stoppedMs, lackedRoom } = gap;
  const { endedMs = Infinity } = facts.recordOf(old.pod) ?? {};
  const ledMs = Math.max(endedMs, facts.leader?.sinceMs ?? 0);
  const awaited = facts.pods.filter((record) => {
    const atMs = record.stopped?.atMs ?? Infinity;
    if (atMs > stoppedMs)
      return (
        (lackedRoom || stopIntent(record) === 'preempt') && atMs <= ledMs + patienceMs(facts, gap)
      );
    return (record.endedMs ?? Infinity) >= stoppedMs && facts.stuckMs(record) >= stoppedMs;
  });
  // A preemption may evict some of its victims only after the others have ended.
  const preemptionOf = ({ pod }: PodRecord) => pod.metadata.annotations?.[ANNOTATION.preemptedBy];
  const begun = new Set(awaited.flatMap((record) => preemptionOf(record) ?? []));
  const later = facts.pods.filter(
    (record) => record.stopped && begun.has(preemptionOf(record) ?? ''),
  );
  return [...awaited, ...later];
}

/**
 * A task above its role's limit is borrowed, and the hold of its successor yields to a role that may
 * reclaim it. Source: docs/concepts/sharing.md.
 */
function isReclaimed({ facts, quotas }: Books, old: PodRecord, stoppedMs: number): boolean {
  if (old.tier !== 'preemptible' || !hasReclaim(facts, old, stoppedMs)) return false;
  const pods = facts.aliveSince(stoppedMs);
  return quotas.possible(stoppedMs).some(({ role, limits }) => {
    const inside = pods.filter(
      (pod) => isWithin(pod.role, role) && (pod.placed?.atMs ?? Infinity) <= stoppedMs,
    );
    const isAbove = (name: Resource) =>
      sum(inside, ({ amounts }) => amounts[name]) > (limits[name] ?? Infinity);
    const tookRoom = (pod: PodRecord): boolean =>
      pod.node === old.node && !isWithin(pod.role, role) && (pod.placed?.atMs ?? 0) > stoppedMs;
    return isWithin(old.role, role) && namesIn(old.amounts).some(isAbove) && pods.some(tookRoom);
  });
}

/**
 * Whether the successor is spare, and an essential task of its role, tier and priority has started on
 * its node or under its limit. Source: docs/concepts/preemption.md.
 */
function yieldedToPeer({ facts, quotas }: Books, { job, old, stoppedMs }: Gap): boolean {
  const own = facts.jobs.get(job)?.latest;
  if (own === undefined || old.tier !== 'preemptible') return false;
  if (facts.podsOf(job).filter(isActive).length < essentialCount(own, true)) return false;
  const hasLimit = quotas
    .possible(stoppedMs)
    .some(
      ({ role, limits }) =>
        isWithin(old.role, role) && namesIn(old.amounts).some((name) => limits[name] !== undefined),
    );
  return facts.pods.some((peer) => {
    const { owner = '', role, tier, node, placed } = peer;
    const other = facts.jobs.get(owner)?.latest;
    if (owner === job || other?.kind !== 'ServiceJob' || habitsOf(other)) return false;
    if (role !== old.role || tier !== old.tier || !(hasLimit || node === old.node)) return false;
    const atMs = placed?.atMs ?? 0;
    if (atMs <= stoppedMs || (other.spec.priority ?? 0) !== (own.spec.priority ?? 0)) return false;
    const earlier = facts.podsOf(owner).filter(({ createdMs }) => createdMs < peer.createdMs);
    const live = earlier.filter(
      ({ stopped, endedMs }) => (stopped?.atMs ?? endedMs ?? Infinity) > atMs,
    );
    const replaced = earlier.findLast((record) => instanceOf(record) === instanceOf(peer));
    const isUpdating = replaced !== undefined && stopIntent(replaced) === 'restart';
    return live.length < essentialCount(other, isUpdating);
  });
}

/** Names an event that may have taken the room of a successor. */
function findExcuse(books: Books, gap: Gap): string | undefined {
  const [{ facts }, { job, old, stoppedMs }] = [books, gap];
  const sinceMs = stoppedMs - facts.lagMs - REACTION_MS;
  const versions = facts.jobs.get(job) as Versions<JobObject>;
  // One edit began the update.
  if (versions.since(sinceMs).length > 2 || versions.since(stoppedMs + 1).length > 1)
    return 'its job changed';
  const latest = versions.latest as JobObject;
  const own = facts.podsOf(job);
  const isVictim = (record: PodRecord): boolean =>
    stopIntent(record) === 'preempt' && (record.stopped?.atMs ?? -1) >= stoppedMs;
  if (own.filter(isActive).length + 1 < (latest.spec.gang?.minCount ?? 0) && own.some(isVictim))
    return 'its gang was preempted';
  if (isReclaimed(books, old, stoppedMs)) return 'its room above a limit was reclaimed';
  if (yieldedToPeer(books, gap)) return 'an essential task took its spare room';
  const lendsLess = (node: string): boolean =>
    facts.lentOn(node, sinceMs).some((millis, at, all) => millis < (all[at - 1] ?? 0));
  if (old.tier === 'revocable' && facts.nodeNames.some(lendsLess)) return 'less is lent';
  // Any other successor may have been meant for another node, and may need victims.
  const stays =
    !latest.spec.gang &&
    copiesIn(old.amounts, sizeOf(latest)) > 0 &&
    facts.isOpen(old.node, sinceMs);
  const needs = stays ? { nodes: [old.node], pods: own } : { pods: [old, ...facts.live] };
  return findDisturbance(books, {
    atMs: stoppedMs,
    ranks: ranksOf(facts, old, stoppedMs),
    ...needs,
  });
}
