import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi, WatchEvent } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { until } from '../launch/until.ts';
import type { Run } from './figures.ts';
import type { Workload } from './recipe.ts';
import type { System } from './system.ts';

const SUBMITTERS = 30;

/** Submits workloads at their arrival times, and records their runs from a watch of all Pods. */
export class Play {
  readonly runs: Run[] = [];
  /** For each workload, the time from its arrival until the API server had stored it. */
  readonly submitsMs: number[] = [];
  readonly #system: System;
  readonly #kube: KubeApi;
  readonly #workloads: readonly Workload[];
  readonly #unfinished: Map<string, Workload>;
  /** When each Pod was first seen with a node, by uid. */
  readonly #placedMs = new Map<string, number>();
  readonly #ended = new Set<string>();
  readonly #stop = new AbortController();
  #startedMs = 0;

  constructor(system: System, kube: KubeApi, workloads: readonly Workload[]) {
    this.#system = system;
    this.#kube = kube;
    this.#workloads = workloads;
    this.#unfinished = new Map(workloads.map((workload) => [workload.name, workload]));
  }

  /** Resolves when every workload has succeeded. Rejects if a request, the watch or `check` fails. */
  async toEnd(check: () => Promise<void>): Promise<void> {
    const { resourceVersion } = await this.#kube.list(PODS, { limit: 1 });
    const { length } = this.#workloads;
    this.#startedMs = performance.now();
    this.#inBackground(this.#watch(resourceVersion));
    const rest = this.#workloads.values();
    for (let index = 0; index < SUBMITTERS; index += 1) this.#inBackground(this.#submitFrom(rest));
    await until(this.#system.name, length, async () => {
      await check();
      this.#stop.signal.throwIfAborted();
      return length - this.#unfinished.size;
    }).finally(() => this.#stop.abort());
  }

  #nowMs(): number {
    return performance.now() - this.#startedMs;
  }

  #inBackground(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#stop.abort(error));
  }

  async #submitFrom(rest: Iterable<Workload>): Promise<void> {
    for (const workload of rest) {
      const waitMs = workload.arrivalMs - this.#nowMs();
      if (waitMs > 0) await sleep(waitMs);
      if (this.#stop.signal.aborted) return;
      await this.#system.submit(this.#kube, workload, 0);
      this.submitsMs.push(this.#nowMs() - workload.arrivalMs);
    }
  }

  /** Never lists the Pods again: a run with a gap in its events has no valid figures. */
  async #watch(from: string): Promise<void> {
    let resourceVersion = from;
    const onEvent = (event: WatchEvent<Pod>): void => {
      const latest = event.kind === 'bookmark' ? event : event.object.metadata;
      resourceVersion = latest.resourceVersion ?? resourceVersion;
      if (event.kind !== 'bookmark') this.#record(event.object, event.kind === 'deleted');
    };
    const { signal } = this.#stop;
    while (!signal.aborted)
      await this.#kube.watch(PODS, { resourceVersion, timeoutSeconds: 3_600 }, onEvent, signal);
  }

  #record({ metadata, spec, status }: Pod, isGone: boolean): void {
    const { uid = '', labels, deletionTimestamp } = metadata;
    const workload = this.#unfinished.get(labels?.[this.#system.label] ?? '');
    if (workload === undefined || this.#ended.has(uid)) return;
    if (spec.nodeName !== undefined && !this.#placedMs.has(uid))
      this.#placedMs.set(uid, this.#nowMs());
    const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed';
    // An evicted Pod has lost its work, even if kwok lets it succeed during its grace period.
    const hasSucceeded = status?.phase === 'Succeeded' && deletionTimestamp === undefined;
    const isUnplacedAndDeleted = spec.nodeName === undefined && deletionTimestamp !== undefined;
    if (!(hasEnded || isGone || isUnplacedAndDeleted)) return;
    this.#ended.add(uid);
    const fromMs = this.#placedMs.get(uid);
    if (fromMs !== undefined)
      this.runs.push({ workload, fromMs, toMs: this.#nowMs(), hasSucceeded });
    if (hasSucceeded) this.#unfinished.delete(workload.name);
    else if (!this.#system.replacesPods)
      this.#inBackground(this.#system.submit(this.#kube, workload, this.#ended.size));
  }
}
