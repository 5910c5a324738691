import type { PendingTask } from '../../../common/model/job.ts';
import { lazy } from '../../../common/model/memo.ts';
import { add, fits, type Resources } from '../../../common/model/resources.ts';
import type { Charge } from '../allocator/types.ts';
import { type Hold, holdKey } from '../capacity/hold.ts';
import { findOverrun, type Limit, type LimitUse, totalChargeOf } from '../capacity/limits.ts';
import {
  entriesUnder,
  type LedgerEntry,
  promisedIn,
  type QuotaLedger,
} from '../capacity/quotaLedger.ts';
import { keptFrom } from './heldQuota.ts';

/** Applies the launcher's check to the tasks of one round, beside the quota that each must leave. */
export class RoundLimits {
  /** The tasks that the round has placed. They are launched at its end. */
  readonly placed: Charge[] = [];
  readonly #use: LimitUse;
  readonly #ledger: () => QuotaLedger;
  readonly #served: () => ReadonlySet<string>;
  readonly #promised = lazy(
    () => new Set(this.#ledger().map(({ jobKey, instance = -1 }) => holdKey({ jobKey, instance }))),
  );

  /** `served` are the holds in which a task can start now. */
  constructor(
    { limits, ledger }: { readonly limits: LimitUse; readonly ledger: () => QuotaLedger },
    served: ReadonlySet<Hold>,
  ) {
    this.#ledger = ledger;
    this.#served = lazy(() => new Set(Array.from(served, holdKey)));
    this.#use = {
      roles: limits.roles,
      used: (limit) => add(limits.used(limit), totalChargeOf(this.placed, limit)),
      isOverCommitted: (limit) => limits.isOverCommitted(limit),
    };
  }

  hasPromise({ group: { jobKey }, instance }: PendingTask): boolean {
    return this.#promised().has(holdKey({ jobKey, instance }));
  }

  /**
   * New work leaves all promised quota. A task in its hold has a promise of its own, and two such
   * tasks must not block each other if a limit has become too small for both. So it leaves only what
   * successors inherit, and what the members that start with it need.
   */
  allows(
    { group, instance }: PendingTask,
    charge: Charge,
    { hold, isOnHeldAgent }: { readonly hold: Hold | undefined; readonly isOnHeldAgent: boolean },
  ): boolean {
    const kept = (limit: Limit) => keptFrom(entriesUnder(this.#ledger(), limit), group, instance);
    const isServed = ({ jobKey, instance: other = -1 }: LedgerEntry | Hold): boolean =>
      jobKey === group.jobKey && this.#served().has(holdKey({ jobKey, instance: other }));
    const isInHold =
      hold && isOnHeldAgent && isServed(hold) && fits(group.resources, hold.resources);
    const partOf = (entry: LedgerEntry): Resources =>
      !isInHold || (group.gang && isServed(entry)) ? entry.promised : entry.inherited;
    const task = { ...charge, inherits: hold?.inherits };
    return !findOverrun(this.#use, task, (limit) => promisedIn(kept(limit), limit, partOf));
  }
}
