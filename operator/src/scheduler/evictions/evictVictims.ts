import { describePreempted, withGround } from '../../../../common/explain/stops.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { Budgets } from '../../placement/preemption/budgets.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { namesOf } from '../../sharing/rank.ts';
import { readJobOf } from '../../tasks/jobTracking.ts';
import { evictionRefusal, killTask } from '../../tasks/killTask.ts';
import { shownKeyOf } from '../../tasks/shownFramework.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { spareTask } from '../../tasks/taskWrites.ts';
import { openVictimsOf, unendedTaskOf } from '../records/preemptionRecords.ts';
import { rulesAgainst } from '../records/recordedRules.ts';
import { type Loss, MAX_LOSSES, recordLoss, stopsGang } from '../records/recordLoss.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Preemption, Workload } from '../workload.ts';
import type { RefusedEvictions } from './refusedEvictions.ts';

/** For one preemptor, this many dry runs go on at a time, or this many workloads lose tasks. */
const CONCURRENCY = 16;
/**
 * A *loss* is the entry in a victim's `status.preempted` that says why it was evicted. That list keeps
 * only `MAX_LOSSES`. One write adds half as many, so that the entries of the write before it stay for
 * their readers: retries, the journal, and a gang that must stop whole.
 */
const LOSSES_PER_WRITE = MAX_LOSSES / 2;

interface Tools extends Omit<SchedulerTools, 'log'> {
  readonly refusedEvictions: RefusedEvictions;
}

/** The evictions of one preemption. */
export interface EvictionOrder {
  readonly record: Pick<Preemption, 'id' | 'rule' | 'rules' | 'instance' | 'message'>;
  /** The victims that still run. None is evicted unless all pass their dry runs. */
  readonly victims: readonly TaskView[];
  /** The victims to evict now. */
  readonly due: readonly TaskView[];
  /** Asked before a loss is recorded. If it returns false, the victim stays. */
  readonly isWanted?: () => boolean;
  /** Asked before each later write, because a pass may end the preemption in the meantime. */
  readonly isWithdrawn?: () => boolean;
  /** Awaited before each write. */
  readonly prepare?: () => Promise<void>;
  readonly onEvicted?: (victim: TaskView) => Promise<void>;
  readonly onRefused?: (why: string) => void;
}

interface Eviction {
  readonly order: EvictionOrder;
  readonly task: TaskView;
}

type DueEviction = Eviction & Loss & { readonly why: string };

/**
 * Evicts the victims of one preempting workload:
 *
 * 1. Try each eviction in a dry run, unless it has just passed one. A refusal ends its whole order.
 * 2. For each workload that loses tasks, record the losses in its status, and then evict.
 */
export class Evictions {
  readonly #tools: Tools;
  readonly #preemptor: Pick<Workload, 'key' | 'object' | 'titleOf'>;
  readonly #passedDryRun = new Set<TaskView>();
  readonly #refusedOrders = new Set<EvictionOrder>();

  constructor(tools: Tools, preemptor: Pick<Workload, 'key' | 'object' | 'titleOf'>) {
    this.#tools = tools;
    this.#preemptor = preemptor;
  }

  /** A dry run that throws stops only its own order. Its error is thrown after the others ran. */
  async run(orders: readonly EvictionOrder[]): Promise<void> {
    if (orders.every(({ due }) => due.length === 0)) return;
    const all = orders.flatMap((order) => order.victims.map((task) => ({ order, task })));
    const { world, refusedEvictions } = this.#tools;
    const budgets = new Budgets(world.budgets.list(), new Map());
    // A recent dry run is enough, unless the Pod's disruption budget has run out.
    for (const { task } of all)
      if (refusedEvictions.isAllowed(task) && budgets.limitOf(task.pod)?.left !== 0)
        this.#passedDryRun.add(task);
    try {
      await this.#dryRun(all.filter(({ task }) => !this.#passedDryRun.has(task)));
    } finally {
      const due = orders
        .filter(({ victims }) => victims.every((task) => this.#passedDryRun.has(task)))
        .flatMap((order) => order.due.map((task) => ({ order, task })));
      await this.#evictAll(due);
    }
  }

  async #dryRun(evictions: readonly Eviction[]): Promise<void> {
    const { kube } = this.#tools;
    const byTask = Map.groupBy(evictions, ({ task }) => task);
    await dryRunEvictions(kube, [...byTask.keys()], async (task, refusal) => {
      if (refusal === undefined) return void this.#passedDryRun.add(task);
      // An interrupted attempt may have annotated the Pod as being stopped. It stays, so undo that.
      if (!task.pod.guest && task.pod.metadata.annotations?.[ANNOTATION.intent] !== undefined)
        await spareTask(kube, task.pod);
      for (const eviction of byTask.get(task) ?? []) this.#refuse(eviction, refusal);
    });
  }

  /** Each eviction changes what its budget allows, so Pods under one budget go one at a time. */
  async #evictAll(due: readonly Eviction[]): Promise<void> {
    const budgets = new Budgets(this.#tools.world.budgets.list(), new Map());
    const budgetOf = (some: readonly Eviction[]) =>
      some.map(({ task }) => budgets.limitOf(task.pod)).find((limit) => limit !== undefined);
    const byWorkload = Map.groupBy(due, ({ task }) => task.jobKey ?? task.key).values();
    // The workloads under one budget share a queue. Each other workload has its own.
    const queues = Map.groupBy(byWorkload, (own) => budgetOf(own) ?? own).values();
    const work = async (queue: readonly Eviction[]): Promise<void> => {
      const hasBudget = budgetOf(queue) !== undefined;
      const batchSize = hasBudget ? 1 : LOSSES_PER_WRITE;
      const batches = Map.groupBy(queue, (_each, at) => Math.floor(at / batchSize));
      await tryEach(batches, async ([number, batch]) => {
        if (hasBudget && number > 0) await this.#dryRun(this.#stillDue(batch));
        await this.#evictBatch(batch);
      });
    };
    await tryEach([...queues], (queue) => work(queue.flat()), CONCURRENCY);
  }

  async #evictBatch(batch: readonly Eviction[]): Promise<void> {
    const { clock, workloads } = this.#tools;
    for (const { order } of this.#stillDue(batch)) await order.prepare?.();
    const openVictims = lazy(() => openVictimsOf(workloads.preempting()));
    const losses = this.#stillDue(batch).map((each) => this.#lossOf(each, openVictims));
    await recordLoss(this.#tools, ...losses);
    const evict = async ({ order, task, record, why }: DueEviction): Promise<void> => {
      const outcome = await killTask(this.#tools, task, {
        cause: 'preemption',
        nowMs: clock.nowMs(),
        why,
        rule: record.rule,
        annotations: { [ANNOTATION.preemptedBy]: order.record.id },
        hasPassedDryRun: true,
        isWithdrawn: order.isWithdrawn,
      });
      if (outcome.kind === 'blocked') this.#refuse({ order, task }, outcome.message);
      if (outcome.kind === 'stopped') await order.onEvicted?.(task);
    };
    await tryEach(losses, evict, losses.length);
  }

  /** Returns the evictions that are still needed, each with the latest version of its Pod. */
  #stillDue(evictions: readonly Eviction[]): readonly Eviction[] {
    return evictions.flatMap(({ order, task: { key, pod } }) => {
      const task = unendedTaskOf(this.#tools.world, key, pod.metadata.uid);
      const isOver = task === undefined || task.deleting || this.#refusedOrders.has(order);
      return isOver || order.isWanted?.() === false ? [] : { order, task };
    });
  }

  #lossOf({ order, task }: Eviction, openVictims: Parameters<typeof stopsGang>[2]): DueEviction {
    const tools = this.#tools;
    const preemptor = this.#preemptor;
    const { id, instance } = order.record;
    const title = preemptor.titleOf?.(instance) ?? preemptor.key;
    const rules = namesOf(rulesAgainst(order.record, tools.workloads.get(preemptor.key), task));
    // The plan has one rule, but may also evict a task of its own role, for priority alone.
    const isByPriority = rules.length === 1 && rules[0] === 'HigherPriority';
    const rule = isByPriority ? 'PriorityWithinRole' : order.record.rule;
    return {
      order,
      task,
      preemptor: preemptor.key,
      record: {
        id,
        by: shownKeyOf(tools.world, preemptor.key),
        rule,
        cause: { code: 'Preemption', preemptor: title, rules: [...rules] },
        at: isoTime(tools.clock.nowMs()),
        // `mezzo job why` prints this in place of `by`, which does not name the owner of a PodSet.
        message: withGround(`for ${title}`, rules),
        ...(stopsGang(tools, task, openVictims) && { stopsGang: true }),
      },
      why: describePreempted({ id, rule }, title, rules),
    };
  }

  #refuse({ order, task }: Eviction, answer: string): void {
    this.#tools.refusedEvictions.add(task, answer);
    if (this.#refusedOrders.has(order)) return;
    this.#refusedOrders.add(order);
    const refusal = `${task.key} on ${task.agent} cannot be evicted: ${answer}`;
    this.#tools.recorder.event(this.#preemptor.object, 'Warning', 'PreemptionBlocked', refusal);
    order.onRefused?.(`needs other victims, because ${refusal}`);
  }
}

/** Tries evictions in concurrent dry runs. The Job that owns several victims is read once. Errors: as `tryEach`. */
export async function dryRunEvictions(
  kube: KubeApi,
  victims: Iterable<TaskView>,
  onAnswer: (victim: TaskView, refusal: string | undefined) => unknown,
): Promise<void> {
  const jobs = new Map<string, ReturnType<typeof readJobOf>>();
  const jobOf = (pod: Pod) =>
    entryOf(jobs, JSON.stringify([pod.metadata.namespace, controllerOf(pod)]), () =>
      readJobOf(kube, pod),
    );
  const ask = async (victim: TaskView) =>
    void (await onAnswer(victim, await evictionRefusal(kube, victim, jobOf)));
  await tryEach(victims, ask, CONCURRENCY);
}
