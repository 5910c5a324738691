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
  readonly replacements: readonly TaskView[];
  /** The other gated Pods. */
  readonly others: readonly TaskView[];
  /**
   * The Pods for which quota is reserved already: admitted ones that are not bound, and ended ones
   * whose replacements do not exist yet.
   */
  readonly promised: readonly TaskView[];
  /** The use of the limits, without any quota that is reserved for DaemonSets. */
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

/** True for a task that is always replaced. A DaemonSet that took its quota would take a service down. */
const staysForGood = (task: TaskView): boolean =>
  isSystemPod(task.pod) || isService(task.pod) || serviceOf(task) !== undefined;

/**
 * Decides one step for each gated Pod of a DaemonSet. Such a Pod goes first in its role: at a
 * limit, it gets the next free quota, and spare tasks of the role are evicted for it. A `Supposed`
 * is a consumption with tasks added or left out. What is added to `now` shows in each `Outlook`.
 */
export function decideDaemons(facts: Facts): readonly DaemonStep[] {
  const now = new Supposed(facts.consumption);
  for (const task of facts.promised) now.add(task);
  const outlooks = new Map<string, Outlook>();
  const admitted: TaskView[] = [];
  const steps: DaemonStep[] = [];
  for (const task of [...facts.replacements, ...facts.others.toSorted(promisedAndOldestFirst)]) {
    const newOutlook = () => new Outlook(now, facts.tasksOf(task.role));
    const step: DaemonStep = fitsLimits(now, task)
      ? { kind: facts.wouldPreempt(task, admitted) ? 'awaitRoom' : 'admit', task }
      : entryOf(outlooks, task.role, newOutlook).decideStep(task);
    if (step.kind !== 'wait') now.add(task);
    if (step.kind === 'admit') admitted.push(task);
    steps.push(step);
  }
  return steps;
}

/** Three forecasts of what one role will consume, for the Pods that do not fit its limits now. */
class Outlook {
  /** Once the leaving tasks and the victims have ended. */
  readonly #afterVictims: Supposed;
  /** If all evictable tasks were victims. */
  readonly #afterAllEvictable: Supposed;
  /** Once every task has ended that need not be replaced: all but the essential ones that stay for good. */
  readonly #atBest: Supposed;
  readonly #candidates: Set<TaskView>;

  constructor(now: Consumption, { leaving, spare, evictable, needed }: RoleTasks) {
    const ending = needed.filter((task) => !staysForGood(task));
    this.#afterVictims = new Supposed(now, leaving);
    this.#afterAllEvictable = new Supposed(now, [...leaving, ...evictable]);
    this.#atBest = new Supposed(now, [...leaving, ...spare, ...ending]);
    this.#candidates = new Set(evictable);
  }

  decideStep(task: TaskView): DaemonStep {
    if (!fitsLimits(this.#atBest, task)) return { kind: 'wait', task };
    const victims: TaskView[] = [];
    // Nothing is evicted unless that is enough.
    if (fitsLimits(this.#afterAllEvictable, task))
      for (let victim = this.#nextVictim(task); victim; victim = this.#nextVictim(task)) {
        victims.push(victim);
        this.#candidates.delete(victim);
        this.#afterVictims.remove(victim);
      }
    return { kind: 'promise', task, victims };
  }

  /** Returns a task that counts in a limit which `task` still exceeds; undefined once it fits. */
  #nextVictim(task: TaskView): TaskView | undefined {
    const overrun = overrunOf(this.#afterVictims, task);
    if (overrun === undefined) return undefined;
    const { limit, resource } = overrun;
    for (const other of this.#candidates)
      if (amountOf(chargeOf(this.#afterVictims.use.chargeOf(other), limit), resource) > 0)
        return other;
    return undefined;
  }
}
