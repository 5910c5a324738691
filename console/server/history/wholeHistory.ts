import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { type History, type HistoryRange, RANGE_MS } from '../../wire.ts';
import { SharedReads } from '../activity/sharedReads.ts';
import { Refused } from '../http/reply.ts';
import type { Prometheus } from '../prometheus/prometheus.ts';
import { readRange } from '../prometheus/readRange.ts';
import type { HistoryBook } from './historyBook.ts';

interface Sources {
  readonly clock: Clock;
  readonly history: HistoryBook;
  /** Absent: the console has only what it measured itself. */
  readonly prometheus?: Prometheus | undefined;
}

const MAX_READ = 256;

type ReadHistory = (of: string, range: HistoryRange) => Promise<History | undefined>;

/**
 * Reads the history of an object such as `role:eng`. What the console has not measured itself comes from Prometheus; if that
 * does not answer, the history is as long as the console knows it, with the reason. Throws `Refused` without either.
 */
export function historyReader({ clock, history, prometheus }: Sources): ReadHistory {
  const reads = new SharedReads<History | undefined>(clock, MAX_READ);
  return async (of, range) => {
    const nowMs = clock.nowMs();
    const own = history.read(of, range, nowMs);
    if (prometheus === undefined || isWhole(own, range, nowMs)) return own;
    const ask = () => readRange(prometheus, of, range, nowMs);
    try {
      return (await reads.read(`${of} ${range}`, ask)) ?? own;
    } catch (error) {
      const fault = errorMessage(error);
      if (own === undefined) throw new Refused(502, fault);
      return { ...own, fault };
    }
  };
}

/** The first step and the current one are not complete. */
const isWhole = (own: History | undefined, range: HistoryRange, nowMs: number): boolean =>
  own !== undefined &&
  own.knownSince <= own.from &&
  nowMs - own.from >= RANGE_MS[range] - 2 * own.stepMs;
