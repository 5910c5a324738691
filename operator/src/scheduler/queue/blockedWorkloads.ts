import { isEssential } from '../../../../common/model/grade.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { isQuotaChange, isReservationChange } from '../../capacity/changes.ts';
import { byTurn, type Turn } from '../../placement/jobOrder.ts';
import { isSpecChange } from '../../runtime/controller.ts';
import { compareRanks } from '../../sharing/rank.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { BlockedTask, Workload } from '../workload.ts';
import { MAX_WAIT_MS } from './launches.ts';

type Options = Pick<SchedulerTools, 'world' | 'clock' | 'workloads'>;

/** The first task of each awaited workload, by the workload's key, and the end of the wait. */
interface AwaitedTasks {
  readonly tasks: Map<string, PendingTask>;
  untilMs: number;
}

const causeKeyOf = ({ task, cause }: BlockedTask): string => `${task.group.role} ${cause}`;

/**
 * Keeps the places in the queue of *blocked* workloads: those that cannot start whatever room there
 * is, for example because their role's limit is 0. They have no pending tasks, and return to the
 * queue one by one, as their controllers reconcile them. If that limit rises to 1 for ten jobs, the
 * first to return would start, and each job of a higher priority would then preempt.
 *
 * So when a block may have ended, the workload is *awaited* until its controller has decided, and no
 * task passes it. That takes milliseconds, also if it stays blocked. A decision can hang, as on a
 * webhook, so the wait ends when no awaited workload has returned for `MAX_WAIT_MS`.
 */
export class BlockedWorkloads {
  readonly #options: Options;
  readonly #blocked = new Map<string, BlockedTask>();
  readonly #byCause = new Map<string, Set<BlockedTask>>();
  /** By the role for which something has changed. The tasks may be in its sub-roles. */
  readonly #awaited = new Map<string, AwaitedTasks>();

  constructor(options: Options) {
    const { roles, quotas, reservations } = options.world;
    this.#options = options;
    const recheck = (path: string): void => {
      for (const { task } of this.#blocked.values())
        if (isWithin(task.group.role, path)) this.await(task, path);
    };
    roles.subscribe((event) => isSpecChange(event) && recheck(event.object.spec.path));
    quotas.subscribe((event) => isQuotaChange(event) && recheck(event.object.spec.role));
    reservations.subscribe(
      (event) => isReservationChange(event) && recheck(event.object.spec.role),
    );
  }

  /** Records whether a reconcile has left the workload blocked. Returns true if it was awaited. */
  set(key: string, workload: Workload | undefined): boolean {
    const before = this.#blocked.get(key);
    const after = workload?.blockedTask;
    if (before !== undefined && before === after) return false;
    this.#store(key, after);
    if (this.isAwaited(key)) {
      this.#endWait(key, workload);
      return true;
    }
    // The constructor watches only roles, quotas and reservations. Any other cause, such as a parent job
    // or a claim, is seen to end when its first workload returns. Then await the others with that cause.
    const hasCauseEnded = before !== undefined && after?.cause !== before.cause;
    if (!hasCauseEnded) return false;
    const role = workload?.pending[0]?.task.group.role;
    if (role === undefined) return false;
    for (const { task } of this.#byCause.get(causeKeyOf(before)) ?? [])
      this.await({ ...task, group: { ...task.group, role } });
    return false;
  }

  /** A workload that has returned to the queue gives those awaited with it more time. */
  #endWait(key: string, workload: Workload | undefined): void {
    for (const [path, awaited] of this.#awaited) {
      const wasListed = awaited.tasks.delete(key);
      if (wasListed && workload?.pending.length) awaited.untilMs = this.#deadline();
      if (awaited.tasks.size === 0) this.#awaited.delete(path);
    }
  }

  /** Has the task's workload reconciled (`requestReport`), and keeps its place until then. */
  await(task: PendingTask, path: string = task.group.role): void {
    const { jobKey } = task.group;
    this.#expire();
    const fresh = () => ({ tasks: new Map(), untilMs: this.#deadline() });
    const { tasks } = entryOf(this.#awaited, path, fresh);
    if (!tasks.has(jobKey)) tasks.set(jobKey, task);
    this.#options.workloads.get(jobKey)?.requestReport();
  }

  isAwaited(key: string): boolean {
    return [...this.#awaited.values()].some(({ tasks }) => tasks.has(key));
  }

  /**
   * True if the task of `turn` must wait, because an awaited task may come before it. Within one
   * role, the order of the queue decides. Between two sub-roles of a changed role, the shares will
   * decide. So the task waits for the other sub-role too, unless it is essential or has the higher
   * rank.
   */
  delays(turn: Turn, turnOf: (task: PendingTask) => Turn): boolean {
    const { role, jobKey } = turn.task.group;
    const mayPrecede = (task: PendingTask): boolean =>
      task.group.role === role
        ? task.group.jobKey !== jobKey && byTurn(turnOf(task), turn) < 0
        : !isEssential(turn.rank.grade) && compareRanks(task.group, turn.rank) >= 0;
    this.#expire();
    for (const [path, { tasks }] of this.#awaited)
      if (isWithin(role, path) && tasks.values().some(mayPrecede)) return true;
    return false;
  }

  /** A workload that was awaited in vain loses its place until its next decision. */
  #expire(): void {
    for (const [path, { tasks, untilMs }] of this.#awaited) {
      if (this.#options.clock.monotonicMs() < untilMs) continue;
      for (const key of tasks.keys()) this.#store(key, undefined);
      this.#awaited.delete(path);
    }
  }

  #deadline(): number {
    return this.#options.clock.monotonicMs() + MAX_WAIT_MS;
  }

  #store(key: string, blocked: BlockedTask | undefined): void {
    const before = this.#blocked.get(key);
    if (before) removeFrom(this.#byCause, causeKeyOf(before), before);
    if (blocked === undefined) this.#blocked.delete(key);
    else {
      this.#blocked.set(key, blocked);
      entryOf(this.#byCause, causeKeyOf(blocked), () => new Set()).add(blocked);
    }
  }
}
