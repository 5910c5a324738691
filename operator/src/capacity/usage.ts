import { attached } from '../../../common/model/attached.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { resources } from '../../../common/model/resources.ts';
import type { PodUsage } from '../../../common/model/usageBounds.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { TaskView } from '../tasks/taskView.ts';

type MeasuredTask = Pick<TaskView, 'pod'>;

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
  /**
   * Returns the usage of a Pod, given by its uid or its task, or undefined (not zero) if there is no
   * recent measurement. Asking again for the same task is much faster than asking by uid.
   */
  usedBy(pod: string | MeasuredTask): Resources | undefined;
  /** Time since the last report about the node; undefined if this process has received none. */
  ageMs(node: string): number | undefined;
}

const MAX_AGE_MS = 60_000;
/**
 * Maximum number of nodes whose reports are stored. Above this number, the oldest report is
 * dropped.
 */
const MAX_NODES = 10_000;

/** Where the usage of a Pod is stored. */
interface Place {
  readonly uid: string;
  readonly report: NodeReport;
  at: number;
  /** The index that has this place. Undefined once it was removed or replaced there. */
  index: ReadonlyMap<string, Place> | undefined;
}

interface NodeReport {
  atMs: number;
  places: readonly Place[];
  /**
   * CPU and memory for each place, overwritten by each report. Keeping the reports themselves would
   * move all of them into the old generation of the heap.
   */
  amounts: Float64Array;
  /** False once another node has reported one of the Pods. */
  isIndexed: boolean;
}

const emptyReport = (): NodeReport => ({
  atMs: 0,
  places: [],
  amounts: new Float64Array(),
  isIndexed: true,
});

function copyAmounts(pods: readonly PodUsage[], amounts: Float64Array): void {
  for (const [at, { cpuMillis, memoryBytes }] of pods.entries()) {
    amounts[2 * at] = cpuMillis;
    amounts[2 * at + 1] = memoryBytes;
  }
}

const hasSamePods = (before: readonly Place[], now: readonly PodUsage[]): boolean =>
  before.length === now.length && now.every((pod, at) => pod.uid === before[at]?.uid);

function unindex(index: Map<string, Place>, gone: Iterable<Place>): void {
  for (const place of gone) {
    if (place.index === index) index.delete(place.uid);
    place.index = undefined;
  }
}

const lastPlaces = attached<MeasuredTask, Place | undefined>();

function placeOf(index: ReadonlyMap<string, Place>, task: MeasuredTask): Place | undefined {
  let place = lastPlaces.get(task);
  if (place?.index !== index)
    lastPlaces.set(task, (place = index.get(task.pod.metadata.uid ?? '')));
  return place;
}

/** Changes the index, which is large and so slow, only for the Pods that came or left. */
function reindex(index: Map<string, Place>, report: NodeReport, pods: readonly PodUsage[]): void {
  if (!report.isIndexed) unindex(index, report.places);
  const former = new Map(report.isIndexed ? report.places.map((place) => [place.uid, place]) : []);
  const enter = (uid: string): Place => {
    const other = index.get(uid);
    if (other !== undefined) {
      other.report.isIndexed = false;
      other.index = undefined;
    }
    const place = { uid, report, at: 0, index };
    index.set(uid, place);
    return place;
  };
  report.isIndexed = true;
  report.places = pods.map(({ uid }, at) => {
    const place = former.get(uid) ?? enter(uid);
    former.delete(uid);
    place.at = at;
    return place;
  });
  unindex(index, former.values());
  if (report.amounts.length < 2 * pods.length) report.amounts = new Float64Array(2 * pods.length);
}

export function createUsageBoard(
  clock: Clock,
  onReport: UsageBoard['report'] = () => undefined,
): UsageBoard {
  const nodes = new Map<string, NodeReport>();
  const places = new Map<string, Place>();
  const dropOldest = (): void => {
    const [oldest] = nodes;
    if (oldest === undefined) return;
    nodes.delete(oldest[0]);
    unindex(places, oldest[1].places);
  };
  return {
    report(node, pods, nodeMillis) {
      const report = nodes.get(node) ?? emptyReport();
      // Deleted first, so that the nodes stay ordered by the time of their last report.
      nodes.delete(node);
      if (nodes.size >= MAX_NODES) dropOldest();
      nodes.set(node, report);
      // Most reports list the same Pods as the last one, and so leave the index as it is.
      if (!report.isIndexed || !hasSamePods(report.places, pods)) reindex(places, report, pods);
      report.atMs = clock.monotonicMs();
      copyAmounts(pods, report.amounts);
      onReport(node, pods, nodeMillis);
    },
    usedBy(pod) {
      const place = typeof pod === 'string' ? places.get(pod) : placeOf(places, pod);
      if (place === undefined || clock.monotonicMs() - place.report.atMs > MAX_AGE_MS)
        return undefined;
      const { amounts } = place.report;
      return resources({ cpus: amounts[2 * place.at] ?? 0, mem: amounts[2 * place.at + 1] ?? 0 });
    },
    ageMs(node) {
      const report = nodes.get(node);
      return report === undefined ? undefined : clock.monotonicMs() - report.atMs;
    },
  };
}
