import { shortHash } from '../../../../common/model/hash.ts';
import type { PodUsage } from '../../../../common/model/podUsage.ts';
import { nodeCapacity } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';

export interface UsageReport {
  readonly node: string;
  readonly pods: readonly PodUsage[];
  /** The node's total CPU usage. */
  readonly nodeMillis: number;
}

export interface Reading {
  /** True if the report counts towards typical usage; false if it is read only for its peaks. */
  readonly isSample: boolean;
  /** True if the node has no idle CPU, so that every Pod may be throttled. */
  readonly isFull: boolean;
}

/** Above this share of its CPU, a node counts as full. */
const FULL_THRESHOLD = 0.95;

/** A number from 0 to 1 that spreads keys evenly over an interval. */
export const fractionOf = (key: string): number => Number.parseInt(shortHash(key, 4), 36) / 36 ** 4;

/**
 * Selects the reports that count towards typical usage: one per node and interval.
 * Does not: ever unsubscribe; it lives as long as the caches.
 */
export class ReportSampler {
  readonly #nodes: World['nodes'];
  readonly #intervalMs: number;
  /** By node, only for nodes that exist. */
  readonly #nextSampleMs = new Map<string, number>();

  constructor({ nodes }: Pick<World, 'nodes'>, intervalMs: number) {
    this.#nodes = nodes;
    this.#intervalMs = intervalMs;
    nodes.subscribeToChanges(({ kind, object }) => {
      if (kind === 'deleted') this.#nextSampleMs.delete(object.metadata.name);
    });
  }

  /** Returns how a report counts. Call it once for each report. `nowMs` is monotonic. */
  read({ node: name, pods, nodeMillis }: UsageReport, nowMs: number): Reading {
    const node = this.#nodes.get({ name });
    const isSample = nowMs >= (this.#nextSampleMs.get(name) ?? nowMs);
    if (isSample && node) this.#nextSampleMs.set(name, this.#sampleAfter(name, nowMs));
    const cpus = (node && nodeCapacity(node)['cpus']) ?? Number.POSITIVE_INFINITY;
    const podMillis = pods.reduce((sum, pod) => sum + pod.cpuMillis, 0);
    return { isSample, isFull: Math.max(nodeMillis, podMillis) >= FULL_THRESHOLD * cpus };
  }

  /** Staggered, so that nodes are not all sampled at the same time. */
  #sampleAfter(node: string, nowMs: number): number {
    const sinceMs = (nowMs + fractionOf(node) * this.#intervalMs) % this.#intervalMs;
    return nowMs - sinceMs + this.#intervalMs;
  }
}
