// Checks the limits of roles for Pods that the launcher does not check, such as a Pod that was
// resized, or that started without a gate. An *overrun* is a limit that such a Pod exceeds.

import {
  add,
  amountOf,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import type { Charge } from '../allocator/types.ts';
import {
  chargeOf,
  describeOverrun,
  findOverrun,
  type LimitUse,
  limitsOn,
  type Overrun,
  totalChargeOf,
} from '../capacity/limits.ts';
import { promisedIn, type QuotaLedger } from '../capacity/quotaLedger.ts';
import { keptFrom } from '../placement/heldQuota.ts';
import type { TaskView } from '../tasks/taskView.ts';

/** What counts against the limits: the use of all tasks, and the promises in `ledger`. */
export interface Consumption {
  readonly use: LimitUse & { chargeOf(task: TaskView): Charge };
  readonly ledger: QuotaLedger;
}

/** What a Pod is charged now, and what it was charged before a change that nothing has checked. */
export interface Growth {
  readonly before?: TaskView | undefined;
  readonly after: TaskView;
}

/**
 * Checks growths in their order, as if each were a launch. Returns, for each one that does not fit,
 * a clause that names the limit.
 * Assumes: `use` includes all of them.
 */
export function decideOverruns<T extends Growth>(
  { use, ledger }: Consumption,
  growths: readonly T[],
): ReadonlyMap<T, string> {
  // The use of each resource under each limit. It starts without the growths, and gains each that fits.
  const used = new Map<string, number>();
  const usedOf = (increase: Increase): number => used.get(increase.key) ?? increase.used;
  const steps = growths.map((growth) => ({ growth, increases: increasesOf(use, growth) }));
  for (const increase of steps.flatMap(({ increases }) => increases))
    used.set(increase.key, usedOf(increase) - increase.added);
  const overruns = new Map<T, string>();
  for (const { growth, increases } of steps) {
    const promisedToOthers = keptFrom(ledger, growth.after, growth.after.instance);
    const exceeded = increases
      .map((increase) => {
        const promised = amountOf(promisedIn(promisedToOthers, increase.limit), increase.resource);
        return { ...increase, promised, total: usedOf(increase) + promised + increase.added };
      })
      .find(({ total, amount }) => total > amount);
    if (exceeded) overruns.set(growth, describeOverrun(exceeded));
    else
      for (const increase of increases) used.set(increase.key, usedOf(increase) + increase.added);
  }
  return overruns;
}

/**
 * A limit that a role still exceeds because of a Pod that Mezzo does not stop. The role repays the
 * debt with other Pods. For example, a protected database is resized from 2 to 4 CPUs in a role
 * that is at its limit. The database stays, and Mezzo evicts other Pods of the role that use 2
 * CPUs.
 */
interface Debt {
  /** A clause that names the limit. */
  readonly overrun: string;
  readonly isReducedBy: (task: TaskView) => boolean;
}

/**
 * Returns a function that lists the debts for a growth that stays. The use is read only once, now.
 * The function takes the tasks that were evicted for this growth (`repaid`), and those that are
 * part of the use but will end (`leaving`). Promised quota counts only if a successor inherits it,
 * because any other task can wait.
 * Guarantees: a role that was above a limit before owes no more than the growth.
 */
export function decideDebts(
  { use, ledger }: Consumption,
  growth: Growth,
): (repaid: readonly TaskView[], leaving: readonly TaskView[]) => readonly Debt[] {
  const increases = increasesOf(use, growth);
  const chargesOf = (tasks: readonly TaskView[]) => tasks.map((task) => use.chargeOf(task));
  return (repaid, leaving) =>
    increases.flatMap(({ limit, resource, amount, used, added }) => {
      const totalOf = (tasks: readonly TaskView[]): number =>
        amountOf(totalChargeOf(chargesOf(tasks), limit), resource);
      const inherited = promisedIn(ledger, limit, (entry) => entry.inherited);
      const promised = amountOf(inherited, resource);
      const total = used + promised;
      const isRepaid = totalOf(repaid) >= added;
      if (isRepaid || total - totalOf(leaving) <= amount) return [];
      return {
        overrun: describeOverrun({ limit, resource, total, promised }),
        isReducedBy: (task: TaskView) => totalOf([task]) > 0,
      };
    });
}

/**
 * Returns the first limit that one more such task would exceed, beside the quota promised to
 * others. For a task without a node, `place` names a pool to try, and what other unbound Pods may
 * use in it.
 */
export const overrunOf = (
  { use, ledger }: Consumption,
  task: TaskView,
  place?: { readonly pool: string; readonly unbound: Resources },
): Overrun | undefined =>
  findOverrun(use, { ...use.chargeOf(task), ...place }, (limit) => {
    const unbound = limit.pool && place ? place.unbound : {};
    return add(promisedIn(keptFrom(ledger, task), limit), unbound);
  });

export const fitsLimits = (...question: Parameters<typeof overrunOf>): boolean =>
  overrunOf(...question) === undefined;

/**
 * The consumption as it would be with some more tasks, and without some others. It also shows later
 * changes of the use on which it is based.
 */
export class Supposed implements Consumption {
  readonly use: Consumption['use'];
  readonly ledger: QuotaLedger;
  /** By the key of a limit. */
  readonly #added = new Map<string, Resources>();
  readonly #removed = new Map<string, Resources>();

  constructor({ use, ledger }: Consumption, without: readonly TaskView[] = []) {
    this.ledger = ledger;
    this.use = {
      roles: use.roles,
      chargeOf: (task) => use.chargeOf(task),
      isOverCommitted: (limit) => use.isOverCommitted(limit),
      used: (limit) =>
        subtract(
          add(use.used(limit), this.#added.get(limit.key) ?? NO_RESOURCES),
          this.#removed.get(limit.key) ?? NO_RESOURCES,
        ),
    };
    for (const task of without) this.remove(task);
  }

  add(task: TaskView): void {
    this.#count(this.#added, task);
  }

  remove(task: TaskView): void {
    this.#count(this.#removed, task);
  }

  #count(sums: Map<string, Resources>, task: TaskView): void {
    const charge = this.use.chargeOf(task);
    for (const limit of limitsOn(this.use.roles, charge))
      sums.set(limit.key, add(sums.get(limit.key) ?? NO_RESOURCES, chargeOf(charge, limit)));
  }
}

/** True if any limit applies to the task's resources, even to those that a Reservation covers. */
export const isLimited = ({ use }: Consumption, task: TaskView): boolean =>
  increasesOf(use, { after: { ...task, reserved: NO_RESOURCES } }).length > 0;

type Increase = ReturnType<typeof increasesOf>[number];

/** For each limit and resource that grows: the allowed `amount`, and what is `used` and `added`. */
function increasesOf(use: Consumption['use'], growth: Growth) {
  let before = growth.before && use.chargeOf(growth.before);
  // Other tasks may since have taken the reserved room of an agent that the Pod has left.
  if (growth.before && before && growth.before.agent !== growth.after.agent)
    before = { ...before, reserved: growth.before.reserved };
  const after = use.chargeOf(growth.after);
  return limitsOn(use.roles, after).flatMap((limit) => {
    const more = subtract(chargeOf(after, limit), chargeOf(before, limit));
    return Object.entries(limit.amounts).flatMap(([resource, amount]) => {
      const added = amountOf(more, resource);
      const used = amountOf(use.used(limit), resource);
      return added > 0
        ? { key: `${limit.key} ${resource}`, limit, resource, amount, used, added }
        : [];
    });
  });
}
