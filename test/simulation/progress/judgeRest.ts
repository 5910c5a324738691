import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { backOffEndMs } from '../frameworkJobs.ts';
import { recordedJobOf } from '../guests/guestJobs.ts';
import { sum } from '../model/facts/amounts.ts';
import { Facts, isReady, REACTION_MS } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import { isActive, type PodRecord, showsError } from '../model/facts/podRecord.ts';
import { stuckGangLeftMs } from '../model/facts/stuckGang.ts';
import { demandsOf, isFor } from '../model/fit/demands.ts';
import { isOpen, ownerOf } from '../model/observed/cluster.ts';
import {
  neverStarts,
  openWindows,
  type Rest,
  readRest,
  workloads,
} from '../model/observed/restScene.ts';
import { placeOf } from '../podFacts.ts';
import { watchEssential } from '../safety/evictions/judgeEssential.ts';
import { watchThirdEvictions } from '../safety/evictions/judgeThirdEvictions.ts';
import { Chronicle } from '../safety/starts/chronicle.ts';
import { judgeBurstsAtRest } from '../safety/starts/judgeBursts.ts';
import { isGuilty, type Judge, pronounce, type Verdict } from '../swarm/judges/judge.ts';
import { Run } from '../swarm/run.ts';
import { delayedUntilMs } from './due/grace.ts';
import { dueAtRest, essentialDueAtRest, sharesDueAtRest } from './due/judgeDue.ts';
import { judgePlenty } from './endings.ts';
import { judgeHeldShares } from './judgeHeldShares.ts';
import {
  hasRolledOut,
  judgeDrains,
  judgeRollout,
  judgeServices,
  needsReplacement,
} from './judgeServices.ts';
import { watchMotion } from './watchMotion.ts';

/** A fault counts if it lasts this long. A new leader waits 60 s for the writes of the former one. */
const PATIENCE_MS = 130_000;
/** A cluster in which no Pod or hold changes is read this often. */
const REVIEW_MS = 10_000;
/** A rest waits for the end of a window that is this near. */
const SHORT_WINDOW_MS = 60_000;

/** Whether a Pod is about to start, to end or to be declared lost. */
function isInMotion(facts: Facts, record: PodRecord): boolean {
  const { pod, node, kind, stopped } = record;
  if (!isReady(facts.node(node))) return kind === 'task' && !facts.isLost(record);
  if (stopped) return facts.nowMs <= facts.stuckMs(record);
  if (pod.status?.phase !== 'Running') return Boolean(pod.spec.nodeName) && !neverStarts(record);
  return pod.spec.containers[0]?.env?.some(({ name }) => name === 'SIM_DURATION_SECONDS') === true;
}

const holdsForSuccessors = ({ status }: { readonly status?: unknown }): boolean =>
  Boolean((status as PodSetObject['status'])?.successors?.length);

/**
 * A gang that awaits old Pods may keep its room while a member runs, or the open nodes have enough CPUs.
 * With placeholders, its new Pods would bring the nodes that it lacks.
 */
function mayHoldForRestart(
  { run, facts }: Rest,
  workload: KubeObject & { status?: unknown },
): boolean {
  const gang = run.gangs.get(recordedJobOf(workload) ?? '');
  if (!gang?.awaitsOldPod || !holdsForSuccessors(workload)) return false;
  if (run.story.hasPlaceholders) return true;
  const open = facts.nodes.filter((node) => isReady(node) && !node.spec?.unschedulable);
  const cpus = sum(open, ({ status }) => Number(status?.allocatable?.['cpu']));
  return gang.placed.length > 0 || sum(gang.missing, (part) => part.cpus) <= cpus;
}

/**
 * Room may stay held only for work that waits, and accumulated only while a task runs that can end.
 */
function judgeHolds(rest: Rest): readonly Verdict[] {
  const { facts, scene } = rest;
  const mayEnd =
    scene.pods.some((pod) => ownerOf(scene, pod)?.isAdhoc) ||
    facts.live.some(({ kind, pod }) => kind === 'guest' && pod.spec.restartPolicy !== 'Always');
  const demands = demandsOf(rest);
  return workloads(facts).map((workload) => {
    const { preemptions = [], gathering } = workload.status ?? {};
    const job = scene.jobs.find(({ name }) => name === recordedJobOf(workload));
    const waits =
      demands.some((demand) => isFor(workload, demand)) || (job && needsReplacement(rest, job));
    const isDue = waits || mayHoldForRestart(rest, workload);
    const faults = [
      ...preemptions.filter(isOpen).map(({ phase }) => `a preemption stays ${phase}`),
      Boolean(gathering?.places?.length) && !(waits && mayEnd) && 'room stays gathered',
      holdsForSuccessors(workload) && !isDue && 'room stays held for a successor',
    ];
    return { subject: workload.metadata.name, fault: faults.find(Boolean) };
  });
}

/** Children are preempted one by one, and their parent stays. A member that has lost its room waits without a gate. */
const judgeParts = ({ run }: Rest): readonly Verdict[] =>
  Array.from(run.gangs.values(), ({ name, plan, placed, missing, awaitsOldPod }) => ({
    subject: name,
    fault:
      plan.kind !== 'children' &&
      placed.some((pod) => placeOf(pod) !== '') &&
      missing.length > 0 &&
      'a part of a gang runs alone',
    excuse: awaitsOldPod && 'its controller waits for a lost Pod',
  }));

/** The time-outs of the stories are shorter than `PATIENCE_MS`. */
const judgeStuckMembers = ({ facts }: Rest): readonly Verdict[] =>
  facts.live
    .filter((record) => isActive(record) && showsError(record.pod))
    .map((record) => ({
      subject: record.pod.metadata.name,
      fault: stuckGangLeftMs(facts, record) !== undefined && 'a stuck member holds its gang',
      excuse: readGang(facts, record)?.isProtected === true && 'a member cannot be evicted',
    }));

const QUESTIONS = [
  ['waiting work', 'due', dueAtRest],
  ['essential tasks', 'essential', essentialDueAtRest],
  ['fair shares', 'essential', sharesDueAtRest],
  ['shares of waiting roles', 'shares', judgeHeldShares],
  ['services at rest', 'due', judgeServices],
  ['drains', 'due', judgeDrains],
  ['plenty of room', 'due', judgePlenty],
  ['holds at rest', 'holds', judgeHolds],
  ['bursts at rest', 'bursts', judgeBurstsAtRest],
  ['parts at rest', 'gangs', judgeParts],
  ['stuck members', 'gangs', judgeStuckMembers],
  [
    'status updates',
    'status',
    ({ run }: Rest) => [...run.frameworks.values()].flatMap((each) => each.judgeUpdates()),
  ],
] as const;

/** Whether a move waits for a replacement, a gang or framework backs off, or a rollout or restarting gang holds room. Each can last minutes. */
const hasLongWait = (rest: Rest): boolean =>
  (rest.facts.moves.since(Infinity).length > 0 && rest.facts.live.some(neverStarts)) ||
  workloads(rest.facts).some(
    (set) =>
      mayHoldForRestart(rest, set) ||
      set.status?.conditions?.some(({ reason }) => reason === 'GangBackOff'),
  ) ||
  rest.scene.jobs.some(
    (job) =>
      backOffEndMs(job) > rest.scene.nowMs ||
      // A Deployment has one PodSet for each size.
      (workloads(rest.facts).some(
        (set) => recordedJobOf(set) === job.name && holdsForSuccessors(set),
      ) &&
        hasRolledOut(rest, job) &&
        !judgeRollout(rest, job).fault),
  );

/** `waitedMs` is the last time at which one of those long waits was seen. */
function review(rest: Rest, formerWaitedMs = 0) {
  const { stage, observer } = rest.run;
  const cases = QUESTIONS.flatMap(([judge, oracle, ask]) =>
    ask(rest).map((verdict: Verdict) => ({ judge, oracle, verdict })),
  );
  const isSuspect = cases.some(({ verdict }) => isGuilty(verdict));
  const calmMs = Math.max(stage.changedMs, delayedUntilMs(rest)) + 2 * REACTION_MS;
  const waitedMs = hasLongWait(rest) ? stage.facts.nowMs : formerWaitedMs;
  const dueMs = isSuspect
    ? Math.max(calmMs, waitedMs, observer.pauses.endMs) + PATIENCE_MS
    : calmMs;
  return { cases, dueMs, waitedMs, atMs: stage.facts.nowMs };
}

/** Decides when the cluster is at rest. As long as something is wrong with it, the operator gets more time. */
export function judgeRest(run: Run): Judge {
  const { stage } = run;
  const { facts } = stage;
  const chronicle = new Chronicle(run);
  watchEssential(run, () => readRest(run, chronicle));
  watchThirdEvictions(run, () => readRest(run, chronicle));
  let last: ReturnType<typeof review> | undefined;
  return {
    onTick: watchMotion(run, () => readRest(run, chronicle)),
    isAtRest() {
      if (facts.live.some((record) => isInMotion(facts, record))) return false;
      if (openWindows(facts).some(({ leftMs }) => leftMs < SHORT_WINDOW_MS)) return false;
      if (!last || last.atMs <= Math.max(stage.changedMs, facts.nowMs - REVIEW_MS))
        last = review(readRest(run, chronicle), last?.waitedMs);
      return facts.nowMs >= last.dueMs;
    },
    onRest() {
      for (const { judge, oracle, verdict } of last?.cases ?? [])
        pronounce(run, judge, oracle, verdict);
    },
  };
}
