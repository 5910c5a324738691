import { isSystemPod } from '../../../../common/model/guest.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { amountOf } from '../../../../common/model/resources.ts';
import { chargeOf } from '../../capacity/limits.ts';
import { serviceOf } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type Consumption, fitsLimits, overrunOf, Supposed } from '../decideOverruns.ts';
import type { RoleTasks } from '../rules/givingWay.ts';
import { isService } from '../rules/needs.ts';

interface Facts {
  /** The gated Pods that replace a Pod which has just ended, each on its node. They go first. */
  readonly heirs: readonly TaskView[];
  readonly others: readonly TaskView[];
  /** The admitted Pods that are not bound, and the ended Pods whose replacements do not exist yet. */
  readonly promised: readonly TaskView[];
  /** Without any promise to DaemonSets. */
  readonly consumption: Consumption;
  readonly tasksOf: (role: string) => RoleTasks;
  /** Whether kube-scheduler could preempt another role's Pod for a task, beside the admitted ones. */
  readonly wouldPreempt: (task: TaskView, admitted: readonly TaskView[]) => boolean;
}

/**
 * - `admit`: the Pod fits the limits.
 * - `awaitRoom`: it fits them too, but its PriorityClass would take the room of another role. It keeps
 *   its gate and its quota, and gets the next room that becomes free on its node.
 * - `promise`: the Pod gets the next quota that becomes free in its role. `victims` are evicted for it.
 * - `wait`: the Pod would not fit even then, so it keeps no quota from others.
 */
export interface DaemonStep {
  readonly kind: 'admit' | 'awaitRoom' | 'promise' | 'wait';
  readonly task: TaskView;
  readonly victims?: readonly TaskView[];
}

const promisedAndOldestFirst = (left: TaskView, right: TaskView): number =>
  Number(right.pod.hasQuota === true) - Number(left.pod.hasQuota === true) ||
  left.createdAtMs - right.createdAtMs ||
  (left.key < right.key ? -1 : 1);

/** The replacement of such a Pod must get its quota, or a DaemonSet would take a service down. */
const staysForGood = (task: TaskView): boolean =>
  isSystemPod(task.pod) || isService(task.pod) || serviceOf(task) !== undefined;

/** Decides about the gated Pods of DaemonSets. They go first in their roles. */
export function decideDaemons(facts: Facts): readonly DaemonStep[] {
  const now = new Supposed(facts.consumption);
  for (const task of facts.promised) now.add(task);
  const outlooks = new Map<string, Outlook>();
  const admitted: TaskView[] = [];
  return [...facts.heirs, ...facts.others.toSorted(promisedAndOldestFirst)].map((task) => {
    const step: DaemonStep = fitsLimits(now, task)
      ? { kind: facts.wouldPreempt(task, admitted) ? 'awaitRoom' : 'admit', task }
      : entryOf(outlooks, task.role, () => new Outlook(now, facts.tasksOf(task.role))).stepFor(
          task,
        );
    if (step.kind !== 'wait') now.add(task);
    if (step.kind === 'admit') admitted.push(task);
    return step;
  });
}

/** What one role will consume. */
class Outlook {
  /** Once the leaving tasks and the victims have ended. */
  readonly #soon: Supposed;
  /** If all evictable tasks were victims. */
  readonly #evicted: Supposed;
  /** If nothing was replaced that the role can do without. */
  readonly #least: Supposed;
  readonly #candidates: Set<TaskView>;

  constructor(now: Consumption, { leaving, spare, evictable, needed }: RoleTasks) {
    const ending = needed.filter((task) => !staysForGood(task));
    this.#soon = new Supposed(now, leaving);
    this.#evicted = new Supposed(now, [...leaving, ...evictable]);
    this.#least = new Supposed(now, [...leaving, ...spare, ...ending]);
    this.#candidates = new Set(evictable);
  }

  stepFor(task: TaskView): DaemonStep {
    if (!fitsLimits(this.#least, task)) return { kind: 'wait', task };
    const victims: TaskView[] = [];
    // Nothing is evicted unless that is enough.
    if (fitsLimits(this.#evicted, task))
      for (let victim = this.#nextFor(task); victim; victim = this.#nextFor(task)) {
        victims.push(victim);
        this.#candidates.delete(victim);
        this.#soon.remove(victim);
      }
    return { kind: 'promise', task, victims };
  }

  #nextFor(task: TaskView): TaskView | undefined {
    const overrun = overrunOf(this.#soon, task);
    if (overrun === undefined) return undefined;
    const { limit, resource } = overrun;
    for (const other of this.#candidates)
      if (amountOf(chargeOf(this.#soon.use.chargeOf(other), limit), resource) > 0) return other;
    return undefined;
  }
}
