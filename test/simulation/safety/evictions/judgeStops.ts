import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../../../common/schema/kubeKinds.ts';
import {
  CRON_JOBS,
  type CronJobObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { asJobCommit, habitsOf, isSilent } from '../../frameworkJobs.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { hasMetDefect } from '../../kubelet.ts';
import { type BudgetObject, SYNC_DELAY_MS } from '../../model/disruptionController.ts';
import { Facts, isReady, REACTION_MS } from '../../model/facts/facts.ts';
import { readGang } from '../../model/facts/gang.ts';
import {
  deploymentOf,
  isOperator,
  isServing,
  type PodRecord,
  stopIntent,
} from '../../model/facts/podRecord.ts';
import { isOpen, matches, type PreemptionRecord, recordsOf } from '../../model/observed/cluster.ts';
import { isDeselected } from '../../model/observed/perAgent.ts';
import { workloads } from '../../model/observed/restScene.ts';
import { firstExcuse, type Judge, pronounce } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';
import { hasBrokenNodes } from '../starts/judgeBrokenNodes.ts';
import { awaitsHangingPod, hasEventFor } from './concerns.ts';

/** Without a new event, an instance may be updated, moved and preempted. More stops are a loop. */
const STOPS_PER_INSTANCE = 3;
const FIRST_BACK_OFF_MS = 300_000;

/** Returns the time since which the operator may not have seen a change. */
const unseenSinceMs = (facts: Facts, atMs = facts.nowMs): number =>
  atMs - facts.lagMs - REACTION_MS;

/** Returns why a ready instance of a ServiceJob stops, and how many must then remain. */
function promiseFor(facts: Facts, old: PodRecord): readonly [string, number] | undefined {
  const job = facts.jobs.get(old.owner ?? '');
  if (job?.latest?.kind !== SERVICE_JOBS.kind) return undefined;
  const versions = job.since(unseenSinceMs(facts)) as ServiceJobObject[];
  const instances = Math.min(...versions.map(({ spec }) => spec.instances ?? 1));
  const minimum = Math.min(instances, ...versions.map(({ spec }) => spec.sla?.minAvailable ?? 0));
  const intent = stopIntent(old);
  // An operator reads the deadline of a window from its own clock, which may be ahead.
  const clock = facts.operatorClocks.get(old.stopped?.by ?? '') ?? facts.api.clock;
  const aheadMs = Math.max(0, clock.nowMs() - facts.api.clock.nowMs());
  const [node, soonMs] = [facts.node(old.node), facts.nowMs + aheadMs + REACTION_MS];
  const isOverdue = facts.windows.isOverdue(node, soonMs, unseenSinceMs(facts));
  if (intent === 'drain' && isOverdue) return undefined;
  if (intent === 'drain') return [facts.moveOf(old) ? 'a move' : 'a drain', minimum];
  if (intent === 'restart') return ['an update', minimum];
  if (intent === 'kill' && isDeselected(facts, old)) return undefined;
  // In a job that was never edited, only the extra instance of a move or a drain is surplus.
  if (intent === 'kill' && !job.latest.spec.gang)
    return [
      'the stop of a surplus instance',
      job.since(-Infinity).length > 1 ? minimum : instances,
    ];
  // A budget of the user replaces the one by which Mezzo keeps the minimum from `kubectl drain`.
  const hasBudget = facts.edits.some(
    ({ plural, object }) =>
      plural === DISRUPTION_BUDGETS.plural &&
      matches((object as BudgetObject).spec.selector.matchLabels, old.pod.metadata.labels ?? {}),
  );
  return old.stopped?.by === 'drain' && !hasBudget ? ['kubectl drain', minimum] : undefined;
}

/** `lostMs` has the times at which other instances were lost without the operator. */
function judgeMinimum(run: Run, old: PodRecord, lostMs: readonly number[]): void {
  const { facts } = run.stage;
  const [cause, promised = 0] = promiseFor(facts, old) ?? [];
  if (promised === 0) return;
  const ready = facts.podsOf(old.owner ?? '').filter(isServing).length;
  // The budget decides about `kubectl drain`, and Kubernetes alone keeps its status.
  const sinceMs = cause === 'kubectl drain' ? facts.nowMs - SYNC_DELAY_MS : unseenSinceMs(facts);
  const unseen = lostMs.filter((atMs) => atMs >= sinceMs).length;
  pronounce(run, 'minimums', 'availability', {
    subject: `${old.pod.metadata.name} leaves ${ready} of ${promised} ready instances`,
    fault: ready < promised && `${cause} takes a service below its minimum`,
    excuse: ready + unseen >= promised && 'another instance was just lost',
  });
}

function judgeLoop(run: Run, { pod, owner }: PodRecord): void {
  const own = run.stage.facts.pods.filter((other) => other.role && other.owner === owner);
  // A failure on a broken node is an event too: it frees room, and its retry may take that back.
  const failures = run.stage.facts.pods
    .filter((other) => hasMetDefect(other.pod))
    .map(({ endedMs = 0 }) => endedMs);
  const sinceMs = Math.max(run.editedMs, ...(hasBrokenNodes(run) ? failures : []));
  const stops = own.filter((other) => stopIntent(other) && (other.placed?.atMs ?? 0) > sinceMs);
  const aliveAt = (atMs: number) =>
    own.filter(
      ({ placed, stopped, endedMs = Infinity }) =>
        placed && placed.atMs <= atMs && atMs <= (stopped?.atMs ?? endedMs),
    );
  const instances = Math.max(1, ...stops.map(({ placed }) => aliveAt(placed?.atMs ?? 0).length));
  pronounce(run, 'repeated stops', 'loops', {
    subject: `${pod.metadata.name} is stop ${stops.length} since the last event`,
    fault: stops.length > STOPS_PER_INSTANCE * instances && 'a job is stopped again and again',
  });
}

/** Returns the Pods that were bound against their nomination before the operator could expect it. */
function firstStrays(facts: Facts): readonly PodRecord[] {
  const strays = facts.pods.filter(
    ({ pod, node, firstNode }) => pod.spec.nodeName && node !== firstNode,
  );
  return strays.filter(({ owner, placed }) =>
    strays.every(
      (other) =>
        other.owner !== owner || (other.placed?.atMs ?? 0) >= unseenSinceMs(facts, placed?.atMs),
    ),
  );
}

/** Without REQUEST, a framework may waste one preemption per back-off, and a quarter of its launches. */
function isAffordableWaste({ stage: { facts }, editedMs }: Run, job: KubeObject): boolean {
  const sinceMs = facts.api.clock.nowMs() - Math.min(FIRST_BACK_OFF_MS, facts.nowMs - editedMs);
  const wasted = recordsOf(job).filter(
    ({ phase, startedAt }) => phase === 'Abandoned' && Date.parse(startedAt) > sinceMs,
  );
  const launches = facts.podsOf(job.metadata.uid ?? '').length;
  return habitsOf(job)?.sendsNoRequest === true && wasted.length <= 1 + launches / 4;
}

/** Source: docs/reference/framework-settings.md, "If the framework says nothing". */
function judgeSilentTaker(run: Run, record: PreemptionRecord, owner: KubeObject): void {
  const hasLaunched = run.stage.facts.podsOf(owner.metadata.uid ?? '').length > 0;
  const evicts = record.victims.length + (record.moves?.length ?? 0) > 0;
  const isAllowed = hasLaunched && record.rule === 'ReclaimGuarantee';
  pronounce(run, 'preemptions for silent frameworks', 'preemption', {
    subject: `${record.preemptor}: ${record.rule}`,
    fault: evicts && !isAllowed && 'a task is evicted on a guess',
  });
}

/**
 * Only a framework knows whether its REQUEST was for the replacement of a task that has returned.
 * It says so within a second. The tasks that it still waits for must keep their preemptions.
 */
function hasWithdrawn({ frameworks }: Run, job: KubeObject, sinceMs: number): boolean {
  const framework = frameworks.get(job.metadata.name);
  return (
    framework !== undefined &&
    framework.withdrawnMs >= sinceMs &&
    framework.wanted <= recordsOf(job).filter(isOpen).length
  );
}

/** When each owner last went from no serving Pod to one. */
type Recoveries = ReadonlyMap<string | undefined, number>;

/**
 * A Deployment that is down in a rollout asks for a Pod of its old template too, and nobody can know
 * whether the new one will become ready. If it does, the Deployment deletes the Pod that still waits.
 */
const hasRecovered = (facts: Facts, set: KubeObject, recoveries: Recoveries, sinceMs: number) =>
  facts.pods.some((record) => {
    const upMs = recoveries.get(record.owner) ?? -Infinity;
    const isWithdrawn = !record.placed && (record.endedMs ?? -Infinity) >= upMs;
    return upMs >= sinceMs && isWithdrawn && (deploymentOf(record) ?? '') === recordedJobOf(set);
  });

/** The nodes on which each gang last had room for all members, by the uid of its workload. */
type GangNodes = ReadonlyMap<string | undefined, readonly string[]>;

/** Whether a production Pod that the operator may not have seen before its first stop has started on one of these nodes. */
const hasLostToNewcomer = (facts: Facts, nodes: readonly string[], stopMs: number): boolean =>
  facts.pods.some(
    ({ tier, node, createdMs }) =>
      tier === 'production' &&
      createdMs >= unseenSinceMs(facts, stopMs) &&
      createdMs <= stopMs &&
      nodes.includes(node),
  );

/** A broken node that stays Ready shows its defect only when a Pod meets it. Returns -1 if none has. */
const firstDefectMs = (facts: Facts, agent: string): number =>
  facts.pods.find(({ node, pod }) => node === agent && hasMetDefect(pod))?.placed?.atMs ?? -1;

/** A preemption or move that has stopped a task starts its own, unless something gets in its way. */
function judgeOutcome(
  run: Run,
  { preemptor, agent, phase, rule, victims, moves = [], message, startedAt }: PreemptionRecord,
  owner: KubeObject,
  { recoveries, gangNodes }: { readonly recoveries: Recoveries; readonly gangNodes: GangNodes },
): void {
  const { facts } = run.stage;
  const named = [...victims, ...moves].flatMap(
    ({ uid }) => facts.recordOf({ metadata: { name: '', uid } }) ?? [],
  );
  // A MaintenanceWindow may drain a victim before the preemption evicts it.
  const isDrained = (record: PodRecord) => stopIntent(record) === 'drain' && moves.length === 0;
  // A move drains a job's task. If that task was preempted, another preemption has stopped it.
  const isTakenByOther = (record: PodRecord) =>
    record.kind === 'task' &&
    stopIntent(record) === 'preempt' &&
    moves.some(({ uid }) => uid === record.pod.metadata.uid);
  const own = named.filter((record) => !isDrained(record) && !isTakenByOther(record));
  const firstMs = Math.min(...own.filter(stopIntent).map(({ stopped }) => stopped?.atMs ?? 0));
  if (firstMs === Infinity) return;
  const sinceMs = unseenSinceMs(facts, firstMs);
  const clocks = [run.stage, ...run.stage.replicas].map(({ clock }) => clock.nowMs());
  const soonMs = facts.nowMs + REACTION_MS + Math.max(...clocks) - facts.api.clock.nowMs();
  const nodes = [agent, ...moves.map(({ to }) => to), ...(gangNodes.get(owner.metadata.uid) ?? [])];
  const attempt = { owner, nodes, pods: named, message };
  const excuses = {
    'a framework without REQUEST leaves room unused': isAffordableWaste(run, owner),
    'a framework withdraws its request for a task that has returned':
      message?.includes('no longer needed') && hasWithdrawn(run, owner, sinceMs),
    'a Deployment that was down serves again, and withdraws its waiting Pod':
      message?.includes('no longer needed') && hasRecovered(facts, owner, recoveries, sinceMs),
    'an event came between': hasEventFor(run, attempt, sinceMs),
    'a Pod never starts or never ends': awaitsHangingPod(run, attempt, soonMs),
    'its node has failed since':
      (!isReady(facts.node(agent)) && facts.nodeVersions(agent, sinceMs).some(isReady)) ||
      (message?.includes('UnexpectedAdmissionError') && firstDefectMs(facts, agent) >= firstMs),
    'its gang has timed out': facts.live.some(
      (member) =>
        preemptor.endsWith(`/${jobNameOf(member.pod)}`) &&
        readGang(facts, member) &&
        message?.includes('no longer needed'),
    ),
    'the first stray of an owner takes the room': firstStrays(facts).some(
      ({ node, placed }) => node === agent && (placed?.atMs ?? 0) >= sinceMs,
    ),
    'more important work takes the room':
      message?.includes('leaves its capacity to') ||
      (message?.includes('lost its reserved capacity') &&
        (rule.startsWith('Reclaim') || (rule === 'Move' && tierOf(owner) !== 'production')) &&
        workloads(facts)
          .flatMap(recordsOf)
          .some(
            (other) =>
              isOpen(other) &&
              Date.parse(other.startedAt) >= Date.parse(startedAt) &&
              other.agent === agent &&
              other.rule === 'TierAboveVictims',
          )),
    'a new production Pod takes the free room of another member':
      message?.includes('have lost their capacity') &&
      tierOf(owner) !== 'production' &&
      hasLostToNewcomer(facts, gangNodes.get(owner.metadata.uid) ?? [], firstMs),
    'a budget protects another victim': message?.includes('cannot be evicted'),
    // Only a Pod that kube-scheduler has refused brings a blocking Pod.
    'a new Pod without a gate takes the room at once': facts.live.some(
      ({ firstNode, createdMs, placed }) =>
        placed &&
        !isOperator(placed.by) &&
        firstNode === agent &&
        createdMs >= Math.max(sinceMs, placed.atMs - 100),
    ),
    'its CronJob replaces the run':
      message?.includes('no longer needed') && isReplacedNow(run, owner),
    'a CronJob began a run': [...facts.jobs.values()].some(
      (job) =>
        job.latest?.metadata.ownerReferences &&
        Date.parse(job.latest.metadata.creationTimestamp ?? '') >=
          facts.api.clock.nowMs() - facts.nowMs + sinceMs,
    ),
  };
  pronounce(run, 'outcomes of preemptions', 'preemption', {
    subject: `${preemptor}: ${message}`,
    fault: phase === 'Abandoned' && 'a task is stopped in vain',
    excuse: firstExcuse(excuses),
  });
}

/** `KillExisting` ends a run at the full minute, before the next run exists. */
function isReplacedNow({ stage: { api } }: Run, { metadata }: KubeObject): boolean {
  const crons = api.list(CRON_JOBS, {}).items as readonly CronJobObject[];
  const cron = crons.find((each) => each.metadata.uid === metadata.ownerReferences?.[0]?.uid);
  return cron?.spec.collisionPolicy === 'KillExisting' && api.clock.nowMs() % 60_000 < 1000;
}

const tierOf = (owner: KubeObject) => (owner as ServiceJobObject).spec.tier;

/** No task is stopped in vain, again and again, or below the minimum of its service. */
export function judgeStops(run: Run): Judge {
  const { api, facts } = run.stage;
  const latest = new Map<string | undefined, PodRecord>();
  const losses = new Map<string | undefined, readonly number[]>();
  const recoveries = new Map<string | undefined, number>();
  const gangNodes = new Map<string | undefined, readonly string[]>();
  api.onCommit((commit) => {
    const { object, previous } = asJobCommit(commit).change;
    for (const record of recordsOf(object))
      if (!isOpen(record) && recordsOf(previous).some((old) => old.id === record.id && isOpen(old)))
        judgeOutcome(run, record, object, { recoveries, gangNodes });
    for (const record of isSilent(habitsOf(object)) ? recordsOf(object) : [])
      if (recordsOf(previous).every(({ id }) => id !== record.id))
        judgeSilentTaker(run, record, object);
    const { phase, places = [] } = (object as ServiceJobObject).status?.gathering ?? {};
    if (phase === 'Starting')
      gangNodes.set(
        object.metadata.uid,
        places.map(({ agent }) => agent),
      );
    const [before, after] = [latest.get(object.metadata.uid), facts.recordOf(object)];
    if (after === undefined) return;
    latest.set(object.metadata.uid, after);
    if (stopIntent(after) && !before?.stopped) judgeLoop(run, after);
    const beginsToServe = isServing(after) && !isServing(before);
    if (beginsToServe && facts.podsOf(after.owner ?? '').filter(isServing).length === 1)
      recoveries.set(after.owner, facts.nowMs);
    if (!isServing(before) || isServing(after)) return;
    const lostMs = losses.get(after.owner) ?? [];
    judgeMinimum(run, after, lostMs);
    if (!stopIntent(after)) losses.set(after.owner, [...lostMs, facts.nowMs]);
  });
  return {};
}
