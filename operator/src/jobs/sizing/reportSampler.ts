import { shortHash } from '../../../../common/model/hash.ts';
import {
  busyMillis,
  isWithinBounds,
  type NodeUse,
  type UsageBounds,
} from '../../../../common/model/usageBounds.ts';
import type { ReportPause } from '../../../../common/schema/http/agentReport.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { nodeCapacity } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';

/** The usage of one Pod up to which a report cannot raise a peak of the Pod's job. */
export interface Ceiling {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

/** For a Pod that must be read in every report. */
export const ALWAYS_READ: Ceiling = { cpuMillis: -1, memoryBytes: -1 };
/** Above all usage. Unlike infinity, it can be written as JSON. */
const NO_BOUND = Number.MAX_SAFE_INTEGER;
/** For a Pod that is not measured. */
export const NEVER_READ: Ceiling = { cpuMillis: NO_BOUND, memoryBytes: NO_BOUND };
/** For a Pod that is not measured, but whose current usage is needed: its node gets no pause. */
export const ALWAYS_SENT: Ceiling = { ...NEVER_READ, cpuMillis: Number.POSITIVE_INFINITY };

export interface UsageReport extends NodeUse {
  readonly node: string;
}

export interface Reading {
  /** True if the report counts towards typical usage; false if it is read only for its peaks. */
  readonly isSample: boolean;
  /** True if the node has no idle CPU, so that every Pod may be throttled. */
  readonly isFull: boolean;
}

/**
 * Records the Pods that are not in `ceilings`, and adds their ceilings, by uid. A Pod that gets no
 * ceiling is not measured.
 */
type Reader = (reading: Reading, ceilings: Map<string, Ceiling>) => void;

/** What is known of the last report of a node that was read. */
interface LastRead extends UsageBounds {
  readonly nextSampleMs: number;
  readonly wasFull: boolean;
  /** True after a change of the node or of one of its Pods, reported or not. */
  hasChanged: boolean;
  readonly ceilings: number[];
}

/**
 * Node agents sample every 5 s by default. With these pauses a quiet node reports every 10 s above
 * 2,000 nodes, and every 15 s above 4,000.
 */
const PAUSE = { perNodeMs: 2.5, shortestMs: 5_000, longestMs: 12_500 };

/** Above this share of its CPU, a node counts as full. */
const FULL_THRESHOLD = 0.95;

/** A number from 0 to 1 that spreads keys evenly over an interval. */
export const fractionOf = (key: string): number => Number.parseInt(shortHash(key, 4), 36) / 36 ** 4;

/**
 * Selects the reports that sizing must read: one sample per node and interval, and from other
 * reports the Pods that may raise a peak. Few Pods differ enough from the previous report to
 * matter, so in a large cluster node agents are told which reports they may leave out.
 * Does not: ever unsubscribe; it lives as long as the caches.
 */
export class ReportSampler {
  readonly #nodes: World['nodes'];
  readonly #intervalMs: number;
  /** By node, only for nodes that exist. */
  readonly #last = new Map<string, LastRead>();

  constructor({ pods, nodes }: Pick<World, 'pods' | 'nodes'>, intervalMs: number) {
    this.#nodes = nodes;
    this.#intervalMs = intervalMs;
    const readNextOn = (pod: Pod): void => this.#readNext(agentOfPod(pod) ?? '', pod.metadata.uid);
    pods.subscribeToChanges(({ object }) => readNextOn(object));
    nodes.subscribeToChanges(({ kind, object }) => {
      if (kind === 'deleted') this.#last.delete(object.metadata.name);
      else this.#readNext(object.metadata.name);
    });
  }

  /** Calls `read` unless the report can be skipped. `nowMs` is monotonic. */
  maybeRead(report: UsageReport, nowMs: number, read: Reader): void {
    const last = this.#last.get(report.node);
    const isSample = last === undefined || nowMs >= last.nextSampleMs;
    if (!isSample && !last.hasChanged && isWithinBounds(report, last)) return;
    const node = this.#nodes.get({ name: report.node });
    const cpus = node === undefined ? 0 : (nodeCapacity(node)['cpus'] ?? 0);
    const fullMillis = cpus > 0 ? FULL_THRESHOLD * cpus : NO_BOUND;
    const isFull = busyMillis(report) >= fullMillis;
    const readsAll = isSample || (isFull && !last.wasFull);
    const byUid = readsAll ? new Map<string, Ceiling>() : ceilingsThatHold(report, last);
    read({ isSample, isFull }, byUid);
    if (node === undefined) return;
    const uids = report.pods.map(({ uid }, at) => sameOr(last?.uids[at], uid));
    const ceilings: number[] = [];
    for (const uid of uids) {
      const { cpuMillis, memoryBytes } = byUid.get(uid) ?? NEVER_READ;
      ceilings.push(cpuMillis, memoryBytes);
    }
    const nextSampleMs = isSample ? this.#sampleAfter(report.node, nowMs) : last.nextSampleMs;
    this.#last.set(report.node, {
      nextSampleMs,
      fullMillis: isFull ? NO_BOUND : fullMillis,
      wasFull: isFull,
      uids,
      ceilings,
      hasChanged: false,
    });
  }

  /** Describes the next reports of a node that `maybeRead` would skip. Call it after each report. */
  pauseOf(node: string, nowMs: number): ReportPause | undefined {
    const last = this.#last.get(node);
    if (last === undefined) return undefined;
    const { ceilings, fullMillis, nextSampleMs } = last;
    // The pause ends before the next sample, or the samples would be biased towards peaks.
    const forMs = Math.min(
      this.#nodes.size * PAUSE.perNodeMs,
      PAUSE.longestMs,
      nextSampleMs - nowMs,
    );
    if (forMs <= PAUSE.shortestMs || ceilings.includes(ALWAYS_SENT.cpuMillis)) return undefined;
    return { forMs, ceilings, fullMillis };
  }

  /** Staggered, so that nodes are not all sampled at the same time. */
  #sampleAfter(node: string, nowMs: number): number {
    const sinceMs = (nowMs + fractionOf(node) * this.#intervalMs) % this.#intervalMs;
    return nowMs - sinceMs + this.#intervalMs;
  }

  #readNext(node: string, uid = ''): void {
    const last = this.#last.get(node);
    if (last === undefined) return;
    last.hasChanged = true;
    const at = last.uids.indexOf(uid);
    if (at >= 0) last.ceilings[2 * at] = ALWAYS_READ.cpuMillis;
  }
}

/** Prefers the stored copy of a text, so that the parsed copy is collected while it is young. */
const sameOr = (stored: string | undefined, parsed: string): string =>
  stored === parsed ? stored : parsed;

/** Returns the ceilings of the Pods that need not be read. */
function ceilingsThatHold({ pods }: UsageReport, last: LastRead): Map<string, Ceiling> {
  const places = new Map(last.uids.map((uid, at) => [uid, 2 * at]));
  const holding = new Map<string, Ceiling>();
  for (const pod of pods) {
    const at = places.get(pod.uid);
    if (at === undefined) continue;
    const cpuMillis = last.ceilings[at] ?? 0;
    const memoryBytes = last.ceilings[at + 1] ?? 0;
    if (pod.cpuMillis <= cpuMillis && pod.memoryBytes <= memoryBytes)
      holding.set(pod.uid, { cpuMillis, memoryBytes });
  }
  return holding;
}
