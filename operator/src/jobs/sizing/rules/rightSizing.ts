import { max, type Resources, resources, subtract } from '../../../../../common/model/resources.ts';
import { type Highs, highestOf, PERIODS, type Peak, roundedUp, SIZED } from './useHistory.ts';

/** The requests that suit an instance, from the usage of all. */
export interface Suggestion {
  /** The highest usage in the whole window, starts included. */
  readonly peak: Peak;
  /** Never below the peak. */
  readonly suggested: Resources;
  /** What one instance would give back. */
  readonly saves: Resources;
  /** The resource of which it requests more than twice what was needed in the whole window. */
  readonly oversized: 'cpus' | 'mem' | undefined;
}

/** Room above a peak, in percent. */
const MARGIN = 15;
/** Larger above a limit at which the kernel killed, since the real need is unknown. */
const KILLED_MARGIN = 20;
const MIB = 2 ** 20;
const LEAST = { cpus: 10, mem: 16 * MIB };
/** Smaller differences are not worth a change. */
const WORTH = { cpus: 50, mem: 64 * MIB };

/**
 * Undefined until a whole window was measured, since a quiet day is not typical of a week. Only a job that was killed for
 * want of memory is advised at once, to request more.
 *
 * Guarantees: lowers one resource at a time, CPU first: a heap that shrinks with its limit needs more CPU.
 */
export function decideSuggestion(requested: Resources, highs: Highs): Suggestion | undefined {
  const peak = highestOf(highs);
  const needed = {
    cpus: Math.max(LEAST.cpus, withMargin(peak.used['cpus'] ?? 0, MARGIN, 10)),
    mem: Math.max(
      LEAST.mem,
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
  asked[name] > 2 * needed[name] && asked[name] - needed[name] >= WORTH[name];

const withMargin = (value: number, percent: number, unit: number): number =>
  roundedUp((value * (100 + percent)) / 100, unit);
