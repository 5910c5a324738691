import { jobNameOf } from '../../guests/guestJobs.ts';
import { hasMetDefect } from '../../kubelet.ts';
import { copiesIn, sum } from '../../model/facts/amounts.ts';
import { countFinished } from '../../model/facts/demand.ts';
import type { Facts } from '../../model/facts/facts.ts';
import { instanceOf, isActive, type PodRecord, stopIntent } from '../../model/facts/podRecord.ts';
import { isOpen } from '../../model/observed/cluster.ts';
import { historyOf, type Rest, workloads } from '../../model/observed/restScene.ts';
import { coversInForce } from '../../model/shares/standings.ts';
import { firstExcuse, pronounce } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';

// Under FairShare, no instance is evicted a third time while workloads and entitlements are
// unchanged. A victim may start elsewhere and be in the way once more. A third eviction means that
// it keeps taking room which waiting work can take back. An instance that reclaims after each loss is
// judged by the bound on contests instead.

const MAX_EVICTIONS = 2;
/** Stored times are cut to seconds, and the start counts twice. */
const ROUNDING_MS = 3000;

interface Eviction {
  readonly atMs: number;
  /** What the entitlements were computed from: see `describeDemand`. */
  readonly demand: string;
  /** Set if a fair share has evicted the instance. */
  readonly isForShare: boolean;
  /** Set if reclaim had made room for this life of the instance. */
  readonly hadReclaimed: boolean;
  /** Set if an update evicts for the successor of this instance. */
  readonly stepOf: string | undefined;
}

/**
 * Describes the inputs of the entitlements that change without an event. A backlog counts only as far
 * as it fits in the empty cluster, so the end of one of its many tasks changes nothing.
 */
function describeDemand({ run, facts, scene }: Rest): string {
  const open = scene.agents.filter(({ isCordoned }) => !isCordoned);
  const jobs = scene.jobs.map((job) => {
    const { name, amounts, instances, isAdhoc, isGuest } = job;
    if (!isAdhoc) return name;
    // An evicted guest has no replacement yet, so its owner's size is not read from the Pods.
    const left = isGuest
      ? (run.plans.get(name)?.instances ?? 0) - countFinished(historyOf(facts, job))
      : instances;
    const places = sum(open, ({ allocatable }) => copiesIn(allocatable, amounts));
    return `${name} ${Math.min(left, places)}`;
  });
  return [...open.map(({ name }) => name), ...jobs].toSorted().join();
}

/**
 * Returns the Pods that have been the same instance as the victim. Guests and the tasks of frameworks
 * have no numbers, so each replaces the vacant instance that has had the fewest evictions.
 */
function livesOf(
  pods: readonly PodRecord[],
  victim: PodRecord,
  isEvicted: (pod: PodRecord) => boolean,
) {
  if (victim.kind === 'task' && instanceOf(victim) !== undefined)
    return pods.filter((pod) => instanceOf(pod) === instanceOf(victim));
  const instances: PodRecord[][] = [];
  for (const pod of pods) {
    const [vacant] = instances
      .filter((lives) =>
        lives.every(
          ({ stopped, endedMs = Infinity }) => (stopped?.atMs ?? endedMs) <= pod.createdMs,
        ),
      )
      .toSorted((left, right) => left.filter(isEvicted).length - right.filter(isEvicted).length);
    if (vacant) vacant.push(pod);
    else instances.push([pod]);
  }
  return instances.find((lives) => lives.includes(victim)) ?? [];
}

/** Returns the workload whose open preemption names the Pod. */
const takerOf = (facts: Facts, { pod }: PodRecord) =>
  workloads(facts).find(({ status }) =>
    (status?.preemptions ?? [])
      .filter(isOpen)
      .some(({ victims }) => victims.some(({ uid }) => uid === pod.metadata.uid)),
  );

/** A guest is also evicted for a rollout, a move or a gang's time-out. Only the record tells these apart. */
const isPreempted = (facts: Facts, record: PodRecord): boolean =>
  stopIntent(record) === 'preempt' &&
  (record.kind === 'task' || takerOf(facts, record) !== undefined);

const isForShare = ({ rule }: { readonly rule: string }): boolean => rule === 'ReclaimFairShare';

/** Whether a record that names the Pod as its victim is for a fair share. */
const fallsForShare = (facts: Facts, victim: PodRecord): boolean =>
  (takerOf(facts, victim)?.status?.preemptions ?? [])
    .filter(isForShare)
    .some(({ victims }) => victims.some(({ uid }) => uid === victim.pod.metadata.uid));

/** An evicted task's replacement has the same name, so a record of an earlier life does not count. */
const hasReclaimed = (facts: Facts, { pod: { metadata } }: PodRecord): boolean =>
  workloads(facts)
    .flatMap(({ status }) => status?.preemptions ?? [])
    .filter(({ rule }) => rule.startsWith('Reclaim'))
    .filter(({ finishedAt = '' }) => finishedAt >= (metadata.creationTimestamp ?? ''))
    .some(({ id, phase }) => phase === 'Completed' && id.startsWith(`${metadata.name}.`));

/**
 * Returns the evictions of an instance since it has lost to fair shares and reclaimed in turn. Its last
 * life must have lasted as long as that contest had when the life began, whatever the demand did.
 * Source: docs/concepts/who-can-evict-whom.md, "Repeated evictions".
 */
function contestIn(lives: readonly Eviction[]): readonly Eviction[] {
  const from = lives.findLastIndex((each) => !each.isForShare || !each.hadReclaimed);
  const rounds = lives.slice(from + Number(!lives[from]?.isForShare));
  return rounds.length > 1 ? rounds : [];
}

/** An update to a larger size takes its room instance by instance, so its demand grows with each step. */
function stepFor(facts: Facts, victim: PodRecord): string | undefined {
  const { metadata, status } = takerOf(facts, victim) ?? {};
  const record = status?.preemptions?.findLast(({ victims }) =>
    victims.some(({ uid }) => uid === victim.pod.metadata.uid),
  );
  const isReplacing = facts
    .podsOf(metadata?.uid ?? '')
    .some(
      (old) => old.kind === 'task' && isActive(old) && instanceOf(old) === `${record?.instance}`,
    );
  return record && isReplacing ? `${record.preemptor}#${record.instance}` : undefined;
}

export function watchThirdEvictions(run: Run, read: () => Rest): void {
  const { api, facts } = run.stage;
  const evictions = new Map<string | undefined, Eviction>();
  const sinceEvent = ({ pod }: PodRecord): readonly Eviction[] => {
    const eviction = evictions.get(pod.metadata.uid);
    return eviction && eviction.atMs >= run.editedMs ? [eviction] : [];
  };
  api.onCommit(({ change: { object } }) => {
    const victim = facts.recordOf(object);
    if (!victim || evictions.has(object.metadata.uid) || !isPreempted(facts, victim)) return;
    const rest = read();
    evictions.set(object.metadata.uid, {
      atMs: facts.nowMs,
      demand: describeDemand(rest),
      isForShare: fallsForShare(facts, victim),
      hadReclaimed: hasReclaimed(facts, victim),
      stepOf: stepFor(facts, victim),
    });
    if (!coversInForce(rest.scene, victim.role ?? '').includes('entitled')) return;
    const pods = facts
      .podsOf(victim.owner ?? '')
      .filter(({ pod }) => jobNameOf(pod) === jobNameOf(victim.pod));
    const lives = livesOf(pods, victim, (pod) => sinceEvent(pod).length > 0).flatMap(sinceEvent);
    const [first] = contestIn(lives);
    if (first !== undefined) {
      const startMs = victim.placed?.atMs ?? 0;
      return pronounce(run, 'rounds of a contest', 'loops', {
        subject: `${object.metadata.name}, lost at ${first.atMs} ms, back at ${startMs} ms`,
        fault:
          facts.nowMs - startMs < startMs - first.atMs - ROUNDING_MS &&
          'a round of a contest is shorter than the earlier ones together',
      });
    }
    const latest = lives.slice(-MAX_EVICTIONS - 1);
    const steps = latest.flatMap(({ stepOf }) => stepOf ?? []);
    const excuses = {
      'the demand or the capacity has changed':
        new Set(latest.map(({ demand }) => demand)).size > 1,
      'an update has grown by another instance': new Set(steps).size > 1,
      'a task has failed on a broken node': facts.pods.some(
        ({ pod, endedMs = 0 }) => hasMetDefect(pod) && endedMs >= (latest[0]?.atMs ?? 0),
      ),
      'past use changes the shares': [...rest.scene.roles.values()].some(
        ({ policy }) => policy.halfLifeSeconds,
      ),
    };
    pronounce(run, 'evictions of an instance', 'loops', {
      subject: `${object.metadata.name}, at ${latest.map(({ atMs }) => Math.round(atMs / 1000)).join(', ')} s`,
      fault: latest.length > MAX_EVICTIONS && 'an instance is evicted a third time',
      excuse: firstExcuse(excuses),
    });
  });
}
