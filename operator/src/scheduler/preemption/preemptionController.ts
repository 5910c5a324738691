import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Metrics } from '../../../../common/ports/metrics.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { decidePreemption } from '../../allocator/preemption/decidePreemption.ts';
import type { NoPreemption, PreemptionPlan } from '../../allocator/preemption/types.ts';
import type { Allocation } from '../../allocator/types.ts';
import { type CapacityHold } from '../../capacity/capacityHold.ts';
import type { Ledger } from '../../capacity/ledger.ts';
import { type PodPlaces, podLimitOf } from '../../capacity/podPlaces.ts';
import type { SchedulingLoop } from '../../offers/scheduling.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { killTask } from '../../tasks/taskWrites.ts';
import type { JobFramework } from '../jobFramework.ts';
import { type Contender, decideBudget, decideTurns, queuesOf } from './decideTurns.ts';
import { gatherCandidates } from './gatherCandidates.ts';
import { evictionCheck, gatherPreemption, type Rank } from './gatherPreemption.ts';
import { recordLoss } from './recordLoss.ts';
import { claimsOf, findJob, isOpen, liveVictims, type Preemption, withRecord } from './records.ts';
import { taskShareOf } from './taskShare.ts';
import type { TransientHolds } from './transientHolds.ts';

export interface PreemptionOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly recorder: Recorder;
  readonly scheduling: SchedulingLoop;
  readonly jobs: JobFramework;
  readonly transientHolds: TransientHolds;
  /** Minimum time that a task must wait before it may preempt. Its role may require more. */
  readonly delayMs: number;
}

export interface PreemptionController {
  /** Checks whether waiting tasks may preempt others; starts at most a few preemptions. */
  consider(): Promise<void>;
  /** Continues the open preemptions of one job. */
  reconcile(jobKey: string): Promise<WorkResult>;
  /**
   * Returns the preemption that would make room for a task if it had waited long enough, without
   * changing anything. `besides` lists other allocations that would start now.
   */
  propose(task: PendingTask, besides: readonly Allocation[]): PreemptionPlan | NoPreemption;
}

/** Maximum number of preemptions that one pass starts. */
const MAX_STARTS = 5;
/** Time after which unused freed capacity is released. */
const HOLD_MS = 180_000;
const CHECK_MS = 1_000;

export function createPreemptionController(options: PreemptionOptions): PreemptionController {
  let considering = false;
  const { transientHolds } = options;
  const turns: Turns = { pass: 0, last: new Map() };
  return {
    async consider() {
      if (considering) return;
      considering = true;
      try {
        await runPass(options, turns);
      } finally {
        considering = false;
      }
    },
    reconcile: (jobKey) => drive(options, jobKey),
    propose(task, besides) {
      const { gathered, ...present } = presentState(options, transientHolds.list());
      const allocations = [...gathered.snapshot.allocations, ...besides];
      const snapshot = { ...gathered.snapshot, allocations };
      const places = placesIn(options.world, gathered.ledger);
      return decidePreemption(
        gatherPreemption(task, { ...gathered, snapshot }, { ...present, places }),
      );
    },
  };
}

/** State kept between passes. It has entries only for waiting groups. */
interface Turns {
  pass: number;
  readonly last: Map<string, number>;
}

/**
 * Evaluates waiting groups in turn, until the pass has used up its budget of decisions or of
 * started preemptions.
 */
async function runPass(options: PreemptionOptions, turns: Turns): Promise<void> {
  const held = options.transientHolds.list();
  const waiting = [...Map.groupBy(options.jobs.waiting(), (task) => task.group)].map(
    ([group, tasks]) => ({ group, tasks: gatherCandidates(options, group, { tasks, held }) }),
  );
  if (waiting.every(({ tasks }) => tasks.length === 0)) return;
  let present = presentState(options, held);
  const contenders = gatherContenders(waiting, present, turns);
  const { ledger, snapshot } = present.gathered;
  turns.pass += 1;
  let decisions = decideBudget(snapshot.agents.length + ledger.tasks.length);
  let starts = MAX_STARTS;
  for (const { queues, tasks } of decideTurns(contenders, turns.last)) {
    // The turn counts before the writes, so that a job whose writes fail does not stay first.
    for (const queue of queues) turns.last.set(queue, turns.pass);
    for (const task of tasks) {
      const plan = decidePreemption(gatherPreemption(task, present.gathered, present));
      decisions -= 1;
      if (plan.kind !== 'none') {
        await applyPlan(options, task, plan);
        starts -= 1;
      }
      if (decisions === 0 || starts === 0) return;
      if (plan.kind === 'none') break;
      present = presentState(options, options.transientHolds.list());
    }
  }
}

/** The groups for which there is something to decide. Drops the turns of queues that are empty. */
function gatherContenders(
  waiting: readonly { readonly group: TaskGroup; readonly tasks: readonly PendingTask[] }[],
  { gathered, offers, rankOf }: ReturnType<typeof presentState>,
  turns: Turns,
): readonly Contender[] {
  const mayEvict = evictionCheck(gathered.ledger.tasks, rankOf);
  const inUse = new Set<string>();
  const contenders: Contender[] = [];
  for (const { group, tasks } of waiting) {
    const hasVictims = mayEvict(group);
    if (!hasVictims && offers.length === 0) continue;
    const queues = queuesOf(group, hasVictims);
    for (const queue of queues) inUse.add(queue);
    const [first, ...rest] = tasks;
    if (first !== undefined) contenders.push({ queues, tasks: [first, ...rest] });
  }
  for (const queue of turns.last.keys()) if (!inUse.has(queue)) turns.last.delete(queue);
  return contenders;
}

async function applyPlan(
  options: PreemptionOptions,
  task: PendingTask,
  plan: PreemptionPlan,
): Promise<void> {
  if (plan.victims.length > 0) return await beginPreemption(options, task, plan);
  options.transientHolds.add(holdFor(task, plan));
  options.scheduling.rescind(plan.rescind);
  options.jobs.nudge(task.group.role);
}

/** The number of further Pods that agents accept, from the ledger. */
const placesIn = ({ nodes }: World, { podCount }: Ledger): Pick<PodPlaces, 'left'> => ({
  left: (agent) => {
    const node = nodes.get({ name: agent });
    const limit = node === undefined ? Number.POSITIVE_INFINITY : podLimitOf(node);
    return limit - (podCount.get(agent) ?? 0);
  },
});

/**
 * Gathers the input for the decisions of a pass. It stays valid until a decision changes the
 * cluster.
 */
function presentState({ scheduling, world }: PreemptionOptions, held: readonly CapacityHold[]) {
  return {
    gathered: scheduling.snapshot(),
    offers: scheduling.offers(),
    places: scheduling.podPlaces(),
    cluster: scheduling.cluster(),
    claims: [...claimsOf(world), ...held.map((hold) => ({ hold, victims: [] }))],
    rankOf: rankNow(world),
  };
}

/**
 * A changed tier or priority applies immediately, also to running tasks. Only whether a task is revocable is fixed when
 * its Pod is created.
 */
function rankNow(world: World): (task: TaskView) => Rank {
  const jobs = new Map<string, JobObject | undefined>();
  return (task) => {
    const { jobUid = '', jobKey = '', tier, priority } = task;
    if (!jobs.has(jobUid)) jobs.set(jobUid, findJob(world, jobKey)?.job);
    const job = jobs.get(jobUid);
    if (job === undefined || job.metadata.uid !== jobUid) return { tier, priority };
    const tierNow = job.spec.tier ?? 'preemptible';
    const isLent = tier === 'revocable' || tierNow === 'revocable';
    return { tier: isLent ? tier : tierNow, priority: job.spec.priority ?? 0 };
  };
}

function holdFor(task: PendingTask, plan: PreemptionPlan): CapacityHold {
  const { role, jobKey, resources } = task.group;
  return { agent: plan.agent, role, jobKey, instance: task.instance, resources };
}

/**
 * Records the preemption before any Pod is changed. The status update puts the job into the work
 * queue, which continues the preemption. After a crash, the next leader continues it.
 */
async function beginPreemption(
  options: PreemptionOptions,
  task: PendingTask,
  plan: PreemptionPlan,
): Promise<void> {
  const found = findJob(options.world, task.group.jobKey);
  if (found === undefined) return;
  const record = newRecord(options, found.job, task, plan);
  await saveRecord(options, task.group.jobKey, record);
  options.metrics.preemption('Intended');
  options.scheduling.rescind(plan.rescind);
  options.log.info('preemption intended', {
    id: record.id,
    preemptor: record.preemptor,
    agent: record.agent,
    victims: record.victims.map((victim) => victim.pod),
  });
}

function newRecord(
  options: PreemptionOptions,
  job: JobObject,
  task: PendingTask,
  plan: PreemptionPlan,
): Preemption {
  // Attempt numbers come from the ids, not from the list length, because older attempts may have
  // been dropped.
  const attempts = (job.status?.preemptions ?? [])
    .filter((record) => record.id.startsWith(`${task.podName}.`))
    .map((record) => Number(record.id.slice(task.podName.length + 1)) || 0);
  const nowMs = options.clock.nowMs();
  const graceMs = Math.max(0, ...plan.victims.map((victim) => graceOf(options, victim.podKey)));
  return {
    id: `${task.podName}.${Math.max(0, ...attempts) + 1}`,
    phase: 'Intended',
    preemptor: task.group.jobKey,
    instance: task.instance,
    rule: plan.rule ?? 'TierAboveVictims',
    agent: plan.agent,
    victims: plan.victims.map((victim) => ({
      pod: victim.podKey,
      uid: victim.uid,
      job: victim.jobKey,
      role: victim.role,
    })),
    resources: formatResources(task.group.resources),
    graceDeadline: isoTime(nowMs + graceMs),
    startedAt: isoTime(nowMs),
    shareBefore: shareOf(options, task.group.role),
    message: `evicts ${plan.victims.length} task(s) on ${plan.agent} for instance ${task.instance}`,
  };
}

function graceOf(options: PreemptionOptions, podKey: string): number {
  const { namespace, name } = parseKey(podKey);
  const pod = options.world.pods.get({ namespace, name });
  return (pod?.spec.terminationGracePeriodSeconds ?? 30) * 1000;
}

function shareOf({ scheduling }: PreemptionOptions, role: string): string {
  const { ledger, snapshot } = scheduling.snapshot();
  return taskShareOf(role, ledger.tasks, snapshot.agents);
}

async function drive(options: PreemptionOptions, jobKey: string): Promise<WorkResult> {
  const open = (findJob(options.world, jobKey)?.job.status?.preemptions ?? []).filter(isOpen);
  await tryEach(open, async (record) => {
    const next = await advance(options, jobKey, record);
    if (next.phase !== record.phase) {
      await saveRecord(options, jobKey, next);
      report(options, jobKey, next);
    }
    if (next.phase === 'Held')
      options.jobs.nudge(
        findJob(options.world, jobKey)?.job.spec.role as Parameters<JobFramework['nudge']>[0],
      );
  });
  return open.length === 0 ? { kind: 'awaitChange' } : { kind: 'requeueAfter', delayMs: CHECK_MS };
}

async function advance(
  options: PreemptionOptions,
  jobKey: string,
  record: Preemption,
): Promise<Preemption> {
  const nowMs = options.clock.nowMs();
  const finished = (phase: 'Completed' | 'Abandoned', message: string): Preemption => ({
    ...record,
    phase,
    finishedAt: isoTime(nowMs),
    message,
    ...(phase === 'Completed'
      ? { shareAfter: shareOf(options, findJob(options.world, jobKey)?.job.spec.role ?? '') }
      : {}),
  });
  const job = findJob(options.world, jobKey)?.job;
  const placed = liveInstance(options.world, job, record.instance);
  if (placed !== undefined)
    return finished('Completed', `instance ${record.instance} was placed on ${placed.agent}`);
  if (job === undefined || !isWanted(job, record.instance))
    return finished('Abandoned', `instance ${record.instance} is no longer needed`);
  // The time limit for using the freed capacity starts after the grace period of the victims.
  const freeAtMs = Math.max(timeOf(record.startedAt) ?? 0, timeOf(record.graceDeadline) ?? 0);
  if (nowMs - freeAtMs > HOLD_MS) {
    return finished(
      'Abandoned',
      `instance ${record.instance} was not placed within ${HOLD_MS / 1000} s after the victims' grace period; the capacity is offered to all roles again`,
    );
  }
  const running = liveVictims(options.world, record);
  if (running.length === 0) return { ...record, phase: 'Held' };
  const staying = running.filter((task) => !task.deleting);
  await tryEach(staying, (task) => evict(options, jobKey, record, task));
  return { ...record, phase: 'Evicting' };
}

/** False when the job was scaled down, is being deleted, or has ended, so that it must not evict tasks. */
function isWanted(job: JobObject, instance: number): boolean {
  const hasEnded = job.status !== undefined && 'result' in job.status;
  return (
    job.metadata.deletionTimestamp === undefined &&
    !hasEnded &&
    job.spec.instances !== 0 &&
    hasInstance(job, instance)
  );
}

function hasInstance({ spec, status = {} }: JobObject, instance: number): boolean {
  return 'numbers' in status && status.numbers !== undefined
    ? decodeIndexRanges(status.numbers).has(instance)
    : instance < (spec.instances ?? 1);
}

/**
 * Evicts a victim. The eviction is first recorded on the victim's job, unless a PodDisruptionBudget
 * refuses it.
 */
async function evict(
  options: PreemptionOptions,
  jobKey: string,
  record: Preemption,
  task: TaskView,
): Promise<void> {
  const why = `preempted by ${jobKey} (${record.rule}, record ${record.id})`;
  const nowMs = options.clock.nowMs();
  const { id, rule } = record;
  const outcome = await killTask(options.kube, task, {
    intent: 'preempt',
    nowMs,
    why,
    annotations: { [ANNOTATION.preemptedBy]: record.id },
    onAllowed: () =>
      recordLoss(options, {
        task,
        record: { id, by: jobKey, rule, at: isoTime(nowMs) },
        event: { reason: 'TaskPreempted', why },
      }),
  });
  const preemptor = findJob(options.world, jobKey)?.job;
  if (outcome.kind === 'blocked' && preemptor !== undefined)
    options.recorder.event(
      preemptor,
      'Warning',
      'PreemptionBlocked',
      `${task.key} on ${task.agent} cannot be evicted yet: ${outcome.message}`,
    );
}

function liveInstance(
  world: World,
  job: JobObject | undefined,
  instance: number,
): TaskView | undefined {
  return world.pods
    .byIndex('jobUid', job?.metadata.uid ?? '')
    .map(taskViewOf)
    .find((task) => task.instance === instance && !task.terminal);
}

async function saveRecord(
  options: PreemptionOptions,
  jobKey: string,
  record: Preemption,
): Promise<void> {
  const found = findJob(options.world, jobKey);
  if (found === undefined) return;
  const preemptions = withRecord(found.job.status?.preemptions, record);
  await writeStatus<JobObject>(options.kube, found.ref, found.job, {
    ...found.job.status,
    preemptions,
  });
}

function report(options: PreemptionOptions, jobKey: string, record: Preemption): void {
  const job = findJob(options.world, jobKey)?.job;
  if (job === undefined) return;
  const pods = record.victims.map((victim) => victim.pod).join(', ');
  switch (record.phase) {
    case 'Evicting':
      options.recorder.event(
        job,
        'Normal',
        'PreemptionStarted',
        `evicts ${pods} on ${record.agent} for instance ${record.instance} (${record.rule})`,
      );
      break;
    case 'Completed':
    case 'Abandoned':
      options.metrics.preemption(record.phase);
      options.recorder.event(
        job,
        record.phase === 'Completed' ? 'Normal' : 'Warning',
        `Preemption${record.phase}`,
        record.message ?? '',
      );
      break;
    case 'Intended':
    case 'Held':
      break;
  }
}
