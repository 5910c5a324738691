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
  /** If absent, only the console's own measurements are available. */
  readonly prometheus?: Prometheus | undefined;
}

const MAX_READ = 256;

type ReadHistory = (of: string, range: HistoryRange) => Promise<History | undefined>;

/**
 * Returns a function that reads the history of an object such as `role:eng`. If the console has not
 * measured the whole range, the data comes from Prometheus. If Prometheus fails, the function
 * returns the console's shorter history along with the error. If the console has no history either,
 * it throws `Refused`.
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

/**
 * Whether the console's own history covers the range. The first and the current step are partial,
 * so two steps may be missing.
 */
const isWhole = (own: History | undefined, range: HistoryRange, nowMs: number): boolean =>
  own !== undefined &&
  own.knownSince <= own.from &&
  nowMs - own.from >= RANGE_MS[range] - 2 * own.stepMs;
