import type { Resources } from '../../../common/model/resources.ts';
import { resources } from '../../../common/model/resources.ts';
import type { Clock } from '../../../common/ports/clock.ts';

export interface PodUsage {
  readonly uid: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

/**
 * The resource usage of running Pods, as measured by node agents. It is stored only in memory,
 * because it is outdated within seconds.
 */
export interface UsageBoard {
  /**
   * Records a node's report. `nodeMillis` is the node's total CPU usage, including processes
   * outside Pods.
   */
  report(node: string, pods: readonly PodUsage[], nodeMillis?: number): void;
  /** Returns the Pod's usage, or undefined (not zero) if there is no recent measurement. */
  usedBy(podUid: string): Resources | undefined;
  /** Time since the last report about the node; undefined if this process has received none. */
  ageMs(node: string): number | undefined;
}

const MAX_AGE_MS = 60_000;
/**
 * Maximum number of nodes whose reports are stored. Above this number, the oldest report is
 * dropped.
 */
const MAX_NODES = 10_000;

interface NodeReport {
  readonly atMs: number;
  readonly pods: ReadonlyMap<string, Resources>;
}

export function createUsageBoard(
  clock: Clock,
  onReport: UsageBoard['report'] = () => undefined,
): UsageBoard {
  const nodes = new Map<string, NodeReport>();
  const nodeOf = new Map<string, string>();
  const forget = (node: string, uids: Iterable<string>): void => {
    for (const uid of uids) if (nodeOf.get(uid) === node) nodeOf.delete(uid);
  };
  return {
    report(node, pods, nodeMillis) {
      const before = nodes.get(node)?.pods;
      // Deleted first, so that the nodes stay ordered by the time of their last report.
      nodes.delete(node);
      const oldest = nodes.size >= MAX_NODES ? nodes.keys().next().value : undefined;
      if (oldest !== undefined) {
        forget(oldest, nodes.get(oldest)?.pods.keys() ?? []);
        nodes.delete(oldest);
      }
      const used = new Map<string, Resources>();
      for (const pod of pods)
        used.set(pod.uid, resources({ cpus: pod.cpuMillis, mem: pod.memoryBytes }));
      nodes.set(node, { atMs: clock.monotonicMs(), pods: used });
      // Most reports list the same Pods as the last one, so only the differences are indexed.
      forget(
        node,
        [...(before?.keys() ?? [])].filter((uid) => !used.has(uid)),
      );
      for (const uid of used.keys()) if (nodeOf.get(uid) !== node) nodeOf.set(uid, node);
      onReport(node, pods, nodeMillis);
    },
    usedBy(podUid) {
      const report = nodes.get(nodeOf.get(podUid) ?? '');
      if (report === undefined || clock.monotonicMs() - report.atMs > MAX_AGE_MS) return undefined;
      return report.pods.get(podUid);
    },
    ageMs(node) {
      const report = nodes.get(node);
      return report === undefined ? undefined : clock.monotonicMs() - report.atMs;
    },
  };
}
