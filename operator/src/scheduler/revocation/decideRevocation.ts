import { amountOf } from '../../../../common/model/resources.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * What a node lacks. An *actuator* is the optional program on a node that throttles borrowers. It
 * reports `cpu` if throttling was not enough. A node without an actuator reports `idleCpu`.
 */
export type RevocationNeed =
  | { readonly kind: 'cpu'; readonly owner: string | undefined; readonly wantedMillis: number }
  | { readonly kind: 'idleCpu' }
  | { readonly kind: 'memory'; readonly availableBytes: number };

export interface BorrowingTask {
  readonly task: TaskView;
  /** The task's recent usage, or 0 if unknown. */
  readonly usedMillis: number;
  readonly usedBytes: number;
  /** True if it uses more memory than it requested, as BestEffort or a higher limit allows. */
  readonly isGreedy: boolean;
  readonly isEssential: boolean;
  /** True if its eviction has begun, but the Pod is not yet seen to stop. */
  readonly isChosen?: boolean;
}

export interface Revocation {
  /** In order of preference. If a PodDisruptionBudget protects one, the next goes instead. */
  readonly victims: readonly BorrowingTask[];
  /** The reason for the eviction, shown in the statuses of the task and of its job. */
  readonly why: string;
}

/** A task that uses this much CPU is worth evicting, however much other tasks use. */
const NOTICEABLE_MILLIS = 50;

/**
 * Decides which revocable task on a node to evict. The tasks are ordered by these criteria:
 * 1. Under memory pressure only: tasks that use more memory than they requested, and then tasks
 *    that borrow memory. The others own the memory that they use.
 * 2. The lowest priority, and within it the spare tasks.
 * 3. The highest use of the scarce resource, so that few evictions are enough.
 * 4. The newest task.
 *
 * If CPU is scarce, no task is chosen while a revocable task is terminating, because its exit may
 * free enough CPU. For the same reason, an eviction that has begun is repeated before any other.
 * If memory is scarce, the next task is chosen without waiting.
 *
 * A task that uses little CPU, and less than half as much as the busiest, is not evicted for CPU.
 */
export function decideRevocation(
  need: RevocationNeed,
  tasks: readonly BorrowingTask[],
): Revocation | undefined {
  const borrowing = tasks.filter(({ task }) => task.tier === 'revocable' && !task.terminal);
  const staying = borrowing.filter(({ task }) => !task.deleting);
  const awaitsExit = need.kind !== 'memory' && staying.length < borrowing.length;
  if (staying.length === 0 || awaitsExit) return undefined;
  const usedOf = (borrower: BorrowingTask): number =>
    need.kind === 'memory' ? borrower.usedBytes : borrower.usedMillis;
  const precedenceOf = (borrower: BorrowingTask): number =>
    need.kind === 'memory' ? blameForMemory(borrower) : Number(borrower.isChosen === true);
  const minMillis = Math.min(
    NOTICEABLE_MILLIS,
    Math.max(...staying.map(({ usedMillis }) => usedMillis)) / 2,
  );
  const candidates = staying.filter(
    ({ usedMillis, isChosen }) => need.kind === 'memory' || isChosen || usedMillis >= minMillis,
  );
  const victims = candidates.toSorted(
    (a, b) =>
      precedenceOf(b) - precedenceOf(a) ||
      a.task.priority - b.task.priority ||
      Number(a.isEssential) - Number(b.isEssential) ||
      usedOf(b) - usedOf(a) ||
      b.task.createdAtMs - a.task.createdAtMs ||
      (a.task.key < b.task.key ? -1 : 1),
  );
  return { victims, why: whyOf(need) };
}

function blameForMemory({ task, isGreedy }: BorrowingTask): number {
  if (isGreedy) return 2;
  return amountOf(task.revocable, 'mem') > 0 ? 1 : 0;
}

function whyOf(need: RevocationNeed): string {
  if (need.kind === 'memory') {
    return `revoked: the node has only ${Math.floor(need.availableBytes / 2 ** 20)} MiB of memory left`;
  }
  if (need.kind === 'idleCpu') return 'revoked: the node has had no idle CPU for a minute';
  const owner = need.owner ?? 'another Pod';
  return need.wantedMillis > 0
    ? `revoked: ${owner} lacks ${need.wantedMillis}m of the CPU it requested`
    : `revoked: its CPU has been limited for too long, because ${owner} waits for CPU`;
}
