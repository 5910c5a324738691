import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { NamespacedKey } from '../../../../common/model/keys.ts';
import { ownerKeyOf } from '../../../../common/model/ownerKey.ts';
import { NO_RESOURCES, type Resources, times } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { Channel } from '../../runtime/controller.ts';
import type { World } from '../../runtime/world.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { type GuestRecord, sizingMapOf } from './guestRecords.ts';
import { GuestSizes } from './guestSizes.ts';
import {
  exceedsStoredPeak,
  inheritedFrom,
  type JobSizing,
  type Measurements,
  type Pace,
  recordSample,
  recordTime,
  sizingOf,
  sureSavesOf,
  type TaskSample,
  usualOf,
} from './measurements.ts';
import { type Ceiling, NEVER_READ } from './reportSampler.ts';
import { type GuestSeries, guestSeriesOf } from './rules/guestSeries.ts';
import {
  EMPTY_HISTORY,
  highestOf,
  joinHistories,
  measuredMsOf,
  PERIODS,
  SIZED,
  withRequest,
  withTime,
} from './rules/useHistory.ts';
import {
  historyOf,
  judgeSizing,
  measuredOf,
  type SizingContext,
  type SizingStatus,
  type StoredUsage,
} from './sizingStatus.ts';

interface Entry extends Measurements, GuestSeries {
  /** The ConfigMap that stores the series. */
  readonly map: string;
  /** The last sample, by the monotonic clock. */
  seenMs: number;
  /** The same by the wall clock, which other processes share. */
  seenAtMs: number;
  /** The newest Pod. Its requests stand for the template, which the operator does not watch. */
  newest?: NamespacedKey & { readonly createdAtMs: number };
}

/** Maximum number of series that are measured. Each takes a few kilobytes. */
export const MAX_GUEST_SERIES = 5_000;

/** Regular writes of a ConfigMap per period: every five minutes if a period is a day. */
const STORES_PER_PERIOD = 288;
/** Periods without a sample after which a series is forgotten. A run may come once a month. */
const KEPT_PERIODS = { run: 5 * PERIODS, other: PERIODS };

interface GuestSizingOptions {
  readonly pods: World['pods'];
  readonly clock: Clock;
  readonly pace: Pace;
  readonly contextOf: (key: string) => SizingContext;
}

/** Collects the usage of guests by their owner. `guestSizingStore.ts` stores and restores it. */
export class GuestSizing {
  readonly storeIntervalMs: number;
  /** Names each ConfigMap that needs its first write, or one before the next regular write. */
  readonly dueMaps = new Channel();
  readonly #pods: World['pods'];
  readonly #clock: Clock;
  readonly #pace: Pace;
  readonly #contextOf: GuestSizingOptions['contextOf'];
  /** Ordered by the time at which they were last sampled or restored. */
  readonly #entries = new BoundedMap<string, Entry>(MAX_GUEST_SERIES);
  readonly #sizes: GuestSizes;
  readonly #storedMaps = new Set<string>();

  constructor({ pods, clock, pace, contextOf }: GuestSizingOptions) {
    this.#pods = pods;
    this.#sizes = new GuestSizes(pods);
    this.#clock = clock;
    this.#pace = pace;
    this.storeIntervalMs = pace.periodMs / STORES_PER_PERIOD;
    this.#contextOf = contextOf;
  }

  /** Records one guest, and returns the usage up to which it need not be recorded again. */
  record(sample: TaskSample): Ceiling {
    const { task, used } = sample;
    const series = guestSeriesOf(task.pod);
    const entry = series && (used ? this.#passTime(series) : this.#entries.get(series.key));
    if (series === undefined || entry === undefined) return NEVER_READ;
    const isCurrent = used !== undefined && this.#noteNewest(entry, task);
    const ceiling = recordSample(entry, { ...sample, isRun: series.isRun, isCurrent }, this.#pace);
    const isFirst = !this.#storedMaps.has(entry.map);
    if (isFirst || exceedsStoredPeak(entry, this.#pace.periodMs)) this.dueMaps.send(entry.map);
    return ceiling;
  }

  /** Returns the content of a ConfigMap, and counts it as stored. The caller retries the write. */
  recordsToStore(map: string): readonly GuestRecord[] {
    const nowMs = this.#clock.monotonicMs();
    this.#storedMaps.add(map);
    const records: GuestRecord[] = [];
    for (const entry of this.#entries.values()) {
      const { key, isRun, seenMs, seenAtMs } = entry;
      if (entry.map !== map || this.#isExpired(entry, nowMs - seenMs)) continue;
      entry.storedPeak = highestOf(entry.history);
      records.push({ key, isRun, seenAtMs, usage: this.#usageOf(entry) });
    }
    return records;
  }

  /** Adds the measurements of earlier leaders to those of this process. */
  restore(records: readonly GuestRecord[]): void {
    const { periodMs } = this.#pace;
    for (const { seenAtMs, usage, ...series } of records) {
      const ageMs = Math.max(0, this.#clock.nowMs() - seenAtMs);
      if (this.#isExpired(series, ageMs)) continue;
      const history = historyOf(usage, periodMs);
      const inherited = inheritedFrom(usage, periodMs);
      const entry = this.#entries.get(series.key);
      if (entry !== undefined) {
        const earlier = series.isRun
          ? withTime(history, Math.max(0, ageMs - measuredMsOf(entry.history, periodMs)), periodMs)
          : history;
        entry.history = joinHistories(earlier, entry.history, periodMs);
        entry.inherited = inherited;
      } else if (this.#entries.size < MAX_GUEST_SERIES) {
        const seenMs = this.#clock.monotonicMs() - ageMs;
        this.#entries.set(series.key, {
          ...newEntry(series, seenMs),
          seenAtMs,
          history,
          inherited,
        });
      }
    }
  }

  #isExpired({ isRun }: GuestSeries, ageMs: number): boolean {
    return ageMs > KEPT_PERIODS[isRun ? 'run' : 'other'] * this.#pace.periodMs;
  }

  #usageOf(entry: Entry): StoredUsage {
    return measuredOf(entry.history, usualOf(entry), this.#pace.periodMs);
  }

  /** Returns the sizing of an owner's live tasks, in one role or all; undefined if not measured. */
  of(owner: string, role?: string): JobSizing | undefined {
    const { entry, instances } = this.#find(owner, role);
    return entry && { ...sizingOf(entry, this.#contextOf(entry.key)), instances };
  }

  /** Returns the same in the form of a job's `status.sizing`. */
  statusOf(owner: string): SizingStatus | undefined {
    const { entry, instances } = this.#find(owner);
    if (entry === undefined) return undefined;
    const measured = { ...this.#usageOf(entry), ...this.#contextOf(entry.key) };
    return judgeSizing(measured, entry.history.requested, instances).sizing;
  }

  /** Resources that the owner's tasks would free by following a suggestion of High confidence. */
  savesOf(owner: string, role: string): Resources {
    const { entry, instances } = this.#find(owner, role);
    return entry ? times(sureSavesOf(entry, this.#contextOf(entry.key)), instances) : NO_RESOURCES;
  }

  #find(owner: string, role?: string): { readonly entry?: Entry; readonly instances: number } {
    const sizes = this.#sizes.of(owner).filter((size) => role === undefined || size.role === role);
    const entry = sizes[0] && this.#entries.get(sizes[0].series);
    if (entry === undefined) return { instances: 0 };
    const current = sizes.filter(({ resources }) => hasRequests(resources, entry));
    return { entry, instances: current.reduce((sum, { count }) => sum + count, 0) };
  }

  /** Advances the measured time. The time between runs counts, as it does for a CronJob. */
  #passTime(series: GuestSeries): Entry | undefined {
    const { key, isRun } = series;
    const { periodMs, maxGapMs } = this.#pace;
    const nowMs = this.#clock.monotonicMs();
    if (!this.#entries.has(key) && !this.#hasRoom(nowMs)) return undefined;
    const known = this.#entries.get(key);
    const entry =
      known && !this.#isExpired(known, nowMs - known.seenMs) ? known : newEntry(series, nowMs);
    const gapMs = nowMs - entry.seenMs;
    recordTime(entry, isRun ? gapMs : Math.min(gapMs, maxGapMs), periodMs);
    entry.seenMs = nowMs;
    entry.seenAtMs = this.#clock.nowMs();
    this.#entries.set(key, entry);
    return entry;
  }

  /** A series that still runs is not displaced, or none would be measured for a whole window. */
  #hasRoom(nowMs: number): boolean {
    if (this.#entries.size < MAX_GUEST_SERIES) return true;
    const [oldest] = this.#entries.values();
    return nowMs - (oldest?.seenMs ?? 0) > this.#pace.maxGapMs;
  }

  /** Returns true if the task is the newest of its series. A rollback may delete the newest Pod. */
  #noteNewest(entry: Entry, task: TaskView): boolean {
    const known = entry.newest && this.#pods.get(entry.newest) && entry.newest;
    if (known === undefined || task.createdAtMs > known.createdAtMs) {
      const { pod, createdAtMs, resources } = known ? task : this.#newestBeside(task);
      const { namespace = '', name } = pod.metadata;
      entry.newest = { namespace, name, createdAtMs };
      entry.history = withRequest(entry.history, resources);
    }
    return entry.newest?.name === task.pod.metadata.name;
  }

  /** During a rollout an old Pod may be reported first. Its request would look like an increase. */
  #newestBeside(task: TaskView): TaskView {
    const { guest, metadata } = task.pod;
    if (guest === undefined) return task;
    const series = guestSeriesOf(task.pod)?.key;
    return this.#pods
      .byIndex('guestOwner', ownerKeyOf(metadata.namespace ?? '', guest.owner))
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter((other) => !other.terminal && guestSeriesOf(other.pod)?.key === series)
      .reduce((newest, other) => (other.createdAtMs > newest.createdAtMs ? other : newest), task);
  }
}

const newEntry = (series: GuestSeries, seenMs: number): Entry => ({
  ...series,
  map: sizingMapOf(series.key),
  history: EMPTY_HISTORY,
  seenMs,
  seenAtMs: 0,
});

const hasRequests = (resources: Resources, { history }: Entry): boolean =>
  SIZED.every((name) => resources[name] === history.requested[name]);
