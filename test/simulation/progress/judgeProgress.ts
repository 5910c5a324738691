import type { Node } from '../../../common/schema/kubeObjects.ts';
import { habitsOf } from '../frameworkJobs.ts';
import {
  copiesIn,
  isWithin,
  namesIn,
  perResource,
  readAmounts,
  sum,
} from '../model/facts/amounts.ts';
import { sizeOf, waitersSince } from '../model/facts/demand.ts';
import { REACTION_MS } from '../model/facts/facts.ts';
import type { MoveClaim } from '../model/facts/moveClaims.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';
import { consumed } from '../model/fit/books.ts';
import { isOpen, matches } from '../model/observed/cluster.ts';
import { objectOf, readRest, workloads } from '../model/observed/restScene.ts';
import { branch, policyBetween } from '../model/observed/scene.ts';
import { entitlements, used } from '../model/shares/entitlements.ts';
import { hasEventFor } from '../safety/evictions/concerns.ts';
import { type Judge, pronounce, type Verdict } from '../swarm/judges/judge.ts';
import type { Run } from '../swarm/run.ts';
import type { GangController } from '../training/story/gangController.ts';

/** The first part of a gang starts, and the late part is created and admitted, within this time. */
const START_MS = 10_000;

/** Judges a move that begins now: the waiting task must fit once the moving and ending tasks are gone. */
function judgePlan(run: Run, { waiter, tasks }: MoveClaim): Verdict {
  const { facts } = run.stage;
  const node = tasks[0]?.from ?? '';
  const moving = facts.moves.since(facts.nowMs).flatMap((claim) => claim.tasks);
  // A warned victim still runs, but its preemption has begun.
  const victims = workloads(facts)
    .flatMap(({ status }) => status?.preemptions ?? [])
    .flatMap((record) => (record.phase === 'Evicting' ? record.victims : []));
  const staying = facts.live
    .filter((record) => record.node === node && record.stopped === undefined)
    .filter(({ pod }) => [...moving, ...victims].every(({ uid }) => uid !== pod.metadata.uid));
  const allocatable = readAmounts(facts.node(node)?.status?.allocatable);
  const room = perResource(
    (name) => (allocatable[name] ?? 0) - sum(staying, ({ amounts }) => amounts[name]),
  );
  const sizes = waitersSince(facts, facts.nowMs)
    .filter(({ owner = '', isMoving }) =>
      waiter.kind === 'PodSet'
        ? !isMoving && !facts.jobs.has(owner)
        : owner === waiter.metadata.uid,
    )
    .flatMap((work) => work.sizes);
  // `spec.taskSize` stands for a waiting task, because Mezzo cannot see whether there is one.
  const job = facts.jobs.get(waiter.metadata.uid ?? '')?.latest;
  if (job && habitsOf(job)?.statesSize) sizes.push(sizeOf(job));
  const pods = tasks.flatMap(({ uid }) => facts.recordOf({ metadata: { name: '', uid } }) ?? []);
  const attempt = { owner: waiter, nodes: [node], pods };
  return {
    subject: `${waiter.metadata.name} on ${node}`,
    fault: sizes.every((size) => copiesIn(room, size) === 0) && 'a move would free too little',
    excuse: hasEventFor(run, attempt, facts.nowMs - facts.lagMs) && 'an event came between',
  };
}

/** Whether production work waits for its victims, and a limit has no room for both it and the late parts. */
function hasLostQuota(
  { stage: { facts }, observer: { cluster } }: Run,
  gang: GangController,
): boolean {
  const takers = cluster.jobs.filter((job) => job.tier === 'production');
  const promised = (path: string): number =>
    sum(
      takers.filter(({ role }) => isWithin(role, path)),
      (job) =>
        (objectOf(facts, job)?.status?.preemptions ?? []).filter(isOpen).length *
        (job.amounts.cpus ?? 0),
    );
  const needed = sum(gang.missing, ({ minCount, cpus }) => 1000 * minCount * cpus);
  return (
    gang.missing.every(({ isLate }) => isLate) &&
    cluster.quotas.some(({ role, limits }) => {
      const left = (limits.cpus ?? Infinity) - consumed(cluster, role, 'cpus') - needed;
      return isWithin(gang.plan.role, role) && left >= 0 && left < promised(role);
    })
  );
}

/** Whether the late parts have free room, but only on nodes where production work waits for its victims. */
function hasLostPlaces(
  { stage: { facts }, observer: { cluster } }: Run,
  gang: GangController,
): boolean {
  const promised = workloads(facts).flatMap(({ spec, status }) => {
    const open = spec.tier === 'production' ? (status?.preemptions ?? []).filter(isOpen) : [];
    const places = open.length > 0 ? (status?.gathering?.places ?? []) : [];
    return [...open, ...places].map(({ agent }) => agent);
  });
  const roomy = cluster.agents.filter(({ name }) => {
    const taken = sum(
      facts.live.filter(({ node }) => node === name),
      ({ amounts }) => amounts.cpus,
    );
    const free = (readAmounts(facts.node(name)?.status?.allocatable).cpus ?? 0) - taken;
    return gang.missing.some(({ cpus }) => 1000 * cpus <= free);
  });
  return (
    gang.missing.every(({ isLate }) => isLate) &&
    roomy.length > 0 &&
    roomy.every(({ name }) => promised.includes(name))
  );
}

/** Whether the late parts would be borrowed, and the fair share that covers `taker` could reclaim them. */
function couldReclaim(run: Run, gang: GangController, { role = '', tier }: PodRecord): boolean {
  const { scene } = readRest(run, { awaitedParents: () => [] });
  const [[own], [other]] = [branch(gang.plan.role, role), branch(role, gang.plan.role)];
  if (tier !== 'preemptible' || own === undefined || other === undefined) return false;
  const leftOf = (path: string): number =>
    (entitlements(scene).ofBranch('entitled', path).cpus ?? 0) - used(scene, path).cpus;
  return (
    policyBetween(scene, role, gang.plan.role).reclaim === 'FairShare' &&
    leftOf(other) >= 0 &&
    leftOf(own) < sum(gang.missing, ({ minCount, cpus }) => 1000 * minCount * cpus)
  );
}

const couldHoldMissingPart = ({ metadata, status }: Node, { missing }: GangController): boolean =>
  missing.some(
    ({ cpus, gpus = 0, nodeSelector = {} }) =>
      matches(nodeSelector, metadata.labels ?? {}) &&
      copiesIn(readAmounts(status?.allocatable), readAmounts({ cpus, gpus })) > 0,
  );

/** Judges a gang once its first members have run for `START_MS`: the others must have followed. */
function judgeStart(run: Run, gang: GangController, first: PodRecord): Verdict {
  const [{ facts }, { cluster }] = [run.stage, run.observer];
  const startMs = first.placed?.atMs ?? 0;
  const hasLostAMember = facts
    .podsOf(first.owner ?? '')
    .some(
      ({ stopped, endedMs = Infinity }) => (stopped || endedMs < Infinity) && endedMs >= startMs,
    );
  // More important work may take the room that is held for a late part.
  const isOutranked =
    first.tier !== 'production' &&
    facts.pods.some(({ tier, placed }) => tier === 'production' && (placed?.atMs ?? -1) >= startMs);
  const isGuaranteed = ({ role = '', amounts }: PodRecord): boolean =>
    cluster.quotas.some(
      ({ role: path, guarantees }) =>
        isWithin(role, path) &&
        !isWithin(gang.plan.role, path) &&
        namesIn(amounts).some((name) => consumed(cluster, path, name) <= (guarantees[name] ?? 0)),
    );
  const later = facts.live.filter(({ placed }) => (placed?.atMs ?? -1) >= startMs);
  const yieldsTo = (mayTake: (record: PodRecord) => boolean): boolean =>
    gang.missing.length > 0 && gang.missing.every(({ isLate }) => isLate) && later.some(mayTake);
  const hasLostRoom = facts.edits.some(
    ({ atMs, plural }) =>
      atMs >= startMs - facts.lagMs && atMs <= run.editedMs && !plural.endsWith('jobs'),
  );
  // The places of the other members were last checked in the pass before the start.
  const checkedMs = startMs - facts.lagMs - REACTION_MS;
  const hasLostNode = facts.nodeNames
    .filter(
      (node) =>
        (!facts.isOpen(node) && facts.hasChanged(node, checkedMs, 'for the worse')) ||
        (gang.missing.some(({ gpus }) => gpus) && facts.rejections.isNewlyPaused(node, checkedMs)),
    )
    .flatMap((node) => facts.nodeVersions(node, checkedMs))
    .some((node) => couldHoldMissingPart(node, gang));
  return {
    subject: `${gang.name} started at ${startMs / 1000} s, and lacks ${gang.missing.map(({ name }) => name).join(', ')}`,
    fault: gang.missing.length > 0 && !hasLostAMember && 'a part of a gang does not follow',
    excuse:
      (isOutranked && 'production work has started') ||
      (first.tier !== 'production' &&
        hasLostQuota(run, gang) &&
        'production work is promised the quota') ||
      (first.tier !== 'production' &&
        hasLostPlaces(run, gang) &&
        'production work is promised the room') ||
      (yieldsTo(isGuaranteed) && 'work within a guarantee has started') ||
      (first.tier === 'preemptible' &&
        yieldsTo((taker) => couldReclaim(run, gang, taker)) &&
        'work that could reclaim the part has started') ||
      ((hasLostRoom || hasLostNode) && 'a node or a setting has changed'),
  };
}

/** Judges each move when it begins, and each start of a gang with parts. */
export function judgeProgress(run: Run): Judge {
  const { api, facts } = run.stage;
  const judged = new Set<unknown>();
  const isNew = (subject: unknown): boolean => judged.size < judged.add(subject).size;
  api.onCommit(() => {
    for (const claim of facts.moves.since(Infinity).filter(isNew))
      pronounce(run, 'plans of moves', 'moves', judgePlan(run, claim));
  });
  return {
    onTick(hasLeader) {
      for (const gang of hasLeader ? run.gangs.values() : []) {
        // A head that only owns its workers has not announced them, so no room is held for them.
        if (gang.plan.worker.isOwned) continue;
        const [first] = gang.placed
          .flatMap((pod) => facts.recordOf(pod) ?? [])
          .toSorted((a, b) => (a.placed?.atMs ?? 0) - (b.placed?.atMs ?? 0));
        if (first?.placed && facts.hasHad(START_MS, first.placed.atMs) && isNew(first.placed))
          pronounce(run, 'starts of parts', 'gangs', judgeStart(run, gang, first));
      }
    },
  };
}
