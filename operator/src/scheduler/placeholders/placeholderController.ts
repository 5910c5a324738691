/**
 * Asks node autoscalers for nodes. An autoscaler reacts only to unschedulable Pods, but a waiting
 * task has no such Pod. So this controller creates a placeholder with the task's size and placement
 * rules. Every second, it does the following:
 *
 * 1. `gatherNodeDemand` finds the tasks that a new node would help.
 * 2. `placeholderPods` builds the wanted Pods.
 * 3. `PlaceholderWriter` deletes the surplus Pods, and creates the missing ones.
 * 4. `AdmittedWorkloads` checks with dry runs that the API server would admit the real Pods. A
 *    workload gets no placeholder until it has been checked once.
 *
 * By default only the gated Pods of guests get placeholders (`isManagedOnly`), so that an autoscaler
 * sees what it saw without the gate. Those Pods exist, so step 4 is left out.
 *
 * Between rounds, each launch deletes one placeholder of its workload (`handOver`).
 *
 * Example: ten tasks of 2 CPUs wait in a full cluster, and their role's limit leaves 12 CPUs. The
 * controller creates six placeholders. The autoscaler adds nodes for them, the scheduler launches
 * six tasks on those nodes, and the six placeholders are deleted.
 */

import type { PendingTask } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { lazy } from '../../../../common/model/memo.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { equal } from '../../../../common/model/resources.ts';
import { within } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { RESOURCE_QUOTAS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { FIRST_PENDING_REPORT_MS } from '../../placement/decidePendingReport.ts';
import type { Controller, Watch } from '../../runtime/controller.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import { logIfBug, tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { UNSCHEDULABLE } from '../../tasks/unschedulable.ts';
import { frameworkKey } from '../frameworks/needs.ts';
import type { AdmissionOptions } from '../queue/admittedCount.ts';
import type { ResourceQuota } from '../queue/decideQuotaRoom.ts';
import type { WorkloadScheduler } from '../queue/workloadScheduler.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { frameworkKeyOf } from '../workload.ts';
import { AdmittedWorkloads } from './admittedWorkloads.ts';
import { ASKING_MINUTES, AskingOrder } from './askingOrder.ts';
import { type DemandSources, gatherNodeDemand } from './gatherNodeDemand.ts';
import { PerAgentRoom } from './perAgentRoom.ts';
import { ownerKeyOf, PlaceholderWriter } from './placeholderWriter.ts';
import { OwnQuotas } from './rules/ownQuotas.ts';
import {
  describeCommand,
  type PlaceholderSettings,
  placeholderPods,
} from './rules/placeholderPod.ts';

interface Options
  extends Pick<DemandSources, 'world' | 'allocation' | 'holds' | 'preemption' | 'frameworks'>,
    Pick<SchedulerTools, 'log' | 'recorder'>,
    AdmissionOptions {
  readonly kube: KubeApi;
  readonly settings: PlaceholderSettings;
  readonly scheduler: Pick<WorkloadScheduler, 'waiting' | 'heldUpdates'>;
  readonly podSets: { lackingNodes(): readonly PendingTask[] };
  /** The guests whose gate Mezzo has removed, or is removing, without choosing a node. */
  readonly unplaced: { list(): readonly Pod[] };
  /** False while a new leader does not know all waiting tasks yet. */
  readonly knowsWaiting: () => boolean;
}

const ROUND_MS = 1_000;
/** After a write of a placeholder fails, its workload gets no new placeholders for this long. */
const RETRY_MS = 10_000;
/** With over 50 paused workloads the pause grows, because a policy may refuse every placeholder. */
const RETRY_MS_PER_OWNER = 200;
/** A launch waits at most this long for the deletion of its placeholder. */
const HAND_OVER_MS = 2_000;
const CONCURRENT_WRITES = 8;

/** Guarantees: no placeholder is bound to a node, so none takes room or is charged to a role. */
export class PlaceholderController implements Controller {
  readonly name = 'placeholder';
  readonly watches: readonly Watch[] = [
    (enqueue) => {
      enqueue('cluster');
      return () => undefined;
    },
  ];
  readonly #askingOrder = new AskingOrder();
  readonly #perAgentRoom = new PerAgentRoom();
  readonly #options: Options;
  readonly #writer: PlaceholderWriter;
  readonly #admitted: AdmittedWorkloads;
  readonly #pausedWorkloads: ExpiringCache<true>;
  /**
   * The keys of the workloads and frameworks that have launched a task during the current round. The
   * round creates no placeholders for them, because its count of their waiting tasks is outdated.
   */
  readonly #outdated = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
    this.#writer = new PlaceholderWriter(options);
    this.#admitted = new AdmittedWorkloads(options);
    this.#pausedWorkloads = new ExpiringCache(options.clock, options.settings.maxPods);
  }

  async reconcile(): Promise<WorkResult> {
    const { knowsWaiting, log } = this.#options;
    // Log a failure instead of throwing it. The work queue would back off after an error, which
    // would delay the deletion of surplus placeholders.
    if (knowsWaiting())
      await this.#round().catch((error: unknown) => log.warn('placeholder pass failed', { error }));
    return { kind: 'requeueAfter', delayMs: ROUND_MS };
  }

  /**
   * Deletes one placeholder for a task that is about to start. An autoscaler that saw both the task
   * and its placeholder would add a needless node. The returned promise never rejects.
   */
  async handOver(task: Pod): Promise<void> {
    const key = taskViewOf(task).jobKey ?? frameworkKeyOf(task);
    this.#admitted.noteLaunch(key);
    this.#askingOrder.noteLaunch(key);
    this.#outdated.add(key);
    const own = this.#writer
      .list()
      .filter((pod) => ownerKeyOf(pod) === key)
      .sort((left, right) => (left.metadata.name < right.metadata.name ? 1 : -1));
    const last = own.find((pod) => equal(podRequests(pod), podRequests(task))) ?? own[0];
    if (last === undefined) return;
    const { clock, log } = this.#options;
    // A failed deletion is ignored here, because the next round repeats it.
    await within(clock, HAND_OVER_MS, this.#writer.withdraw(last).catch(logIfBug(log)));
  }

  async #round(): Promise<void> {
    const { world, clock, settings, unplaced, frameworks } = this.#options;
    this.#outdated.clear();
    const all = this.#waiting();
    this.#rotateOwners(all);
    // A Pod that kube-scheduler has tried, or is about to try, asks for its node itself.
    const seenByAutoscaler = new Set(
      [...world.pods.byIndex(UNSCHEDULABLE, UNSCHEDULABLE), ...unplaced.list()].map(
        ({ metadata }) => metadata.uid,
      ),
    );
    // Most tasks start before their first report, and need no placeholder.
    const dueMs = clock.nowMs() - FIRST_PENDING_REPORT_MS;
    const waiting = all.filter(
      ({ sinceMs, gatedUid }) => sinceMs <= dueMs && !seenByAutoscaler.has(gatedUid),
    );
    // A new leader leaves the placeholders of frameworks alone until it knows what these wait for.
    const isUndecided = (pod: Pod): boolean =>
      parseJobKey(ownerKeyOf(pod)).kind === 'Framework' && frameworks.awaitsDemand();
    const maxPods = Math.max(0, settings.maxPods - this.#writer.list().filter(isUndecided).length);
    const demands = gatherNodeDemand(
      {
        ...this.#options,
        admitted: this.#admitted,
        askingOrder: this.#askingOrder,
        perAgentRoom: this.#perAgentRoom,
      },
      waiting,
      { ...settings, maxPods },
    );
    const wanted = placeholderPods(demands, settings, world.pools.list());
    const names = new Set(wanted.map(({ metadata }) => metadata.name));
    const surplus = this.#writer
      .list()
      .filter((pod) => !names.has(pod.metadata.name) && !isUndecided(pod));
    const unchecked = new Set(
      waiting
        .map(({ group }) => group.jobKey)
        .filter((key) => !settings.isManagedOnly && this.#admitted.isAdmitted(key) === undefined),
    );
    await tryEach(surplus, (pod) => this.#writer.withdraw(pod), CONCURRENT_WRITES);
    await this.#createMissing(
      wanted.filter((pod) => !this.#writer.isPublished(pod) && !unchecked.has(ownerKeyOf(pod))),
    );
    if (settings.isManagedOnly) return;
    this.#admitted.refresh(
      this.#waiting(),
      demands.map(({ group }) => group.jobKey),
    );
  }

  #waiting(): readonly PendingTask[] {
    const { scheduler, world, podSets, settings } = this.#options;
    if (!settings.isManagedOnly) return scheduler.waiting();
    if (world.pods.byIndex('unboundGuest', 'gated').length === 0) return [];
    // Gated Pods, gang members yet to be created, and gangs that are blocked for lack of nodes.
    const guests = scheduler.waiting().filter((task) => task.gatedUid || task.isExpected);
    return [...guests, ...podSets.lackingNodes()];
  }

  /** If a workload's placeholders have long brought it no start, lets the others ask first. */
  #rotateOwners(waiting: readonly PendingTask[]): void {
    const { scheduler, world, clock, settings } = this.#options;
    const successors = [...scheduler.heldUpdates.values()].flat();
    const workloads = [...waiting, ...successors].map(({ group }) => group.jobKey);
    this.#askingOrder.keep(new Set([...workloads, ...world.frameworks.list().map(frameworkKey)]));
    const asking = new Set(this.#writer.list().map(ownerKeyOf));
    for (const key of this.#askingOrder.advance(asking, clock.monotonicMs()))
      this.#event(
        key,
        // A long wait is no fault in a cluster of a fixed size.
        settings.isManagedOnly ? 'Normal' : 'Warning',
        'NodesOverdue',
        `placeholder Pods have asked for capacity for ${ASKING_MINUTES} minutes and no task has started, so other work under the same limits may ask first; if the cluster has a node autoscaler, see its answer with ${describeCommand(key, settings)}`,
      );
  }

  /**
   * Creates the missing placeholders, but starts no further write after `ROUND_MS`. The next round
   * decides again whether the remaining placeholders are still needed.
   */
  async #createMissing(missing: readonly Pod[]): Promise<void> {
    const { kube, clock, settings } = this.#options;
    const { namespace, isManagedOnly } = settings;
    // `OwnQuotas` keeps half of each ResourceQuota in this namespace free for Mezzo's own Pods.
    const ownQuotas = lazy(async () =>
      isManagedOnly
        ? new OwnQuotas((await kube.list<ResourceQuota>(RESOURCE_QUOTAS, { namespace })).items)
        : undefined,
    );
    const untilMs = clock.monotonicMs() + ROUND_MS;
    const announced = new Set(this.#writer.list().map(ownerKeyOf));
    const publish = async (pod: Pod): Promise<void> => {
      const key = ownerKeyOf(pod);
      const isWanted = () => !this.#outdated.has(key);
      if (!isWanted() || this.#pausedWorkloads.get(key) || clock.monotonicMs() > untilMs) return;
      try {
        const refusal = (await ownQuotas())?.charge(pod);
        if (refusal !== undefined) return this.#pause(key, refusal);
        await this.#writer.publish(pod, isWanted);
        if (!announced.has(key))
          this.#event(
            key,
            'Normal',
            'NodesRequested',
            `placeholder Pods ask for new nodes; if the cluster has a node autoscaler, see its answer with ${describeCommand(key, settings)}`,
          );
        announced.add(key);
      } catch (error) {
        if (!isKubeError(error)) throw error;
        this.#pause(key, explainRefusal(error));
      }
    };
    await tryEach(missing, publish, CONCURRENT_WRITES);
  }

  #pause(key: string, cause: string): void {
    if (this.#pausedWorkloads.get(key)) return;
    this.#pausedWorkloads.set(
      key,
      true,
      Math.max(RETRY_MS, this.#pausedWorkloads.size * RETRY_MS_PER_OWNER),
    );
    this.#event(
      key,
      'Warning',
      'PlaceholderFailed',
      `a placeholder Pod in namespace ${this.#options.settings.namespace} cannot be written, so no node is requested for it: ${cause}`,
    );
  }

  #event(key: string, type: 'Normal' | 'Warning', reason: Reason, note: string): void {
    const { workloads, recorder } = this.#options;
    const object = workloads.get(key)?.object;
    if (object !== undefined) recorder.event(object, type, reason, note);
  }
}
