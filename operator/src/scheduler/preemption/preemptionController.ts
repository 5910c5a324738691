import type { OfferId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Metrics } from '../../../../common/ports/metrics.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { decidePreemption } from '../../allocator/preemption/decidePreemption.ts';
import type { NoPreemption, PreemptionPlan } from '../../allocator/preemption/types.ts';
import type { Allocation } from '../../allocator/types.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';
import type { Ledger } from '../../capacity/ledger.ts';
import { type PodPlaces, podLimitOf } from '../../capacity/podPlaces.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { Controller, Watch } from '../../runtime/controller.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { killTask } from '../../tasks/taskWrites.ts';
import type { Preemption, Workload, Workloads } from '../workload.ts';
import type { WorkloadScheduler } from '../workloadScheduler.ts';
import { decideStep } from './decideStep.ts';
import { type Contender, decideBudget, decideTurns, queuesOf } from './decideTurns.ts';
import { gatherCandidates } from './gatherCandidates.ts';
import { evictionCheck, gatherPreemption, type Rank } from './gatherPreemption.ts';
import { recordLoss } from './recordLoss.ts';
import { claimsOf, liveVictims, openPreemptions, withRecord } from './records.ts';
import { taskShareOf } from './taskShare.ts';
import type { TransientHolds } from './transientHolds.ts';

export interface PreemptionOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly recorder: Recorder;
  readonly allocation: AllocationState;
  readonly rescind: (offers: readonly OfferId[]) => void;
  readonly scheduler: Pick<WorkloadScheduler, 'waiting' | 'nudge' | 'admittedCount'>;
  readonly workloads: Workloads;
  readonly transientHolds: TransientHolds;
  /** Watches that enqueue the workloads with an open preemption. */
  readonly watches: readonly Watch[];
  /**
   * Minimum time that a task must wait before it may preempt. The task's role may require a longer
   * wait.
   */
  readonly delayMs: number;
}

/** A controller whose `reconcile` continues the open preemptions of one workload. */
export interface PreemptionController extends Controller {
  /** Checks whether waiting tasks may preempt others; starts at most a few preemptions. */
  consider(): Promise<void>;
  /**
   * Returns the preemption that would make room for a task once the task has waited long enough.
   * Changes nothing. `besides` lists other allocations that would start now.
   */
  propose(task: PendingTask, besides: readonly Allocation[]): PreemptionPlan | NoPreemption;
}

/** Maximum number of preemptions that one pass starts. */
const MAX_STARTS = 5;
const CHECK_MS = 1_000;

export function createPreemptionController(options: PreemptionOptions): PreemptionController {
  let considering = false;
  const { transientHolds } = options;
  const turns: Turns = { pass: 0, last: new Map() };
  return {
    name: 'preemption',
    watches: options.watches,
    async consider() {
      if (considering) return;
      considering = true;
      try {
        await runPass(options, turns);
      } finally {
        considering = false;
      }
    },
    reconcile: (key) => drive(options, key),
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
  const waiting = [...Map.groupBy(options.scheduler.waiting(), (task) => task.group)].map(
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
    // Record the turn before any write, so that a workload whose writes fail does not stay first in
    // line.
    for (const queue of queues) turns.last.set(queue, turns.pass);
    for (const task of tasks) {
      const plan = decidePreemption(gatherPreemption(task, present.gathered, present));
      decisions -= 1;
      const isStarted = plan.kind !== 'none' && (await isAdmitted(options, task, plan));
      if (isStarted) {
        await applyPlan(options, task, plan);
        starts -= 1;
      }
      if (decisions === 0 || starts === 0) return;
      if (!isStarted) break;
      present = presentState(options, options.transientHolds.list());
    }
  }
}

/**
 * Returns the groups that need a preemption decision. Also forgets the last turns of empty queues.
 */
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

/** False if the plan stops tasks for a Pod that the API server would refuse. */
async function isAdmitted(
  { workloads, scheduler }: PreemptionOptions,
  task: PendingTask,
  plan: PreemptionPlan,
): Promise<boolean> {
  const workload = workloads.get(task.group.jobKey);
  if (workload === undefined || plan.victims.length === 0) return true;
  const planned = openPreemptions(workloads, workload.key).filter(({ instance }) =>
    workload.pending.some((demand) => demand.task.instance === instance),
  );
  return (await scheduler.admittedCount(workload, [task], planned.length)) > 0;
}

async function applyPlan(
  options: PreemptionOptions,
  task: PendingTask,
  plan: PreemptionPlan,
): Promise<void> {
  if (plan.victims.length > 0) return await beginPreemption(options, task, plan);
  options.transientHolds.add(holdFor(task, plan));
  options.rescind(plan.rescind);
  options.scheduler.nudge(task.group.role);
}

/** Computes from the ledger how many more Pods each agent accepts. */
const placesIn = ({ nodes }: World, { podCount }: Ledger): Pick<PodPlaces, 'left'> => ({
  left: (agent) => {
    const node = nodes.get({ name: agent });
    const limit = node === undefined ? Number.POSITIVE_INFINITY : podLimitOf(node);
    return limit - (podCount.get(agent) ?? 0);
  },
});

/**
 * Gathers the input for the decisions of a pass. The input stays valid until a decision changes the
 * cluster.
 */
function presentState(
  { allocation, world, workloads, clock }: PreemptionOptions,
  held: readonly CapacityHold[],
) {
  return {
    gathered: allocation.snapshot(),
    offers: allocation.offers(),
    places: allocation.podPlaces(),
    cluster: allocation.cluster(),
    refusedBy: (uid: string) =>
      refusalsOf(world.pods.byIndex('jobUid', uid).map(taskViewOf), clock.nowMs()),
    claims: [...claimsOf(world, workloads), ...held.map((hold) => ({ hold, victims: [] }))],
    rankOf: rankNow(workloads),
  };
}

/**
 * Returns a function that looks up a task's current tier and priority. Changes to them apply
 * immediately, even to running tasks. The exception is whether a task is revocable, which is fixed
 * when its Pod is created.
 */
function rankNow(workloads: Workloads): (task: TaskView) => Rank {
  const byUid = new Map<string, Workload | undefined>();
  return ({ jobUid = '', jobKey = '', tier, priority }) => {
    if (!byUid.has(jobUid)) byUid.set(jobUid, workloads.get(jobKey));
    const workload = byUid.get(jobUid);
    if (workload?.object.metadata.uid !== jobUid) return { tier, priority };
    const isLent = tier === 'revocable' || workload.tier === 'revocable';
    return { tier: isLent ? tier : workload.tier, priority: workload.priority };
  };
}

function holdFor(task: PendingTask, plan: PreemptionPlan): CapacityHold {
  const { role, jobKey, resources } = task.group;
  return { agent: plan.agent, role, jobKey, instance: task.instance, resources };
}

/**
 * Records the preemption before any Pod is changed. The write adds the workload to the work queue,
 * whose reconcile continues the preemption. After a crash, the next leader continues the
 * preemption.
 */
async function beginPreemption(
  options: PreemptionOptions,
  task: PendingTask,
  plan: PreemptionPlan,
): Promise<void> {
  const workload = options.workloads.get(task.group.jobKey);
  if (workload === undefined) return;
  const record = newRecord(options, workload, task, plan);
  await saveRecord(workload, record);
  options.metrics.preemption('Intended');
  options.rescind(plan.rescind);
  options.log.info('preemption intended', {
    id: record.id,
    preemptor: record.preemptor,
    agent: record.agent,
    victims: record.victims.map((victim) => victim.pod),
  });
}

function newRecord(
  options: PreemptionOptions,
  workload: Workload,
  task: PendingTask,
  plan: PreemptionPlan,
): Preemption {
  // Attempt numbers come from the ids, not from the list length, because older attempts may have
  // been dropped.
  const attempts = workload.records.preemptions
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

function shareOf({ allocation }: PreemptionOptions, role: string): string {
  const { ledger, snapshot } = allocation.snapshot();
  return taskShareOf(role, ledger.tasks, snapshot.agents);
}

async function drive(options: PreemptionOptions, key: string): Promise<WorkResult> {
  const open = openPreemptions(options.workloads, key);
  await tryEach(open, (record) => advance(options, key, record));
  return open.length === 0 ? { kind: 'awaitChange' } : { kind: 'requeueAfter', delayMs: CHECK_MS };
}

/** Gathers the facts about one open preemption, and applies the step that `decideStep` returns. */
async function advance(options: PreemptionOptions, key: string, record: Preemption): Promise<void> {
  const { world, workloads, clock } = options;
  const workload = workloads.get(key);
  if (workload === undefined) return;
  const { evict, next } = decideStep(record, {
    nowMs: clock.nowMs(),
    placedOn: liveInstance(world, workload, record.instance)?.agent,
    isNeeded: workload.needs(record.instance),
    victims: liveVictims(world, record),
  });
  await tryEach(evict, (victim) => evictVictim(options, workload, record, victim));
  // The workload may have changed during the evictions.
  const current = workloads.get(key);
  if (current === undefined) return;
  if (next.phase !== record.phase) {
    const share = next.phase === 'Completed' ? { shareAfter: shareOf(options, current.role) } : {};
    await saveRecord(current, { ...next, ...share });
    report(options, current, next);
  }
  if (next.phase === 'Held') options.scheduler.nudge(current.role);
}

/**
 * Evicts a victim. The eviction is first recorded on the victim's workload, unless a
 * PodDisruptionBudget forbids the eviction.
 */
async function evictVictim(
  options: PreemptionOptions,
  preemptor: Workload,
  record: Preemption,
  task: TaskView,
): Promise<void> {
  const why = `preempted by ${preemptor.key} (${record.rule}, record ${record.id})`;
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
        record: { id, by: preemptor.key, rule, at: isoTime(nowMs) },
        event: { reason: 'TaskPreempted', why },
      }),
  });
  if (outcome.kind === 'blocked')
    options.recorder.event(
      preemptor.object,
      'Warning',
      'PreemptionBlocked',
      `${task.key} on ${task.agent} cannot be evicted yet: ${outcome.message}`,
    );
}

function liveInstance(world: World, { object }: Workload, instance: number): TaskView | undefined {
  return world.pods
    .byIndex('jobUid', object.metadata.uid ?? '')
    .map(taskViewOf)
    .find((task) => task.instance === instance && !task.terminal);
}

const saveRecord = (workload: Workload, record: Preemption): Promise<void> =>
  workload.saveRecords({ preemptions: withRecord(workload.records.preemptions, record) });

function report(options: PreemptionOptions, { object }: Workload, record: Preemption): void {
  const pods = record.victims.map((victim) => victim.pod).join(', ');
  switch (record.phase) {
    case 'Evicting':
      options.recorder.event(
        object,
        'Normal',
        'PreemptionStarted',
        `evicts ${pods} on ${record.agent} for instance ${record.instance} (${record.rule})`,
      );
      break;
    case 'Completed':
    case 'Abandoned':
      options.metrics.preemption(record.phase);
      options.recorder.event(
        object,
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
