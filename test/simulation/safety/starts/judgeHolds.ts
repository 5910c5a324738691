// A hold has an owner and an end, keeps other tasks out, and survives a restart.

import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { type Change, GRACE_SECONDS } from '../../model/changes.ts';
import { isWithin } from '../../model/facts/amounts.ts';
import { freeOn } from '../../model/fit/books.ts';
import { burstOf, isFollowing, passesBursts } from '../../model/fit/bursts.ts';
import { gradeOfNext, SPARE } from '../../model/fit/essential.ts';
import { outranks } from '../../model/fit/reference.ts';
import { hasRoom, withoutGuarantees } from '../../model/fit/room.ts';
import { type LivePod, ownerOf, waitingCount } from '../../model/observed/cluster.ts';
import {
  activeTasks,
  branch,
  cpus,
  dropping,
  heldPlaces,
  isBackingOff,
  nextCount,
  openRecords,
  policyBetween,
  quorum,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import { entitlements, used } from '../../model/shares/entitlements.ts';
import { staysWithin } from '../../model/shares/standings.ts';
import { roomFor } from '../../model/shares/taskClasses.ts';
import {
  type HoldChange,
  NOTICE_MS,
  type SharingOracle,
  SLACK_SECONDS,
} from '../../swarm/judges/oracle.ts';

/**
 * Whether the job may use the accumulating workload's room whatever its run time.
 * Source: docs/concepts/large-pods.md.
 */
function mayTakeHeldRoom(scene: Scene, job: SharedJob, accumulating: SharedJob): boolean {
  if (outranks(job, accumulating) || isFollowing(scene, accumulating)) return true;
  if (job.role === accumulating.role)
    return (
      !outranks(accumulating, job) &&
      gradeOfNext(scene, job) > SPARE &&
      gradeOfNext(scene, accumulating) === SPARE
    );
  const view = { scene, entitled: entitlements(scene) };
  const isGuaranteed = (taker: SharedJob, other: SharedJob, count: number): boolean =>
    branch(taker.role, other.role).some(
      (path) =>
        roomFor(taker.amounts, view.entitled.guaranteeFor(taker.role, path), used(scene, path)) >=
        count,
    );
  // Room that a preemption holds counts as used, and may take the accumulating workload beyond its
  // bounds.
  const isSettled = scene.jobs.every((other) => other === job || openRecords(other).length === 0);
  if (isSettled && isGuaranteed(accumulating, job, quorum(accumulating))) return false;
  if (isGuaranteed(job, accumulating, 1)) return true;
  if (burstOf(accumulating) && !passesBursts(scene, job, accumulating)) return false;
  const need = { job: accumulating, count: nextCount(scene, accumulating) };
  return (
    accumulating.tier !== 'production' &&
    policyBetween(scene, job.role, accumulating.role).reclaim === 'FairShare' &&
    staysWithin(view, 'entitled', { job, count: 1 }, accumulating.role) &&
    !(isSettled && staysWithin(view, 'entitled', need, job.role))
  );
}

/** Whether the job's run time ends before the accumulating workload's start. */
function isBackfill({ nowMs }: Scene, job: SharedJob, accumulating: SharedJob): boolean {
  const endMs = nowMs + (job.runSecondsLeft + GRACE_SECONDS) * 1000;
  return endMs <= Date.parse(accumulating.status.gathering?.startsBy ?? '') + NOTICE_MS;
}

/**
 * Returns the scene without the tasks of other jobs that end, or that the accumulating workload may
 * reclaim.
 */
const afterAwaitedTasks = (scene: Scene, accumulating: SharedJob): Scene =>
  dropping(scene, (pod) => {
    const owner = ownerOf(scene, pod);
    if (owner === undefined || owner.isAdhoc) return owner !== accumulating;
    const { reclaim } = policyBetween(scene, accumulating.role, owner.role);
    return owner.tier === 'preemptible' && owner.role !== accumulating.role && reclaim !== 'Never';
  });

export const ACCUMULATE_AFTER_MS = 30_000;

/** Whether the job would borrow its room, while a job that would then be owed room has long waited. */
export function wouldLoseItsRoom(scene: Scene, job: SharedJob): boolean {
  const view = { scene, entitled: entitlements(scene) };
  const after = { ...view, scene: afterAwaitedTasks(scene, job) };
  const needOf = (each: SharedJob) => ({ job: each, count: nextCount(scene, each) });
  return (
    job.tier === 'preemptible' &&
    scene.jobs.some((rival) => {
      if (
        rival.role === job.role ||
        rival.tier !== 'preemptible' ||
        waitingCount(scene, rival) <= 0
      )
        return false;
      const { reclaim } = policyBetween(scene, rival.role, job.role);
      return (
        reclaim !== 'Never' &&
        scene.nowMs - rival.waitsSinceMs >= ACCUMULATE_AFTER_MS - NOTICE_MS &&
        !staysWithin(view, 'entitled', needOf(job), rival.role) &&
        staysWithin(
          after,
          reclaim === 'FairShare' ? 'entitled' : 'guaranteed',
          needOf(rival),
          job.role,
        )
      );
    })
  );
}

/**
 * Whether a framework launches on an offer from before the accumulation, when a job would have
 * started.
 */
const hasOlderOffer = ({ scene, job }: { scene: Scene; job: SharedJob }, sinceMs: number) =>
  job.framework !== undefined && scene.nowMs - (job.framework.answerMs ?? 0) < sinceMs + NOTICE_MS;

/** Whether something has happened since the hold was last written that bears on its room. */
export function hasCause({ scene, past, job, before, beforeMs }: HoldChange): boolean {
  const isRecent = (atMs: number): boolean => atMs >= beforeMs - NOTICE_MS;
  const nodes = before.places.map(({ agent }) => agent);
  // Work on other agents competes for a common limit, or for the room that a guarantee leaves.
  const bears = (role: string | undefined, node: string): boolean =>
    nodes.includes(node) ||
    scene.quotas.some(
      (quota) =>
        quota.guarantees.cpus !== undefined ||
        [job.role, role ?? ''].every((path) => isWithin(path, quota.role)),
    );
  const roleOf = (name: string) => scene.jobs.find((other) => other.name === name)?.role;
  const isRelevant = (change: Change | undefined): boolean => {
    if (change === undefined) return true;
    if (!('of' in change)) return false;
    if (change.of === 'node') return bears(undefined, change.name);
    return change.of === 'service' || change.of === 'adhoc' ? change.name === job.name : true;
  };
  return (
    past.edits.some(({ change, atMs }) => isRecent(atMs) && isRelevant(change)) ||
    past.evictions.some(
      (eviction) =>
        isRecent(eviction.atMs) &&
        (eviction.job === job.name || bears(roleOf(eviction.job), eviction.node)),
    ) ||
    scene.jobs.some((other) =>
      openRecords(other).some(({ agent }) => other === job || bears(other.role, agent)),
    ) ||
    past.launches.some(
      (launch) =>
        isRecent(launch.scene.nowMs) &&
        (launch.job.name === job.name ||
          hasOlderOffer(launch, Date.parse(before.since)) ||
          (bears(launch.job.role, launch.node) && mayTakeHeldRoom(launch.scene, launch.job, job))),
    )
  );
}

/** Whether a gang that is starting has lost a member that it had created in its held room. */
function hasLostItsStart(scene: Scene, job: SharedJob): boolean {
  const { phase, since = '' } = job.status.gathering ?? {};
  const isLost = ({ name, task, state }: LivePod): boolean =>
    task?.job === job.name &&
    state === 'terminating' &&
    (scene.createdMs.get(name) ?? 0) >= Date.parse(since);
  return phase === 'Starting' && scene.pods.some(isLost);
}

/**
 * Returns how many places on a node still wait for their instance. Room is accumulated for a
 * pending Pod, so its place is void once that Pod has started, on whichever node.
 */
function openPlacesOn(scene: Scene, accumulating: SharedJob, node: string): number {
  const { places = [], since = '' } = accumulating.status.gathering ?? {};
  const instances = places.flatMap(({ agent, instances: own }) =>
    agent === node ? [...decodeIndexRanges(own)] : [],
  );
  const hasLeft = ({ name, instance = -1 }: LivePod): boolean =>
    instances.includes(instance) && (scene.createdMs.get(name) ?? 0) >= Date.parse(since);
  const started = activeTasks(scene, accumulating).filter(
    (pod) => pod.node === node || hasLeft(pod),
  );
  return accumulating.places.filter((name) => name === node).length - started.length;
}

/**
 * An accumulating workload has more places than waiting instances if one has finished. It needs no
 * surplus place.
 */
function freePlacesElsewhere(scene: Scene, accumulating: SharedJob, node: string): number {
  return scene.agents
    .filter(({ name }) => name !== node)
    .map((agent) => {
      const places = openPlacesOn(scene, accumulating, agent.name);
      const room = Math.floor(freeOn(scene, agent, 'cpus').unreserved / cpus(accumulating));
      return Math.max(0, Math.min(places, room));
    })
    .reduce((sum, count) => sum + count, 0);
}

/** The victims of a gang are a part of its places, also while they run on during a framework's warning. */
function cpusOfVictims({ pods }: Scene, accumulating: SharedJob, node: string): number {
  const victims = openRecords(accumulating).flatMap((record) => record.victims);
  return pods
    .filter((pod) => pod.node === node && victims.some(({ uid }) => uid === pod.uid))
    .reduce((sum, pod) => sum + cpus(pod), 0);
}

export const holds: SharingOracle = {
  *onLaunch({ scene, job, pod }) {
    const agent = scene.agents.find(({ name }) => name === pod.node);
    if (agent === undefined || heldPlaces(job).includes(pod.node)) return;
    const soon = dropping(scene, ({ state }) => state === 'terminating');
    const left = freeOn(soon, agent, 'cpus').unreserved - cpus(pod);
    for (const accumulating of scene.jobs) {
      // A gang that has timed out or lost a member gives up its places a second before their record.
      if (isBackingOff(scene, accumulating) || hasLostItsStart(scene, accumulating)) continue;
      const sinceMs = Date.parse(accumulating.status.gathering?.since ?? '');
      const places = openPlacesOn(scene, accumulating, pod.node);
      const lacking =
        waitingCount(scene, accumulating) - freePlacesElsewhere(soon, accumulating, pod.node);
      if (
        left + cpusOfVictims(soon, accumulating, pod.node) >=
          Math.min(places, lacking) * cpus(accumulating) ||
        scene.nowMs - sinceMs < NOTICE_MS
      )
        continue;
      if (hasOlderOffer({ scene, job }, sinceMs)) continue;
      if (!mayTakeHeldRoom(scene, job, accumulating) && !isBackfill(scene, job, accumulating))
        yield 'a task takes room that is gathered for another job';
    }
  },

  *onHoldChange(change) {
    const { scene, job, isAfterRestart } = change;
    const isDropped = job.places.length === 0 && waitingCount(scene, job) > 0;
    if (isAfterRestart && isDropped && !hasCause(change) && !wouldLoseItsRoom(scene, job))
      yield 'a new leader drops gathered room';
  },

  *onState({ scene }) {
    const seconds = SLACK_SECONDS;
    for (const job of scene.jobs) {
      for (const { phase } of openRecords(job))
        yield { kind: `a preemption stays ${phase}`, job, seconds: 2 * seconds };
      if (job.places.length === 0) continue;
      const agents = scene.agents.filter(({ name }) => job.places.includes(name));
      if (waitingCount(scene, job) <= 0)
        yield { kind: 'room is gathered for a job that does not wait', job, seconds };
      else if (!hasRoom(withoutGuarantees(afterAwaitedTasks(scene, job)), job, agents))
        yield { kind: 'gathered room cannot become enough', job, seconds };
    }
    const singles = scene.jobs.filter(
      ({ gang, places }) => gang === undefined && places.length > 0,
    );
    const count = new Set(singles.flatMap(({ places }) => places)).size;
    if (count > Math.max(1, scene.agents.length / 10))
      for (const job of singles)
        yield { kind: 'more than a tenth of the agents gather', job, seconds: 4 };
  },
};
