// An overtaken job accumulates room and starts by `startsBy`, and a gang tries again when its
// back-off ends.

import { RESOURCES } from '../model/facts/amounts.ts';
import { faultsOn } from '../model/fit/reference.ts';
import { afterAdhocTasks, hasRoom, seenBy, withAccumulatedRoom } from '../model/fit/room.ts';
import {
  activeTasks,
  branch,
  cpus,
  hasKnownSize,
  isBackingOff,
  nextCount,
  type Scene,
  type SharedJob,
  waitingJobs,
  weightOf,
} from '../model/observed/scene.ts';
import { capacityOf, guarantee, used } from '../model/shares/entitlements.ts';
import { ACCUMULATE_AFTER_MS, hasCause, wouldLoseItsRoom } from '../safety/starts/judgeHolds.ts';
import { type Moment, NOTICE_MS, type SharingOracle, START_MS } from '../swarm/judges/oracle.ts';

/** Time for the operator to begin accumulating. */
const NOTICE_SECONDS = 8;

export const accumulation: SharingOracle = {
  *onState(moment) {
    const { scene } = moment;
    for (const job of waitingJobs(scene)) {
      if (mustAccumulate(moment, job))
        yield { kind: 'no room is gathered for an overtaken job', job, seconds: NOTICE_SECONDS };
      if (accumulatesEarly(job))
        yield { kind: 'room is gathered for a job that has not waited 30 s', job, seconds: 0 };
      if (scene.nowMs > Date.parse(job.status.gathering?.startsBy ?? ''))
        yield { kind: 'a gatherer has not started by startsBy', job, seconds: START_MS / 1000 };
    }
  },

  *onLaunch({ scene, job }) {
    if (job.gang && isBackingOff(scene, job)) yield 'a gang tries again before its back-off ends';
  },

  *onHoldChange(change) {
    const { job, before } = change;
    const { gathering } = job.status;
    if (before.startsBy === undefined || gathering?.since !== before.since) return;
    const isKept = Date.parse(gathering.startsBy ?? '') <= Date.parse(before.startsBy) + START_MS;
    if (!isKept && !hasCause(change)) yield 'startsBy is postponed without a cause';
  },
};

/** A gang holds its places whenever it starts. A hold that is older than the wait is from an earlier one. */
function accumulatesEarly({ gang, status, waitsSinceMs }: SharedJob): boolean {
  const waitedMs = Date.parse(status.gathering?.since ?? '') - waitsSinceMs;
  return gang === undefined && waitedMs > 0 && waitedMs < ACCUMULATE_AFTER_MS - 2 * NOTICE_MS;
}

/** Returns the dominant share of the role's branch, by weight, where it parts from the other role. */
function shareOf(scene: Scene, role: string, other: string): number {
  const [path = ''] = branch(role, other);
  const shares = RESOURCES.map((name) => used(scene, path)[name] / capacityOf(scene)[name] || 0);
  return Math.max(...shares) / weightOf(scene, path);
}

/** Whether the role's branch, where it parts from the other role, uses no more than it is guaranteed. */
function isWithinGuarantee(scene: Scene, role: string, other: string): boolean {
  const [path = ''] = branch(role, other);
  return RESOURCES.some((name) => used(scene, path)[name] <= (guarantee(scene, path)[name] ?? -1));
}

/** Whether `role` goes before `other`: a role within its guarantee does, or else the lower share. */
function goesFirst(scene: Scene, role: string, other: string): boolean {
  const isWithin = isWithinGuarantee(scene, role, other);
  if (isWithin !== isWithinGuarantee(scene, other, role)) return isWithin;
  return shareOf(scene, other, role) > shareOf(scene, role, other) + 0.01;
}

/** Once the minimum has finished, the rest need not run together. Source: docs/concepts/gangs.md. */
const isGang = ({ gang, finished }: SharedJob): boolean => finished < (gang?.minCount ?? 0);

/** Whether smaller tasks overtake a job that lacks only the room of other jobs' ad-hoc tasks. */
function mustAccumulate({ scene, past }: Moment, job: SharedJob): boolean {
  // A small cluster has room for one accumulating workload, and for one gang beside it.
  const isTaken = scene.jobs.some(
    (other) => other.places.length > 0 && (other === job || isGang(other) === isGang(job)),
  );
  if (isTaken || isBackingOff(scene, job) || !hasKnownSize(scene, job)) return false;
  // Each start of the job has used up its turn.
  const started = past.launches.findLast((launch) => launch.job.name === job.name)?.scene.nowMs;
  const sinceMs = Math.max(job.waitsSinceMs, job.retryMs, past.leaderSinceMs, started ?? 0);
  if (scene.nowMs - sinceMs < ACCUMULATE_AFTER_MS) return false;
  // A peer that has waited longer is ahead. While its like still waits, the job has no turn to lose.
  const isPeer = (other: SharedJob): boolean =>
    other.role === job.role && other.tier === job.tier && other.priority === job.priority;
  const isAhead = (other: SharedJob): boolean =>
    other.name !== job.name && other.waitsSinceMs <= Math.max(job.waitsSinceMs, started ?? 0);
  const last = past.launches.findLast((launch) => isPeer(launch.job))?.job;
  const wasInTurn = last !== undefined && isAhead(last);
  const isQueued =
    wasInTurn &&
    waitingJobs(scene).some(
      (other) => isPeer(other) && isAhead(other) && cpus(other) === cpus(last),
    );
  const isBehind = (other: SharedJob): boolean => {
    if (other.tier !== job.tier) return job.tier === 'production';
    if (other.role !== job.role) return !isQueued && goesFirst(scene, job.role, other.role);
    return isPeer(other) ? !wasInTurn : other.priority < job.priority;
  };
  const isOvertaken = scene.jobs.some(
    (other) =>
      other !== job &&
      cpus(other) < cpus(job) * nextCount(scene, job) &&
      activeTasks(scene, other).some(
        ({ name }) => (scene.createdMs.get(name) ?? 0) > sinceMs + NOTICE_MS,
      ) &&
      isBehind(other),
  );
  const agents = scene.agents.filter(({ name }) =>
    scene.jobs.every(({ places }) => !places.includes(name)),
  );
  return (
    isOvertaken &&
    !wouldLoseItsRoom(scene, job) &&
    hasRoom(withAccumulatedRoom(afterAdhocTasks(scene, job), job), job, agents) &&
    agents.some((agent) =>
      faultsOn(seenBy(scene, job), job, agent).every((code) => code.startsWith('Insufficient')),
    )
  );
}
