import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import { Essentials } from '../placement/preemption/essentials.ts';
import { killTask } from '../tasks/killTask.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { type Consumption, decideDebts, type Growth } from './decideOverruns.ts';
import type { GuestTools } from './guestTools.ts';
import { canRepay, spareFirst } from './rules/givingWay.ts';

export interface RepaymentOptions extends GuestTools {
  readonly consumption: () => Consumption;
  /** The Pods whose launch has no result yet. `consumption` counts them. */
  readonly coming: () => readonly Pod[];
}

const uidOf = ({ pod }: TaskView): string => pod.metadata.uid ?? '';

/**
 * A protected Pod is not evicted for exceeding a limit. Its role has a *debt* instead, and this
 * class evicts other guests of the role until the debt is repaid. Each such Pod has one instance.
 * If it grows from 2 to 4 CPUs, the debt ends when the victims (`repaid`) add up to 2 CPUs, or when
 * the role is within its limit again.
 */
export class Repayment {
  readonly #options: RepaymentOptions;
  /** What the Pod did, in words that follow "the Pod", such as "was resized". */
  readonly #cause: string;
  /** The charges of the Pods that former leaders have evicted for this debt. */
  readonly #inherited: readonly TaskView[];
  #repaid: TaskView[] = [];
  #isReported = false;

  constructor(options: RepaymentOptions, cause: string, inherited: readonly TaskView[] = []) {
    this.#options = options;
    this.#cause = cause;
    this.#inherited = inherited;
  }

  get repaid(): readonly TaskView[] {
    return [...this.#inherited, ...this.#repaid];
  }

  /**
   * Returns true if nothing is owed; otherwise evicts what it can, and returns false. `growth` has
   * the protected Pod before and after its change. `stopped` has the uids of the Pods that this
   * reconcile has evicted, which the cache may not show yet. The new victims are added to it.
   */
  async advance(growth: Growth, stopped: Set<string>): Promise<boolean> {
    const { world, recorder } = this.#options;
    const { after: grown } = growth;
    const consumption = this.#options.consumption();
    const debtsOf = decideDebts(consumption, growth);
    const debtsWithout = (notCounted: readonly TaskView[]) => debtsOf(this.repaid, notCounted);
    // A victim that still runs is chosen again: its eviction may have failed without an answer.
    this.#repaid = this.#repaid.filter((task) => !this.#stillRuns(task));
    if (debtsWithout([]).length === 0) return true;

    const tasks = world.pods.list().flatMap((pod) => liveTaskOf(pod) ?? []);
    const isLeaving = (task: TaskView) => task.deleting || stopped.has(uidOf(task));
    // A launch may still fail, so no Pod is evicted for it yet.
    const launches = this.#options.coming().flatMap((pod) => liveTaskOf(pod) ?? []);
    const notCounted = [...tasks.filter(isLeaving), ...launches];
    const staying = tasks.filter((task) => task.role === grown.role && !isLeaving(task));
    const essentials = Essentials.among(staying);
    const candidates = staying.filter((each) => each.pod.guest && canRepay(each));
    for (const task of spareFirst(candidates, essentials)) {
      const debt = debtsWithout(notCounted).find(({ isReducedBy }) => isReducedBy(task));
      if (debt === undefined) continue;
      const why = `the protected Pod ${grown.key} ${this.#cause} and ${debt.overrun}`;
      if (!(await this.#evict(task, why))) continue;
      notCounted.push(task);
      essentials.setRemoved(task, true);
      stopped.add(uidOf(task));
    }
    const [unpaid] = debtsWithout(notCounted);
    if (unpaid !== undefined && !this.#isReported) {
      this.#isReported = true;
      const note = `the Pod ${this.#cause} and ${unpaid.overrun}, but it is protected, and too few other Pods can be evicted; request less, or raise the Quota`;
      recorder.event(grown.pod, 'Warning', 'OverLimit', note);
    }
    return false;
  }

  #stillRuns(task: TaskView): boolean {
    const { metadata } = this.#options.world.pods.get(task.pod.metadata) ?? {};
    return metadata?.uid === uidOf(task) && metadata?.deletionTimestamp === undefined;
  }

  async #evict(task: TaskView, why: string): Promise<boolean> {
    this.#repaid.push(task);
    const order = { cause: 'quotaNeeded', why, nowMs: this.#options.clock.nowMs() } as const;
    const { kind } = await killTask(this.#options, task, order);
    if (kind === 'blocked') this.#repaid.pop();
    return kind === 'stopped';
  }
}
