import type { Resources } from '../../../common/model/resources.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import { isInOtherPool } from '../capacity/poolBook.ts';
import { poolSumsOf } from '../capacity/poolSums.ts';
import { taskChanges } from '../capacity/taskChanges.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { type CacheReader, versionsIn } from '../runtime/cache.ts';

import type { LeaderElection } from '../runtime/leaderElection.ts';
import { HOUR_MS, UseSums } from './useEntries.ts';

export interface RoleUseOptions {
  readonly clock: Clock;
  readonly scheduler: string;
  readonly usage: Pick<UsageBoard, 'sums'>;
  readonly pods: CacheReader<Pod>;
  readonly nodes: CacheReader<Node>;
  readonly lease: Pick<LeaderElection, 'leadsUntilMonotonicMs'>;
  readonly record: (entry: JournalEntry) => void;
  /** Saves `running` for the next leader. Resolves with false if it had better be recorded. */
  readonly save: () => Promise<boolean>;
}

/** The resources of a role's live tasks, and the monotonic time up to which they are charged. */
interface Holding {
  readonly byPool: ReadonlyMap<string, Resources>;
  readonly chargedMs: number;
}

export const SAMPLE_MS = 60_000;
/** A period that cannot be saved is recorded early, so that a crash loses under five minutes. */
const MAX_UNSAVED_SAMPLES = 4;

/**
 * Records the resources that each role's tasks held and used in every hour. Held time is summed
 * from the starts and ends of tasks; usage is sampled once a minute.
 * Sub-roles are not included. GPU usage is not measured.
 *
 * Guarantees: it counts no time after the lease has run out, even if the process was frozen and
 * learns of that much later. That time belongs to the next leader.
 */
export class RoleUseMeter {
  readonly #options: RoleUseOptions;
  /** One entry per role with live tasks. */
  readonly #holdings = new Map<string, Holding>();
  #sums = new UseSums();
  /** The running period by the wall clock. It ends at the last sample. */
  #period = { sinceMs: 0, untilMs: 0 };
  /** Monotonic time of the last sample. */
  #sampledMs = 0;
  #unsavedSamples = 0;
  #cancel: CancelTimer | undefined;

  constructor(options: RoleUseOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock, pods, nodes, usage } = this.#options;
    const nowMs = clock.nowMs();
    this.#period = { sinceMs: nowMs, untilMs: nowMs };
    this.#sampledMs = this.#meteredMs();
    for (const role of usage.sums().roles.keys()) this.#charge(role);
    const chargeRolesOf = (changed: readonly (Pod | undefined)[]): void => {
      for (const task of changed.map((pod) => pod && liveTaskOf(pod)))
        if (task !== undefined) this.#charge(task.role);
    };
    const stops = [
      taskChanges(pods, 'charge').subscribeToChanges(({ before, after }) =>
        chargeRolesOf([before, after]),
      ),
      nodes.subscribeToChanges((event) => {
        if (isInOtherPool(...versionsIn(event)))
          chargeRolesOf(pods.byIndex('node', event.object.metadata.name));
      }),
      repeat(clock, SAMPLE_MS, () => this.#update()),
    ];
    this.#cancel = () => {
      for (const stop of stops) stop();
    };
  }

  /** Records the elapsed part of the current hour; the next leader records the rest. */
  stop(): void {
    if (this.#cancel === undefined) return;
    this.#cancel();
    this.#cancel = undefined;
    this.#sample();
    this.#recordPeriod();
    this.#holdings.clear();
  }

  /** Returns the entries of the running period as far as it is metered, and when that was. */
  running(): { readonly entries: readonly JournalEntry[]; readonly untilMs: number } {
    const entries = this.#sums.entries(this.#period, this.#options.scheduler);
    return { entries, untilMs: this.#period.untilMs };
  }

  /** Charges what a role has held since its last change, and notes what it holds now. */
  #charge(role: string, untilMs = this.#meteredMs()): void {
    const former = this.#holdings.get(role);
    if (former !== undefined) this.#sums.hold(role, former.byPool, untilMs - former.chargedMs);
    const byPool = poolSumsOf(this.#options).ofRole(role);
    if (byPool.size === 0) this.#holdings.delete(role);
    else this.#holdings.set(role, { byPool, chargedMs: untilMs });
  }

  #meteredMs(): number {
    const { clock, lease } = this.#options;
    return Math.min(clock.monotonicMs(), lease.leadsUntilMonotonicMs());
  }

  #update(): void {
    this.#sample();
    const { sinceMs, untilMs } = this.#period;
    const isHourOver = Math.floor(sinceMs / HOUR_MS) !== Math.floor(untilMs / HOUR_MS);
    this.#unsavedSamples += 1;
    if (isHourOver || this.#unsavedSamples >= MAX_UNSAVED_SAMPLES) this.#recordPeriod();
    void this.#save();
  }

  async #save(): Promise<void> {
    if (await this.#options.save()) this.#unsavedSamples = 0;
  }

  #sample(): void {
    const { clock, usage } = this.#options;
    const meteredMs = this.#meteredMs();
    for (const role of this.#holdings.keys()) this.#charge(role, meteredMs);
    for (const [role, tally] of usage.sums().roles)
      this.#sums.sample(role, tally.sums(), meteredMs - this.#sampledMs);
    this.#sampledMs = meteredMs;
    const untilMs = clock.nowMs() - Math.floor(clock.monotonicMs() - meteredMs);
    this.#period = { ...this.#period, untilMs };
  }

  #recordPeriod(): void {
    const { entries, untilMs } = this.running();
    for (const entry of entries) this.#options.record(entry);
    this.#sums = new UseSums();
    this.#unsavedSamples = 0;
    this.#period = { sinceMs: untilMs, untilMs };
  }
}
