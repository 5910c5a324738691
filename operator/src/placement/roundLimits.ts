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

/** Stands for the instance of a promise to a whole job, such as the quota for a rollback. */
const NO_INSTANCE = -1;

/**
 * Checks the quota limits for a *round*, in which the scheduler places several tasks and launches them
 * at the end. A task must fit beside the running tasks, the tasks placed so far, and the promises
 * to other waiting tasks. So the launcher will refuse no placed task.
 */
export class RoundLimits {
  /** The caller adds each task that it places, and the limits then count it as used. */
  readonly placed: Charge[] = [];
  readonly #use: LimitUse;
  readonly #ledger: () => QuotaLedger;
  readonly #readyHolds: () => ReadonlySet<string>;
  readonly #promised = lazy(
    () =>
      new Set(
        this.#ledger().map(({ jobKey, instance = NO_INSTANCE }) => holdKey({ jobKey, instance })),
      ),
  );

  /** `readyHolds` are the holds in which a task can start now. */
  constructor(
    { limits, ledger }: { readonly limits: LimitUse; readonly ledger: () => QuotaLedger },
    readyHolds: ReadonlySet<Hold>,
  ) {
    this.#ledger = ledger;
    this.#readyHolds = lazy(() => new Set(Array.from(readyHolds, holdKey)));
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
   * True if the task stays within all limits. New work must leave all promised quota unused.
   *
   * A task that starts in its hold has a promise of its own. If two such tasks need 4 CPUs each and the
   * limit has fallen to 6, they must not block each other. So of the others' promises it respects
   * only what successors inherit from their old tasks, and those of gang members starting with it.
   */
  allows(
    { group, instance }: PendingTask,
    charge: Charge,
    { hold, isOnHeldAgent }: { readonly hold: Hold | undefined; readonly isOnHeldAgent: boolean },
  ): boolean {
    const promisesToOthers = (limit: Limit) =>
      keptFrom(entriesUnder(this.#ledger(), limit), group, instance);
    const isReadyInSameJob = ({
      jobKey,
      instance: other = NO_INSTANCE,
    }: LedgerEntry | Hold): boolean =>
      jobKey === group.jobKey && this.#readyHolds().has(holdKey({ jobKey, instance: other }));
    const startsInHold =
      hold && isOnHeldAgent && isReadyInSameJob(hold) && fits(group.resources, hold.resources);
    const partToLeave = (entry: LedgerEntry): Resources => {
      if (!startsInHold) return entry.promised;
      const startsTogether = group.gang !== undefined && isReadyInSameJob(entry);
      return startsTogether ? entry.promised : entry.inherited;
    };
    const task = { ...charge, inherits: hold?.inherits };
    const overrun = findOverrun(this.#use, task, (limit) =>
      promisedIn(promisesToOthers(limit), limit, partToLeave),
    );
    return !overrun;
  }
}
