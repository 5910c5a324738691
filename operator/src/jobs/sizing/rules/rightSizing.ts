import { max, type Resources, resources, subtract } from '../../../../../common/model/resources.ts';
import type { Confidence } from './confidence.ts';
import type { ScalingTarget } from './scalingTargets.ts';
import {
  type Highs,
  highestOf,
  type Peak,
  roundedUp,
  SIZED,
  type SizedResource,
} from './useHistory.ts';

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
  readonly oversized: SizedResource | undefined;
  readonly confidence: Confidence;
  /** The targets without which a lower request would be enough; at most one per resource. */
  readonly limitedBy: readonly ScalingTarget[];
  /** Memory that would have been enough so far. Set if a saving that matters is withheld. */
  readonly memoryEstimateBytes: number | undefined;
}

export interface SuggestionTerms {
  /** Undefined if too little has been measured. */
  readonly confidence: Confidence | undefined;
  readonly targets: readonly ScalingTarget[];
  /** Memory of the runner, which the job's author cannot remove. */
  readonly runnerBytes?: number | undefined;
}

/** Headroom above a peak, in percent. A short history may have missed higher peaks. */
const MARGINS = { Low: 50, Medium: 30, High: 15 } as const satisfies Record<Confidence, number>;
/**
 * Headroom above a limit that caused an OOM kill, in percent. It is larger because the real need is
 * unknown.
 */
const KILLED_MARGIN = 20;
const MIB = 2 ** 20;
const UNITS = { cpus: 10, mem: MIB };
const MIN_REQUEST = { cpus: 10, mem: 16 * MIB };
/** Smaller differences are not worth a change. */
const MIN_SAVING = { cpus: 50, mem: 64 * MIB };

/** The resources that a suggestion may lower, in order. */
const LOWERABLE: Readonly<Record<Confidence, readonly SizedResource[]>> = {
  Low: ['cpus'],
  Medium: ['cpus'],
  High: SIZED,
};

/**
 * Suggests requests for a job. Returns undefined if too little has been measured, except for an
 * OOM-killed job, which is immediately advised to request more memory.
 *
 * Guarantees:
 * - Lowers memory only after a whole window. A peak that was missed slows a task that lacks CPU,
 *   but kills one that lacks memory. For the same reason samples alone never lower it: the
 *   confidence then stays Medium.
 * - Lowers one resource at a time, CPU first, because a heap that shrinks with its limit needs more
 *   CPU.
 * - At the measured usage, no autoscaler adds an instance because of a lowered request.
 */
export function decideSuggestion(
  requested: Resources,
  highs: Highs,
  terms: SuggestionTerms,
): Suggestion | undefined {
  const { confidence = 'Low', targets, runnerBytes = 0 } = terms;
  const peak = highestOf(highs);
  const asked = { cpus: requested['cpus'] ?? 0, mem: requested['mem'] ?? 0 };
  // Neither a short history nor an autoscaler is a reason to request more.
  const needed = neededFor(peak, MARGINS.High, runnerBytes);
  const isKilled = peak.killedAtBytes > 0 && needed.mem > asked.mem;
  if (terms.confidence === undefined && !isKilled) return undefined;
  const cautious = neededFor(peak, MARGINS[confidence], runnerBytes);
  const { enough, limitedBy } = withinTargets(cautious, { asked, peak, targets });
  const lowerable = terms.confidence === undefined ? [] : LOWERABLE[confidence];
  const large = lowerable.find((name) => isLarge(asked, enough, name));
  const lowered = large ?? lowerable.find((name) => enough[name] < asked[name]);
  if (lowered === 'mem' && peak.isSampled) {
    const unsure = decideSuggestion(requested, highs, { ...terms, confidence: 'Medium' });
    return unsure && { ...unsure, memoryEstimateBytes: enough.mem };
  }
  // A borrower neither requests CPU nor is it measured.
  const hasCpu = asked.cpus > 0 || peak.used['cpus'] !== undefined;
  const suggested = resources({
    ...max(asked, hasCpu ? needed : { mem: needed.mem }),
    ...(lowered && { [lowered]: enough[lowered] }),
  });
  return {
    peak,
    suggested,
    saves: subtract(asked, suggested),
    oversized: confidence === 'High' ? large : undefined,
    confidence,
    limitedBy,
    memoryEstimateBytes:
      lowered !== 'mem' && isLarge(asked, enough, 'mem') ? enough.mem : undefined,
  };
}

type Sized = { readonly [name in SizedResource]: number };

const neededFor = ({ used, killedAtBytes }: Peak, margin: number, runnerBytes: number): Sized => ({
  cpus: Math.max(MIN_REQUEST.cpus, withMargin(used['cpus'] ?? 0, margin, UNITS.cpus)),
  mem: Math.max(
    MIN_REQUEST.mem + runnerBytes,
    withMargin(used['mem'] ?? 0, margin, UNITS.mem),
    withMargin(killedAtBytes, KILLED_MARGIN, UNITS.mem),
  ),
});

/** Raises the amounts until the peak meets every target, but not above the present request. */
function withinTargets(
  amounts: Sized,
  { asked, peak, targets }: Pick<SuggestionTerms, 'targets'> & { asked: Sized; peak: Peak },
): Pick<Suggestion, 'limitedBy'> & { readonly enough: Sized } {
  const enough = { ...amounts };
  const strictest = new Map<SizedResource, ScalingTarget>();
  for (const target of targets) {
    const { resource, percent, container } = target;
    const atTarget = roundedUp((100 * (peak.used[resource] ?? 0)) / percent, UNITS[resource]);
    // Only whole Pods are measured, so the usage of one container is unknown.
    const floor = container === undefined ? Math.min(asked[resource], atTarget) : asked[resource];
    if (floor <= enough[resource]) continue;
    enough[resource] = floor;
    strictest.set(resource, target);
  }
  return { enough, limitedBy: [...strictest.values()] };
}

const isLarge = (asked: Sized, needed: Sized, name: keyof Sized): boolean =>
  asked[name] > 2 * needed[name] && asked[name] - needed[name] >= MIN_SAVING[name];

const withMargin = (value: number, percent: number, unit: number): number =>
  roundedUp((value * (100 + percent)) / 100, unit);
