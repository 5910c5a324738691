import type { PodUsage } from '../../../common/model/podUsage.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { resourcesFromKube } from '../../../common/schema/quantity.ts';
import type { World } from '../runtime/world.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { decideClampedUsage } from './decideClampedUsage.ts';
import type { TaskSums } from './sums.ts';
import { type PodRow, type TaskTable, taskTableOf } from './taskTable.ts';

const MAX_AGE_MS = 60_000;
/** Above this number of nodes, the oldest report is dropped. */
const MAX_NODES = 10_000;

type OnReport = (node: string, pods: readonly PodUsage[], nodeMillis?: number) => void;

interface NodeReport {
  readonly atMs: number;
  /** True if the node has borrowers that cannot be throttled, and has had no idle CPU for a minute. */
  readonly isFull: boolean;
  /** True if this process has received no earlier report of the node. */
  readonly isFirst: boolean;
  /** The row of each reported Pod, if cached on this node. `measure` sets or clears its usage. */
  rows: readonly (PodRow | undefined)[];
}

/**
 * Enters the usage that node agents measure into the task table. It is kept only in memory, because
 * it is outdated within seconds.
 */
export class UsageBoard {
  readonly #table: TaskTable;
  readonly #nodes: World['nodes'];
  readonly #clock: Clock;
  readonly #onReport: OnReport | undefined;
  /** By node, the oldest first. */
  readonly #reports = new Map<string, NodeReport>();
  /** No report expires before this time. */
  #validUntilMs = Number.NEGATIVE_INFINITY;

  constructor({ nodes, pods }: Pick<World, 'nodes' | 'pods'>, clock: Clock, onReport?: OnReport) {
    this.#table = taskTableOf(pods);
    this.#nodes = nodes;
    this.#clock = clock;
    this.#onReport = onReport;
  }

  /**
   * Records a node's report, without the Pods of other nodes. `nodeMillis` is the node's total CPU
   * usage, including processes outside Pods. All usage is clamped to the node's capacity. A node
   * that is not in the cache has none, so its Pods stay unmeasured.
   */
  report(node: string, reported: readonly PodUsage[], nodeMillis?: number, isFull = false): void {
    const { status } = this.#nodes.get({ name: node }) ?? {};
    const capacity = resourcesFromKube(status?.capacity ?? status?.allocatable);
    const pods = status === undefined ? [] : decideClampedUsage(reported, capacity);
    const former = this.#reports.get(node)?.rows ?? [];
    const isFirst = !this.#reports.has(node);
    // Most reports list the same Pods as the last one, and so need no lookup in the large table.
    const rows = pods.map(({ uid }, at) =>
      former[at]?.uid === uid ? former[at] : this.#rowOn(node, uid),
    );
    for (const [at, row] of rows.entries()) row?.measure(pods[at]);
    this.#drop(node, rows);
    if (this.#reports.size >= MAX_NODES) this.#drop(this.#reports.keys().next().value ?? '', []);
    this.#reports.set(node, { atMs: this.#clock.monotonicMs(), isFull, isFirst, rows });
    this.#onReport?.(node, pods, nodeMillis && Math.min(nodeMillis, amountOf(capacity, 'cpus')));
  }

  /** Returns the usage of a Pod, given by its uid or its task; undefined if none is recent. */
  usedBy(of: string | Pick<TaskView, 'pod'>): Resources | undefined {
    this.#expire();
    return this.#table.row(typeof of === 'string' ? of : of.pod.metadata.uid)?.used;
  }

  /** Returns the sums of the task table, without the usage that is no longer recent. */
  sums(): TaskSums {
    this.#expire();
    return this.#table.sums;
  }

  /** Time since the last report about the node; undefined if this process has received none. */
  ageMs(node: string): number | undefined {
    const report = this.#reports.get(node);
    return report && this.#clock.monotonicMs() - report.atMs;
  }

  latest(node: string): Omit<NodeReport, 'rows'> | undefined {
    return this.#reports.get(node);
  }

  #rowOn(node: string, uid: string): PodRow | undefined {
    const row = this.#table.row(uid);
    return row?.pod.spec.nodeName === node ? row : undefined;
  }

  /** Forgets a node's report, and the usage of its Pods other than `kept`. */
  #drop(node: string, kept: NodeReport['rows']): void {
    let keptRows: ReadonlySet<PodRow | undefined> | undefined;
    for (const [at, row] of this.#reports.get(node)?.rows.entries() ?? []) {
      if (row === kept[at]) continue;
      keptRows ??= new Set(kept);
      if (!keptRows.has(row)) row?.measure(undefined);
    }
    this.#reports.delete(node);
  }

  /** Forgets the usage in reports that are older than `MAX_AGE_MS`. The reports themselves stay, for `ageMs`. */
  #expire(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs <= this.#validUntilMs) return;
    for (const report of this.#reports.values()) {
      this.#validUntilMs = report.atMs + MAX_AGE_MS;
      if (nowMs <= this.#validUntilMs) return;
      for (const row of report.rows) row?.measure(undefined);
      report.rows = [];
    }
    this.#validUntilMs = nowMs + MAX_AGE_MS;
  }
}
