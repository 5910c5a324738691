import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { asJobCommit } from '../../frameworkJobs.ts';
import { guestJobs, isLaunch, jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { readRollout } from '../../guests/rolloutFacts.ts';
import { copiesIn, isWithin, namesIn } from '../../model/facts/amounts.ts';
import { instanceOf, type PodRecord, stopIntent } from '../../model/facts/podRecord.ts';
import type { Quota } from '../../model/facts/quotaRules.ts';
import { unmet } from '../../model/fit/books.ts';
import { canStart, demandOf, demandsOf, isPart, sparesFor } from '../../model/fit/demands.ts';
import {
  arePeers,
  EXEMPT,
  gradeOf,
  gradeOfNext,
  isExemptFromDefault,
  SPARE,
} from '../../model/fit/essential.ts';
import { outranks, withTask } from '../../model/fit/reference.ts';
import {
  isOpen,
  type Job,
  type LivePod,
  neededBy,
  ownerOf,
  readPod,
  recordsOf,
  waitingCount,
} from '../../model/observed/cluster.ts';
import {
  historyOf,
  isHarmed,
  objectOf,
  type Rest,
  recordOf,
  workloads,
} from '../../model/observed/restScene.ts';
import { dropping, heldPlaces, policyBetween, type Scene } from '../../model/observed/scene.ts';
import { hasRules } from '../../model/shares/plainShares.ts';
import { firstExcuse, pronounce, type Verdict } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';

// Judges what may not be done to essential tasks.
// Source: docs/concepts/preemption.md.

/** A preemption whose victims still run after this time is decided again. */
const DECISION_MS = 4000;
/** The room of a service's Pod is held for at least this long. */
const VACANCY_MS = 10_000;

/** Returns a spare task that would have freed the same room as the victim. */
function substituteFor(rest: Rest, taker: Job, victim: LivePod, named: readonly string[]) {
  const { scene, facts } = rest;
  const owner = ownerOf(scene, victim);
  if (!owner || owner.gang || isPart(rest, owner) || [owner, taker].some(hasRules))
    return undefined;
  const { minRunSeconds } = policyBetween(scene, taker.role, owner.role);
  const gone = scene.pods.filter(({ uid = '' }) => named.includes(uid));
  return sparesFor(rest, owner, victim).find(
    (pod) =>
      pod.node === victim.node &&
      !gone.includes(pod) &&
      gradeOf(scene, pod, gone) === SPARE &&
      equalJson(pod.reserved, victim.reserved) &&
      facts.hasHad(1000 * minRunSeconds + 2 * DECISION_MS, recordOf(facts, pod).placed?.atMs ?? 0),
  );
}

/** `rest` shows the cluster just before the eviction. The rule of a preemption is a claim of its record. */
function faultOfEviction(rest: Rest, victim: LivePod): Verdict['fault'] {
  const { scene, facts } = rest;
  const open = workloads(facts).flatMap((workload) =>
    (workload.status?.preemptions ?? []).filter(isOpen).map(({ rule, victims, startedAt }) => ({
      rule,
      startedAt,
      name: recordedJobOf(workload),
      uids: victims.map(({ uid }) => uid),
    })),
  );
  const own = open.find(({ uids }) => uids.includes(victim.uid ?? ''));
  const takerOf = ({ name = '?' }: { readonly name: string | undefined }) =>
    scene.jobs.find((job) => job.name.startsWith(name));
  const taker = own && takerOf(own);
  if (own === undefined || taker === undefined) return undefined;
  // A record names one rule for all victims, but a lower priority of the role needs no reclaim.
  const owner = ownerOf(scene, victim);
  const rule =
    owner?.tier === taker.tier && outranks(taker, owner) ? 'PriorityWithinRole' : own.rule;
  const isUnnamed = rule === 'TierAboveVictims' && taker.isUnnamed;
  // Named production may take the last Pod. Its eviction can overtake one that was decided before it.
  const later = open
    .filter((each) => each !== own && each.startedAt >= own.startedAt)
    .filter((each) => each.rule === 'TierAboveVictims' && !takerOf(each)?.isUnnamed)
    .flatMap(({ uids }) => uids);
  const ownerOfPod = (uid = '') => facts.recordOf({ metadata: { name: '', uid } })?.owner;
  const ended = later
    .filter((uid) => scene.pods.every((pod) => pod.uid !== uid))
    .filter((uid) => ownerOfPod(uid) === ownerOfPod(victim.uid))
    .map((uid) => ({ ...victim, uid }));
  const pods = [...scene.pods, ...(isUnnamed ? ended : [])].map((pod) =>
    isUnnamed && later.includes(pod.uid ?? '') ? { ...pod, state: victim.state } : pod,
  );
  const grade = gradeOf({ ...scene, pods }, victim);
  if (
    (grade === EXEMPT && rule === 'ReclaimFairShare') ||
    (isUnnamed && isExemptFromDefault({ ...scene, pods }, victim))
  )
    return 'a fair share or an unnamed tier takes an exempt task';
  if (grade === SPARE) return undefined;
  if (rule === 'PriorityWithinRole' && arePeers(taker, owner))
    return 'an essential task is evicted for an equal priority';
  return (
    substituteFor(
      rest,
      taker,
      victim,
      open.flatMap(({ uids }) => uids),
    ) && 'an essential task is evicted before a spare one'
  );
}

/** When a Pod began to run, and when a record last chose it as a victim. */
interface VictimTimes {
  runningMs?: number;
  chosenMs?: number;
}

/** Old Pods that fill a rollout alone have no margin. The eviction of one creates it, so it cannot protect that one. */
function jobsBefore({ facts: { api }, scene }: Rest, victim: Pod): Scene['jobs'] {
  const own = guestJobs(api).find(({ metadata }) => metadata.name === jobNameOf(victim));
  const rollout = own && readRollout(api, [...own.pods, victim]);
  return scene.jobs.map((job) =>
    job.name === own?.metadata.name && rollout?.needed === 0
      ? { ...job, rollout, needed: neededBy(own) }
      : job,
  );
}

function judgeEviction(rest: Rest, { pod, owner = '' }: PodRecord, times: VictimTimes): void {
  const { run, facts, scene } = rest;
  const jobs = jobsBefore(rest, pod);
  const faultIf = (state: LivePod['state']) => {
    const victim: LivePod = { ...readPod(pod, facts.api), state };
    const pods = scene.pods.map((other) => (other.uid === victim.uid ? victim : other));
    return faultOfEviction({ ...rest, scene: { ...scene, pods, jobs } }, victim);
  };
  const sinceMs = facts.ledSinceMs(facts.lagMs + DECISION_MS);
  const { runningMs = -Infinity, chosenMs = Infinity } = times;
  const wasSeenStarting = runningMs >= Math.max(sinceMs, chosenMs - facts.lagMs);
  const hasChanged =
    facts.edits.some(
      ({ atMs, plural, type }) =>
        atMs >= sinceMs && (type === 'modified' || plural === 'poddisruptionbudgets'),
    ) ||
    facts
      .podsOf(owner)
      .some((other) => isHarmed(other) && (other.stopped?.atMs ?? other.endedMs ?? 0) >= sinceMs);
  pronounce(run, 'essential victims', 'essential', {
    subject: pod.metadata.name,
    fault: faultIf(pod.status?.phase === 'Running' ? 'running' : 'starting'),
    excuse: hasChanged
      ? 'a spec has just changed, or another instance was just lost'
      : wasSeenStarting && !faultIf('starting') && 'the victim became ready after it was chosen',
  });
}

/** A spare task does not start in the room or quota of a peer's Pod that somebody else has evicted or deleted. */
function judgeVacancy(rest: Rest, { pod }: PodRecord, lost: PodRecord): void {
  const { run, facts, scene } = rest;
  const [taker, job] = [pod, lost.pod].map((each) =>
    scene.jobs.find(({ name }) => name === jobNameOf(each)),
  );
  if (!taker || !job?.needed || job.gang || !arePeers(job, taker) || waitingCount(scene, job) <= 0)
    return;
  const before = dropping(scene, ({ uid }) => uid === pod.metadata.uid);
  const demand = demandOf(scene, job);
  pronounce(run, 'vacancies', 'essential', {
    subject: `${lost.pod.metadata.name} to ${pod.metadata.name}`,
    fault:
      gradeOfNext(before, taker) === SPARE &&
      copiesIn(lost.amounts, job.amounts) > 0 &&
      canStart(rest, demand, before, ({ name }) => name === lost.node) &&
      !canStart(rest, demand) &&
      'a service loses room that Mezzo did not take',
    excuse: facts.hasChanged(lost.node, lost.stopped?.atMs ?? 0) && 'its node changed',
  });
}

/** Whether the operator had sent the Pod of an essential peer first, and that Pod has not arrived. */
function hasOvertaken({ run, scene }: Rest, taker: Job, podName: string): boolean {
  const sent = (run.stage.replicas[0]?.callsInFlight ?? []).flatMap(
    (call) => /^create pods (.+)/.exec(call)?.[1] ?? [],
  );
  const peers = scene.jobs.filter((job) => arePeers(job, taker) && gradeOfNext(scene, job) > SPARE);
  return sent
    .slice(0, Math.max(0, sent.lastIndexOf(podName)))
    .filter((name) => scene.pods.every((pod) => pod.name !== name))
    .some((name) => peers.some((job) => name.startsWith(`${job.name}-`)));
}

/** Whether each waiting instance of Mezzo's job pauses after a failure. Source: docs/guide/pending.md. */
function pausesAfterFailures({ facts, scene }: Rest, job: Job): boolean {
  if (job.isGuest || job.framework) return false;
  const pausing = [...Map.groupBy(historyOf(facts, job), instanceOf).values()].filter((runs) => {
    const failures =
      runs.length -
      1 -
      runs.findLastIndex(({ pod, stopped }) => stopped || pod.status?.phase !== 'Failed');
    const pauseMs = Math.min(300_000, 30_000 * 2 ** (failures - 1));
    return failures > 0 && !facts.hasHad(pauseMs + DECISION_MS, runs.at(-1)?.endedMs ?? 0);
  });
  return pausing.length >= waitingCount(scene, job);
}

/** Shows the unanswered offers on a node as tasks. */
function withOffersOn({ frameworks }: Run, scene: Scene, node: string): Scene {
  const offered = [...frameworks.values()].flatMap((framework) =>
    framework.offeredOn(node).map(
      ({ amounts, isReserved }): LivePod => ({
        name: 'offer',
        node,
        task: { job: framework.plan.name, role: framework.plan.role, tier: 'preemptible' },
        state: 'starting',
        labels: {},
        ports: [],
        antiAffinity: [],
        amounts,
        reserved: isReserved ? amounts : {},
      }),
    ),
  );
  return { ...scene, pods: [...scene.pods, ...offered] };
}

/** Adds a waiting task that has room on the node, and that the guarantee of another role than the job's covers. */
function withGuaranteedOn(rest: Rest, before: Scene, { role }: Job, node: string): Scene {
  const { quotas, agents } = rest.scene;
  const covers = ({ role: holder, guarantees }: Quota, job: Job): boolean => {
    const names = namesIn(guarantees).filter((name) => job.amounts[name]);
    return (
      isWithin(job.role, holder) &&
      !isWithin(role, holder) &&
      names.length > 0 &&
      names.every((name) => (job.amounts[name] ?? 0) <= unmet(rest.scene, holder, name))
    );
  };
  const agent = agents.find(({ name }) => name === node);
  const first = demandsOf(rest)
    .filter(({ job, gang }) => !gang && quotas.some((quota) => covers(quota, job)))
    .find((demand) => canStart(rest, demand, rest.scene, ({ name }) => name === node));
  return first && agent ? { ...before, pods: withTask(before, first.job, agent).pods } : before;
}

/** A spare task without held room does not start in the last place for an essential peer that has been waiting. */
function judgeStart(rest: Rest, { pod, node }: PodRecord): void {
  const { run, facts, scene } = rest;
  const taker = scene.jobs.find(({ name }) => name === jobNameOf(pod));
  const before = dropping(scene, ({ uid }) => uid === pod.metadata.uid);
  if (!taker?.isAdhoc || taker.gang || isPart(rest, taker)) return;
  for (const demand of demandsOf(rest)) {
    const { job, gang } = demand;
    if (gang || !arePeers(job, taker) || gradeOfNext(scene, job) === SPARE) continue;
    // A child begins to wait when its parents end.
    const parents = (objectOf(facts, job)?.spec.after ?? []).map(({ job: name }) => ({
      ...job,
      name,
    }));
    const times = [job, ...parents]
      .flatMap((each) => historyOf(facts, each))
      .map(({ createdMs, endedMs = createdMs }) => endedMs);
    const excuses = {
      'it has just begun to wait': !facts.hasHad(DECISION_MS, Math.max(0, ...times)),
      'it pauses after a failure': pausesAfterFailures(rest, job),
      'an essential Pod was sent first': hasOvertaken(rest, taker, pod.metadata.name),
      'a framework has turns of its own': taker.framework,
      'it needs more than the spare task, and the rest is offered':
        copiesIn(taker.amounts, job.amounts) === 0 &&
        !canStart(rest, demand, withOffersOn(run, before, node), ({ name }) => name === node),
      'room is held': [job, taker].some(
        (each) => each.status.gathering ?? heldPlaces(each).length > 0,
      ),
      'it waits for an earlier pool': scene.agents.some(({ pool }) => pool?.fallbackMs),
    };
    pronounce(run, 'essential starts', 'essential', {
      subject: `${pod.metadata.name} before ${job.name}`,
      fault:
        canStart(
          rest,
          demand,
          withGuaranteedOn(rest, before, job, node),
          ({ name }) => name === node,
        ) &&
        !canStart(
          rest,
          demand,
          dropping(scene, ({ state }) => state === 'terminating'),
        ) &&
        'a spare task starts before an essential one',
      excuse: firstExcuse(excuses),
    });
  }
}

/** Judges each eviction and each start. */
export function watchEssential(run: Run, read: () => Rest): void {
  const { api, facts } = run.stage;

  const stopped = new Set<unknown>();
  const isVacant = ({ stopped: stop, endedMs = -Infinity, owner = '', node }: PodRecord): boolean =>
    node !== '' &&
    stop !== undefined &&
    ['drain', 'user'].includes(stop.by) &&
    facts.nowMs - endedMs < VACANCY_MS &&
    (facts.leader?.sinceMs ?? 0) < stop.atMs &&
    facts.podsOf(owner).every(({ placed }) => (placed?.atMs ?? 0) < stop.atMs);
  const times = new Map<string | undefined, VictimTimes>();
  const timesOf = (uid: string | undefined) => entryOf(times, uid, (): VictimTimes => ({}));
  api.onCommit((commit) => {
    const { change } = commit;
    const { object, previous } = asJobCommit(commit).change;
    for (const { id, victims } of recordsOf(object))
      if (recordsOf(previous).every((old) => old.id !== id))
        for (const { uid } of victims) timesOf(uid).chosenMs = facts.nowMs;
    const record = facts.recordOf(change.object);
    if (record === undefined) return;
    const own = timesOf(record.pod.metadata.uid);
    if (record.pod.status?.phase === 'Running') own.runningMs ??= facts.nowMs;
    if (stopIntent(record) === 'preempt' && stopped.size < stopped.add(record.stopped).size)
      judgeEviction(read(), record, own);
    if (!isLaunch(change) || record.tier !== 'preemptible') return;
    if (facts.hasHad(DECISION_MS, run.editedMs)) judgeStart(read(), record);
    for (const lost of facts.pods.filter(isVacant)) judgeVacancy(read(), record, lost);
  });
}
