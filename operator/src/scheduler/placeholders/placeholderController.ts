import type { FrameworkId } from '../../../../common/model/ids.ts';
import { equal } from '../../../../common/model/resources.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import type { Controller, Watch } from '../../runtime/controller.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { podRequests } from '../../tasks/podRequests.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { frameworkKey } from '../passes/frameworks/frameworkWorkloads.ts';
import type { AdmissionOptions } from '../queue/admittedCount.ts';
import type { WorkloadScheduler } from '../queue/workloadScheduler.ts';
import { AdmittedCounts } from './admittedCounts.ts';
import { FrameworkRequests, type RequestedTask, requestFault } from './frameworkRequests.ts';
import { type DemandSources, gatherNodeDemand } from './gatherNodeDemand.ts';
import { ownerKeyOf, PlaceholderWriter } from './placeholderWriter.ts';
import {
  describeCommand,
  type PlaceholderSettings,
  placeholderPods,
} from './rules/placeholderPod.ts';
import { withScaleDownHints } from './rules/scaleDownHints.ts';
import { TURN_MINUTES, Turns } from './turns.ts';

interface Options extends Pick<DemandSources, 'world' | 'allocation' | 'holds'>, AdmissionOptions {
  readonly kube: KubeApi;
  readonly log: Logger;
  readonly recorder: Recorder;
  readonly settings: PlaceholderSettings;
  readonly scheduler: Pick<WorkloadScheduler, 'waiting' | 'heldUpdates'>;
  readonly knowsWaiting: () => boolean;
}

const PASS_MS = 1_000;
/** Most tasks get an offer within this time. */
const GRACE_MS = 1_000;
/** The pause for a workload whose placeholder could not be written. */
const RETRY_MS = 10_000;
/** A launch waits at most this long for the deletion of its placeholder. */
const HAND_OVER_MS = 2_000;
const CONCURRENT_WRITES = 8;

/**
 * Shows node autoscalers the tasks that wait for room, as unschedulable Pods of the same shape.
 * Guarantees: no placeholder gets a node, so none takes room from a task or counts in a role.
 */
export class PlaceholderController implements Controller {
  readonly name = 'placeholder';
  readonly watches: readonly Watch[] = [
    (enqueue) => {
      enqueue('cluster');
      return () => undefined;
    },
  ];
  readonly #turns = new Turns();
  readonly #requests: FrameworkRequests;
  readonly #options: Options;
  readonly #writer: PlaceholderWriter;
  readonly #admitted: AdmittedCounts;
  readonly #paused: ExpiringCache<true>;
  /** The owners that have launched a task since the running pass decided. */
  readonly #outdated = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
    this.#requests = new FrameworkRequests(options.clock);
    this.#writer = new PlaceholderWriter(options);
    this.#admitted = new AdmittedCounts(options);
    this.#paused = new ExpiringCache(options.clock, options.settings.maxPods);
  }

  async reconcile(): Promise<WorkResult> {
    const { knowsWaiting, log } = this.#options;
    // The queue's back-off would delay the withdrawal of placeholders.
    if (knowsWaiting())
      await this.#pass().catch((error: unknown) => log.warn('placeholder pass failed', { error }));
    return { kind: 'requeueAfter', delayMs: PASS_MS };
  }

  /** Takes a framework's REQUEST. The call has no answer, so an event reports a mistake in it. */
  request(framework: FrameworkId, tasks: readonly RequestedTask[]): void {
    const { allocation, world, recorder } = this.#options;
    this.#requests.replace(framework, tasks);
    const member = allocation.member(framework);
    const fault = member && tasks.map((task) => requestFault(task, member)).find(Boolean);
    if (fault === undefined) return;
    const object = world.frameworks.list().find(({ spec }) => spec.frameworkId === framework);
    const note = `an entry of the REQUEST brings no node, because ${fault}`;
    if (object !== undefined) recorder.event(object, 'Warning', 'RequestIgnored', note);
  }

  /** Returns the Pod of a placed task as it is to be created, once its placeholder is gone. */
  async prepare(task: Pod): Promise<Pod> {
    const workload = this.#options.workloads.get(taskViewOf(task).jobKey ?? '');
    await this.#handOver(task);
    return withScaleDownHints(task, workload);
  }

  /**
   * Deletes one placeholder for a task that is about to start. An autoscaler that saw both the task
   * and its placeholder would add another node. Never rejects.
   */
  async #handOver(task: Pod): Promise<void> {
    const key = this.#noteLaunch(task);
    const own = this.#writer
      .list()
      .filter((pod) => ownerKeyOf(pod) === key)
      .sort((left, right) => (left.metadata.name < right.metadata.name ? 1 : -1));
    const last = own.find((pod) => equal(podRequests(pod), podRequests(task))) ?? own[0];
    if (last === undefined) return;
    const late = Promise.withResolvers<void>();
    const cancel = this.#options.clock.setTimer(HAND_OVER_MS, late.resolve);
    // The next pass repeats a failed deletion.
    await Promise.race([this.#writer.withdraw(last).catch(() => undefined), late.promise]);
    cancel();
  }

  /** Returns the key of the task's workload or framework. */
  #noteLaunch(task: Pod): string {
    const { jobKey, framework, resources } = taskViewOf(task);
    const object =
      jobKey === undefined
        ? this.#options.world.frameworks.list().find(({ spec }) => spec.frameworkId === framework)
        : undefined;
    const key = object === undefined ? (jobKey ?? '') : frameworkKey(object);
    this.#requests.noteLaunch(framework, resources);
    this.#admitted.noteLaunch(key);
    this.#turns.noteLaunch(key);
    this.#outdated.add(key);
    return key;
  }

  async #pass(): Promise<void> {
    const { scheduler, clock, settings } = this.#options;
    this.#outdated.clear();
    this.#endTurns();
    const waiting = scheduler
      .waiting()
      .filter(({ sinceMs }) => clock.nowMs() - sinceMs >= GRACE_MS);
    const demands = gatherNodeDemand(
      { ...this.#options, requests: this.#requests, admitted: this.#admitted, turns: this.#turns },
      waiting,
      settings.maxPods,
    );
    const wanted = placeholderPods(demands, settings);
    const names = new Set(wanted.map(({ metadata }) => metadata.name));
    const surplus = this.#writer.list().filter(({ metadata }) => !names.has(metadata.name));
    const unchecked = new Set(
      waiting
        .map(({ group }) => group.jobKey)
        .filter((key) => this.#admitted.of(key) === undefined),
    );
    await tryEach(surplus, (pod) => this.#writer.withdraw(pod), CONCURRENT_WRITES);
    await this.#publish(
      wanted.filter((pod) => !this.#writer.isPublished(pod) && !unchecked.has(ownerKeyOf(pod))),
    );
    await this.#admitted.refresh(
      scheduler.waiting(),
      demands.map(({ group }) => group.jobKey),
    );
  }

  #endTurns(): void {
    const { scheduler, world, clock, settings } = this.#options;
    const successors = [...scheduler.heldUpdates.values()].flat();
    const workloads = [...scheduler.waiting(), ...successors].map(({ group }) => group.jobKey);
    this.#turns.keep(new Set([...workloads, ...world.frameworks.list().map(frameworkKey)]));
    const asking = new Set(this.#writer.list().map(ownerKeyOf));
    for (const key of this.#turns.advance(asking, clock.monotonicMs()))
      this.#event(
        key,
        'Warning',
        'NodesOverdue',
        `placeholder Pods have asked for room for ${TURN_MINUTES} minutes and no task has started, so other work under the same limits may ask first; to see the node autoscaler's answer, run ${describeCommand(key, settings)}`,
      );
  }

  /** Leaves what takes longer than `PASS_MS` to the next pass, which decides anew. */
  async #publish(missing: readonly Pod[]): Promise<void> {
    const { clock, settings } = this.#options;
    const untilMs = clock.monotonicMs() + PASS_MS;
    const announced = new Set(this.#writer.list().map(ownerKeyOf));
    const publish = async (pod: Pod): Promise<void> => {
      const key = ownerKeyOf(pod);
      const isWanted = () => !this.#outdated.has(key);
      if (!isWanted() || this.#paused.get(key) || clock.monotonicMs() > untilMs) return;
      try {
        await this.#writer.publish(pod, isWanted);
        if (!announced.has(key))
          this.#event(
            key,
            'Normal',
            'NodesRequested',
            `placeholder Pods ask the node autoscaler for room; to see its answer, run ${describeCommand(key, settings)}`,
          );
        announced.add(key);
      } catch (error) {
        if (!isKubeError(error)) throw error;
        if (this.#paused.get(key)) return;
        this.#paused.set(key, true, RETRY_MS);
        this.#event(
          key,
          'Warning',
          'PlaceholderFailed',
          `a placeholder Pod in namespace ${settings.namespace} cannot be written, so no node is requested for it: ${explainRefusal(error)}`,
        );
      }
    };
    await tryEach(missing, publish, CONCURRENT_WRITES);
  }

  #event(key: string, type: 'Normal' | 'Warning', reason: string, note: string): void {
    const { workloads, recorder } = this.#options;
    const object = workloads.get(key)?.object;
    if (object !== undefined) recorder.event(object, type, reason, note);
  }
}
