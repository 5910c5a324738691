import { shortHash } from '../../../../common/model/hash.ts';
import type { PodUsage } from '../../../../common/model/podUsage.ts';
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
const NO_BOUND = Number.POSITIVE_INFINITY;
/** For a Pod that is not measured. */
export const NEVER_READ: Ceiling = { cpuMillis: NO_BOUND, memoryBytes: NO_BOUND };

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

/**
 * Records the Pods that are not in `ceilings`, and adds their ceilings, by uid. A Pod that gets no
 * ceiling is not measured.
 */
type Reader = (reading: Reading, ceilings: Map<string, Ceiling>) => void;

/** What is known of the last report of a node that was read. */
interface LastRead {
  readonly nextSampleMs: number;
  readonly wasFull: boolean;
  /** True after a change of the node or of one of its Pods, reported or not. */
  hasChanged: boolean;
  /** The node's CPU usage from which its Pods may begin to be throttled. */
  readonly fullMillis: number;
  /** The Pods, in the order of the report. */
  readonly uids: readonly string[];
  /** CPU and memory for each uid. A flat array of numbers is the fastest to compare. */
  readonly ceilings: number[];
}

/** Above this share of its CPU, a node counts as full. */
const FULL_THRESHOLD = 0.95;

/** A number from 0 to 1 that spreads keys evenly over an interval. */
export const fractionOf = (key: string): number => Number.parseInt(shortHash(key, 4), 36) / 36 ** 4;

/**
 * Selects the reports that sizing must read: one sample per node and interval, and from other
 * reports the Pods that may raise a peak.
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

const busyMillis = ({ pods, nodeMillis }: UsageReport): number =>
  Math.max(
    nodeMillis,
    pods.reduce((sum, pod) => sum + pod.cpuMillis, 0),
  );

const highestBytes = ({ memoryBytes, peakBytes = 0 }: PodUsage): number =>
  Math.max(memoryBytes, peakBytes);

const isWithinBounds = (report: UsageReport, { uids, ceilings, fullMillis }: LastRead): boolean =>
  uids.length === report.pods.length &&
  report.pods.every(
    (pod, at) =>
      pod.uid === uids[at] &&
      pod.cpuMillis <= (ceilings[2 * at] ?? -1) &&
      highestBytes(pod) <= (ceilings[2 * at + 1] ?? -1),
  ) &&
  busyMillis(report) < fullMillis;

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
    if (pod.cpuMillis <= cpuMillis && highestBytes(pod) <= memoryBytes)
      holding.set(pod.uid, { cpuMillis, memoryBytes });
  }
  return holding;
}
