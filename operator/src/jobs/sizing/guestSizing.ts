import { attached } from '../../../../common/model/attached.ts';
import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { NamespacedKey } from '../../../../common/model/keys.ts';
import { NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import {
  type JobSizing,
  type Measurements,
  type Pace,
  recordSample,
  sizingOf,
  suggestionOf,
  type TaskSample,
} from './measurements.ts';
import { type Ceiling, NEVER_READ } from './reportSampler.ts';
import { type GuestSeries, guestSeriesOf } from './rules/guestSeries.ts';
import { EMPTY_HISTORY, SIZED, usualUse, withTime } from './rules/useHistory.ts';
import { judgeSizing, measuredOf, type SizingStatus } from './sizingStatus.ts';

interface Entry extends Measurements {
  /** The last sample, by the monotonic clock. */
  seenMs: number;
  /** The newest Pod. Its requests stand for the template, which the operator does not watch. */
  newest?: NamespacedKey & { readonly createdAtMs: number };
}

/** Maximum number of series that are measured. Each takes a few kilobytes. */
export const MAX_GUEST_SERIES = 5_000;

/** Collects the usage of guests by their owner. It stores nothing, so a new leader starts again. */
export class GuestSizing {
  readonly #pods: World['pods'];
  readonly #clock: Clock;
  readonly #pace: Pace;
  /** Ordered by `seenMs`. */
  readonly #entries = new BoundedMap<string, Entry>(MAX_GUEST_SERIES);

  constructor(pods: World['pods'], clock: Clock, pace: Pace) {
    this.#pods = pods;
    this.#clock = clock;
    this.#pace = pace;
  }

  /** Records one guest, and returns the usage up to which it need not be recorded again. */
  record(sample: TaskSample): Ceiling {
    const { task, used } = sample;
    const series = seriesOf(task);
    const entry = series && (used ? this.#passTime(series) : this.#entries.get(series.key));
    if (series === undefined || entry === undefined) return NEVER_READ;
    const isCurrent = used !== undefined && this.#noteNewest(entry, task);
    return recordSample(entry, { ...sample, isRun: series.isRun, isCurrent }, this.#pace);
  }

  /** Returns the sizing of the live tasks of one owner; undefined if they are not measured. */
  of(tasks: readonly TaskView[]): JobSizing | undefined {
    const { entry, instances } = this.#find(tasks);
    return entry && { ...sizingOf(entry), instances };
  }

  /** Returns the same in the form of a job's `status.sizing`. */
  statusOf(tasks: readonly TaskView[]): SizingStatus | undefined {
    const { entry, instances } = this.#find(tasks);
    if (entry === undefined) return undefined;
    const { history } = entry;
    const measured = measuredOf(history, usualUse(history, 950), this.#pace.periodMs);
    return judgeSizing(measured, history.requested, instances).sizing;
  }

  /** Resources that the task would free by following the suggestion. */
  savesOf(task: TaskView): Resources {
    const entry = this.#entryOf(task);
    if (entry === undefined || !hasRequests(task, entry)) return NO_RESOURCES;
    return suggestionOf(entry)?.saves ?? NO_RESOURCES;
  }

  #find(tasks: readonly TaskView[]): { readonly entry?: Entry; readonly instances: number } {
    const measured = tasks.filter((task) => seriesOf(task) !== undefined);
    const entry = measured[0] && this.#entryOf(measured[0]);
    if (entry === undefined) return { instances: 0 };
    return { entry, instances: measured.filter((task) => hasRequests(task, entry)).length };
  }

  #entryOf(task: TaskView): Entry | undefined {
    const series = seriesOf(task);
    return series && this.#entries.get(series.key);
  }

  /** Advances the measured time. The time between runs counts, as it does for a CronJob. */
  #passTime({ key, isRun }: GuestSeries): Entry | undefined {
    const { periodMs, maxGapMs } = this.#pace;
    const nowMs = this.#clock.monotonicMs();
    if (!this.#entries.has(key) && !this.#hasRoom(nowMs)) return undefined;
    const entry = this.#entries.get(key) ?? { history: EMPTY_HISTORY, seenMs: nowMs };
    const gapMs = nowMs - entry.seenMs;
    entry.history = withTime(entry.history, isRun ? gapMs : Math.min(gapMs, maxGapMs), periodMs);
    entry.seenMs = nowMs;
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
  #noteNewest(entry: Entry, { pod, createdAtMs }: TaskView): boolean {
    const { namespace = '', name } = pod.metadata;
    const { newest } = entry;
    if (!newest || createdAtMs > newest.createdAtMs || this.#pods.get(newest) === undefined)
      entry.newest = { namespace, name, createdAtMs };
    return entry.newest?.name === name;
  }
}

/** Cached, because roles read the savings of every task twice a second. */
const knownSeries = attached<Pod, GuestSeries | undefined>();

function seriesOf({ pod }: TaskView): GuestSeries | undefined {
  if (!knownSeries.has(pod)) knownSeries.set(pod, guestSeriesOf(pod));
  return knownSeries.get(pod);
}

const hasRequests = ({ resources }: TaskView, { history }: Entry): boolean =>
  SIZED.every((name) => resources[name] === history.requested[name]);
