import type { Resources } from '../../../common/model/resources.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import { isInOtherPool } from '../capacity/poolBook.ts';
import { poolSumsOf } from '../capacity/poolSums.ts';
import { sumsKeyOf } from '../capacity/sums.ts';
import { taskChanges } from '../capacity/taskChanges.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { versionsIn } from '../runtime/cache.ts';
import type { LeaderElection } from '../runtime/leaderElection.ts';
import type { World } from '../runtime/world.ts';
import { shownJobOf } from '../tasks/shownJob.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { type JobNames, usageJobOf } from './usage/usageJobOf.ts';
import { HOUR_MS, type Sample, UseSums } from './useEntries.ts';

export interface RoleUseOptions {
  readonly clock: Clock;
  readonly scheduler: string;
  readonly usage: Pick<UsageBoard, 'sums'>;
  readonly world: Pick<World, 'pods' | 'nodes'> & JobNames;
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

/** The live tasks of one job in one role, and the monotonic time up to which they are charged. */
interface JobHolding {
  readonly role: string;
  /** The key in the running sums, which the metrics of jobs read too. */
  readonly key: string;
  /** The row to which it is charged. It is found once, because the job may be deleted before its Pods. */
  readonly job: string;
  sample: Sample;
  chargedMs: number;
}

export const SAMPLE_MS = 60_000;
/** A period that cannot be saved is recorded early, so that a crash loses under five minutes. */
const MAX_UNSAVED_SAMPLES = 4;

/**
 * Records the resources that the tasks of each role and job held and used in every hour. Held time
 * is summed from the starts and ends of tasks. Usage is sampled once a minute, and a sample counts
 * back to the last change of the job. The time up to a change counts with the sample before it, so a
 * Pod that starts and ends between two samples is unmeasured.
 * Sub-roles are not included. GPU usage is not measured.
 *
 * Guarantees: it counts no time after the lease has run out, even if the process was frozen and
 * learns of that much later. That time belongs to the next leader.
 */
export class RoleUseMeter {
  readonly #options: RoleUseOptions;
  /** One entry per role with live tasks. */
  readonly #holdings = new Map<string, Holding>();
  /** One entry per job and role with live tasks. */
  readonly #jobs = new Map<string, JobHolding>();
  #sums = new UseSums();
  /** The running period by the wall clock. It ends at the last sample. */
  #period = { sinceMs: 0, untilMs: 0 };
  /** The entries of that period. `#sums` also has the changes since the last sample. */
  #entries: readonly JournalEntry[] = [];
  #unsavedSamples = 0;
  #cancel: CancelTimer | undefined;

  constructor(options: RoleUseOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock, world } = this.#options;
    const { pods, nodes } = world;
    const nowMs = clock.nowMs();
    this.#period = { sinceMs: nowMs, untilMs: nowMs };
    this.#chargeFor(pods.list());
    let cancelHour: CancelTimer;
    const planHour = (): void => {
      cancelHour = clock.setTimer(HOUR_MS - (clock.nowMs() % HOUR_MS), () => {
        this.#update();
        planHour();
      });
    };
    planHour();
    const stops = [
      taskChanges(pods, 'charge').subscribeToChanges(({ before, after }) =>
        this.#chargeFor([before, after]),
      ),
      nodes.subscribeToChanges((event) => {
        if (isInOtherPool(...versionsIn(event)))
          this.#chargeFor(pods.byIndex('node', event.object.metadata.name));
      }),
      repeat(clock, SAMPLE_MS, () => this.#update()),
      () => cancelHour(),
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
    this.#jobs.clear();
  }

  /** Returns the entries of the running period as far as it is metered, and when that was. */
  running(): { readonly entries: readonly JournalEntry[]; readonly untilMs: number } {
    return { entries: this.#entries, untilMs: this.#period.untilMs };
  }

  #chargeFor(changed: readonly (Pod | undefined)[]): void {
    const untilMs = this.#meteredMs();
    const tasks = changed.flatMap((pod) => (pod && liveTaskOf(pod)) ?? []);
    for (const role of new Set(tasks.map((task) => task.role))) this.#chargePools(role, untilMs);
    for (const task of tasks) this.#chargeJobOf(task, untilMs);
  }

  /** Charges what a role has held since its last change, and notes what it holds now. */
  #chargePools(role: string, untilMs: number): void {
    const former = this.#holdings.get(role);
    if (former !== undefined)
      this.#sums.holdInPools(role, former.byPool, untilMs - former.chargedMs);
    const byPool = poolSumsOf(this.#options.world).ofRole(role);
    if (byPool.size === 0) this.#holdings.delete(role);
    else this.#holdings.set(role, { byPool, chargedMs: untilMs });
  }

  /** Does the same for the job of a task. */
  #chargeJobOf(task: TaskView, untilMs: number): void {
    const { usage, world } = this.#options;
    const [role, key] = [task.role, shownJobOf(task) ?? sumsKeyOf(task.framework)];
    const id = `${role} ${key}`;
    const former = this.#jobs.get(id);
    if (former !== undefined) this.#sums.charge(former, former.sample, untilMs - former.chargedMs);
    const sample = usage.sums().jobsIn(role).of(key);
    const job = former?.job ?? usageJobOf(world, task);
    if (sample.tasks === 0) this.#jobs.delete(id);
    else this.#jobs.set(id, { role, key, job, sample, chargedMs: untilMs });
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
    for (const role of this.#holdings.keys()) this.#chargePools(role, meteredMs);
    const sums = usage.sums();
    for (const held of this.#jobs.values()) {
      held.sample = sums.jobsIn(held.role).of(held.key);
      this.#sums.charge(held, held.sample, meteredMs - held.chargedMs);
      held.chargedMs = meteredMs;
    }
    this.#sums.foldEnded(this.#jobs.values());
    const { sinceMs } = this.#period;
    const sampledMs = clock.nowMs() - Math.floor(clock.monotonicMs() - meteredMs);
    const hourMs = sampledMs - (sampledMs % HOUR_MS);
    // The timer fires a little after the hour. An entry that reached past midnight by that much
    // would belong to two days.
    const untilMs = sinceMs < hourMs && sampledMs - hourMs < SAMPLE_MS ? hourMs : sampledMs;
    this.#period = { sinceMs, untilMs };
    this.#entries = this.#sums.entries(this.#period, this.#options.scheduler);
  }

  #recordPeriod(): void {
    const { entries, untilMs } = this.running();
    for (const entry of entries) this.#options.record(entry);
    this.#sums = new UseSums();
    this.#entries = [];
    this.#unsavedSamples = 0;
    this.#period = { sinceMs: untilMs, untilMs };
  }
}
