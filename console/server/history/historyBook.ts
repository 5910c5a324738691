import { type History, type HistoryRange, RANGE_MS, type WasteRow } from '../../wire.ts';
import { Ring } from './ring.ts';

/** The measured metrics, in the order in which they are stored. */
const FIGURES = ['used.cpus', 'used.mem', 'allocated.cpus', 'allocated.mem'] as const;
/** Nodes also have Pods outside every role. */
const NODE_FIGURES = [...FIGURES, 'requested.cpus', 'requested.mem'] as const;
export type Figures = { readonly [figure in (typeof NODE_FIGURES)[number]]?: number | undefined };
const figuresFor = (of: string) => (/^(cluster|agent)/.test(of) ? NODE_FIGURES : FIGURES);

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
/** Interval of measurements. */
export const MEASURED_EVERY_MS = 30 * SECOND;

/**
 * Step size and retention of the history for each kind of object, shortest retention first. The
 * history needs about 12 KiB per role, 4 KiB per job and 1.5 KiB per agent.
 */
const RETENTION: {
  readonly [kind: string]: readonly (readonly [stepMs: number, lengthMs: number])[];
} = {
  cluster: [
    [30 * SECOND, HOUR],
    [5 * MINUTE, 24 * HOUR],
    [HOUR, 7 * 24 * HOUR],
  ],
  role: [
    [30 * SECOND, HOUR],
    [5 * MINUTE, 24 * HOUR],
    [HOUR, 7 * 24 * HOUR],
  ],
  job: [
    [MINUTE, HOUR],
    [HOUR, 7 * 24 * HOUR],
  ],
  agent: [[MINUTE, HOUR]],
};
const MAX_SERIES = 20_000;
/**
 * A series that has had no measurements for this long may be evicted to make room for a new series.
 */
const GONE_MS = 5 * MINUTE;

interface ObjectSeries {
  readonly rings: readonly Ring[];
  readonly knownSince: number;
  measuredMs: number;
}

/** Recent usage and allocation for the charts. Stored in memory, so it is lost on restart. */
export class HistoryBook {
  /** Series by key, such as `role:eng/web`, with the most recently measured last. */
  readonly #all = new Map<string, ObjectSeries>();

  get size(): number {
    return this.#all.size;
  }

  /** Names of the measured objects of a kind such as `role`, without the kind. */
  names(kind: string): readonly string[] {
    const prefix = `${kind}:`;
    return [...this.#all.keys()].flatMap((of) =>
      of.startsWith(prefix) ? [of.slice(prefix.length)] : [],
    );
  }

  add(of: string, timeMs: number, figures: Figures): void {
    const kept = this.#all.get(of) ?? this.#begin(of, timeMs);
    if (kept === undefined) return;
    this.#all.delete(of);
    this.#all.set(of, kept);
    kept.measuredMs = timeMs;
    const values = figuresFor(of).map((figure) => figures[figure] ?? Number.NaN);
    for (const ring of kept.rings) ring.add(timeMs, values);
  }

  /**
   * Starts a series, or returns undefined if the series limit is reached. A series that still gets
   * measurements is never evicted; otherwise active series would keep evicting each other.
   */
  #begin(of: string, nowMs: number): ObjectSeries | undefined {
    const [oldest] = this.#all;
    if (this.#all.size >= MAX_SERIES && oldest !== undefined) {
      const [name, { measuredMs }] = oldest;
      if (nowMs - measuredMs < GONE_MS) return undefined;
      this.#all.delete(name);
    }
    return newSeries(of, nowMs);
  }

  /** The history up to now; undefined without measurements. */
  read(of: string, range: HistoryRange, nowMs: number): History | undefined {
    const found = this.#find(of, range, nowMs);
    if (found === undefined) return undefined;
    const { kept, ring, from, stepMs } = found;
    return {
      from,
      stepMs,
      series: Object.fromEntries(
        figuresFor(of).map((figure, column) => [figure, ring.read(column, from, nowMs)] as const),
      ),
      knownSince: kept.knownSince,
    };
  }

  /**
   * Returns resource-hours, counting only measured time: an object that ran for one minute of a
   * long step counts for one minute.
   */
  hours(
    of: string,
    range: HistoryRange,
    resource: 'cpus' | 'mem',
    nowMs: number,
  ): Omit<WasteRow, 'name'> {
    const found = this.#find(of, range, nowMs);
    const used = FIGURES.indexOf(`used.${resource}`);
    const hoursOf = (figure: number): number =>
      Math.round(
        ((found?.ring.sum(figure, used, found.from, nowMs) ?? 0) * MEASURED_EVERY_MS) / HOUR,
      );
    return { allocated: hoursOf(FIGURES.indexOf(`allocated.${resource}`)), used: hoursOf(used) };
  }

  /**
   * Finds the finest-grained ring buffer that covers the range. If none covers it, uses the buffer
   * with the longest history.
   */
  #find(of: string, range: HistoryRange, nowMs: number) {
    const kept = this.#all.get(of);
    const shapes = RETENTION[kindOf(of)] ?? [];
    const index = shapes.findIndex(([, lengthMs]) => lengthMs >= RANGE_MS[range]);
    const at = index < 0 ? shapes.length - 1 : index;
    const [ring, shape] = [kept?.rings[at], shapes[at]];
    if (kept === undefined || ring === undefined || shape === undefined) return undefined;
    const [stepMs, lengthMs] = shape;
    // Skip the first step, because part of it lies before the range.
    const from = (Math.floor((nowMs - Math.min(RANGE_MS[range], lengthMs)) / stepMs) + 1) * stepMs;
    return { kept, ring, from, stepMs };
  }
}

const kindOf = (of: string): string => of.split(':', 1)[0] ?? '';

function newSeries(of: string, nowMs: number): ObjectSeries | undefined {
  const shapes = RETENTION[kindOf(of)];
  if (shapes === undefined) return undefined;
  const rings = shapes.map(
    ([stepMs, lengthMs]) =>
      new Ring({ stepMs, steps: Math.ceil(lengthMs / stepMs), width: figuresFor(of).length }),
  );
  return { rings, knownSince: nowMs, measuredMs: nowMs };
}
