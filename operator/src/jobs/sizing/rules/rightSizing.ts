import { max, type Resources, resources, subtract } from '../../../../../common/model/resources.ts';
import { type Highs, highestOf, PERIODS, type Peak, roundedUp, SIZED } from './useHistory.ts';

/** Suggested requests for one instance, based on the usage of all instances. */
export interface Suggestion {
  /** The highest usage in the whole window, including start-up. */
  readonly peak: Peak;
  /** The suggested request, which is never below the peak. */
  readonly suggested: Resources;
  /** Resources that one instance would free. */
  readonly saves: Resources;
  /**
   * The resource, if any, whose request is more than twice the amount needed during the whole
   * window.
   */
  readonly oversized: 'cpus' | 'mem' | undefined;
}

/** Headroom above a peak, in percent. */
const MARGIN = 15;
/**
 * Headroom above a limit that caused an OOM kill, in percent. It is larger because the real need is
 * unknown.
 */
const KILLED_MARGIN = 20;
const MIB = 2 ** 20;
const MIN_REQUEST = { cpus: 10, mem: 16 * MIB };
/** Smaller differences are not worth a change. */
const MIN_SAVING = { cpus: 50, mem: 64 * MIB };

/**
 * Suggests requests for a job. Returns undefined until a whole window has been measured, because a
 * quiet day is not typical of a week. The exception is an OOM-killed job, which is immediately
 * advised to request more memory.
 *
 * Guarantees: lowers one resource at a time, CPU first, because a heap that shrinks with its limit
 * needs more CPU. Leaves room for `runnerBytes`, which the job's author cannot remove.
 */
export function decideSuggestion(
  requested: Resources,
  highs: Highs,
  runnerBytes = 0,
): Suggestion | undefined {
  const peak = highestOf(highs);
  const needed = {
    cpus: Math.max(MIN_REQUEST.cpus, withMargin(peak.used['cpus'] ?? 0, MARGIN, 10)),
    mem: Math.max(
      MIN_REQUEST.mem + runnerBytes,
      withMargin(peak.used['mem'] ?? 0, MARGIN, MIB),
      withMargin(peak.killedAtBytes, KILLED_MARGIN, MIB),
    ),
  };
  const asked = { cpus: requested['cpus'] ?? 0, mem: requested['mem'] ?? 0 };
  const isWhole = highs.peaks.length > PERIODS;
  if (!isWhole && (peak.killedAtBytes === 0 || needed.mem <= asked.mem)) return undefined;
  const oversized = isWhole ? SIZED.find((name) => isLarge(asked, needed, name)) : undefined;
  const lowered = oversized ?? SIZED.find((name) => isWhole && needed[name] < asked[name]);
  const suggested = resources({
    ...max(asked, needed),
    ...(lowered && { [lowered]: needed[lowered] }),
  });
  return { peak, suggested, saves: subtract(asked, suggested), oversized };
}

type Sized = { readonly [name in (typeof SIZED)[number]]: number };

const isLarge = (asked: Sized, needed: Sized, name: keyof Sized): boolean =>
  asked[name] > 2 * needed[name] && asked[name] - needed[name] >= MIN_SAVING[name];

const withMargin = (value: number, percent: number, unit: number): number =>
  roundedUp((value * (100 + percent)) / 100, unit);
