/**
 * A histogram in which old values decay. Each bucket is 10% larger than the previous, so a few
 * dozen numbers cover any range. Source: the decaying histogram of the Vertical Pod Autoscaler.
 */
export interface Histogram {
  /** Weight of each bucket. Trailing empty buckets are omitted. */
  readonly weights: readonly number[];
  /**
   * The time at which a new value gets weight 1. Earlier values weigh less and later values weigh
   * more. It is 0 until the first value is added.
   */
  readonly referenceMs: number;
}

/** Values up to this size count as zero. */
const ZERO_THRESHOLD = 10;
const GROWTH = 1.1;
const BUCKETS = 128;
/** Weights are rescaled after this many half-lives, before they can overflow. */
const MAX_HALF_LIVES = 50;

/**
 * Returns the histogram with one more value. `nowMs` may come from any clock that continues across
 * restarts.
 */
export function withValue(
  histogram: Histogram,
  value: number,
  nowMs: number,
  halfLifeMs: number,
): Histogram {
  const { weights, referenceMs } = rescaled(histogram, nowMs, halfLifeMs);
  const next = [...weights];
  const bucket = bucketOf(value);
  while (next.length <= bucket) next.push(0);
  next[bucket] = (next[bucket] ?? 0) + 2 ** ((nowMs - referenceMs) / halfLifeMs);
  return { weights: next, referenceMs };
}

/**
 * Returns the weighted quantile at `permille` (990 is the 99th percentile), rounded up to the end
 * of its bucket. Returns 0 for an empty histogram.
 */
export function quantileOf({ weights }: Histogram, permille: number): number {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  if (total <= 0) return 0;
  let above = (total * (1000 - permille)) / 1000;
  for (let bucket = weights.length - 1; bucket > 0; bucket -= 1) {
    above -= weights[bucket] ?? 0;
    if (above < 0) return Math.ceil(sizeOf(bucket));
  }
  return 0;
}

/**
 * Returns the standard deviation around zero (the root mean square), or 0 for an empty histogram.
 */
export function deviationOf({ weights }: Histogram): number {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const squares = weights.reduce((sum, weight, bucket) => sum + weight * sizeOf(bucket) ** 2, 0);
  return total <= 0 ? 0 : Math.sqrt(squares / total);
}

/** The upper bound of a bucket; 0 for the first bucket. */
const sizeOf = (bucket: number): number => (bucket === 0 ? 0 : ZERO_THRESHOLD * GROWTH ** bucket);

function rescaled(histogram: Histogram, nowMs: number, halfLifeMs: number): Histogram {
  const ageMs = nowMs - histogram.referenceMs;
  if (histogram.referenceMs === 0) return { ...histogram, referenceMs: nowMs };
  if (Math.abs(ageMs) <= MAX_HALF_LIVES * halfLifeMs) return histogram;
  // If the clock was set back by years, old values must not outweigh new values.
  const factor = ageMs > 0 ? 2 ** (-ageMs / halfLifeMs) : 1;
  return { weights: histogram.weights.map((weight) => weight * factor), referenceMs: nowMs };
}

const bucketOf = (value: number): number =>
  value <= ZERO_THRESHOLD
    ? 0
    : Math.min(BUCKETS - 1, Math.ceil(Math.log(value / ZERO_THRESHOLD) / Math.log(GROWTH)));

/** The weight of the heaviest bucket in the text form. */
const TEXT_SCALE = 10_000;

/**
 * Serializes a histogram to a short text that `histogramOf` parses. Weights below a ten-thousandth
 * of the heaviest bucket are lost.
 */
export function textOfHistogram({ weights, referenceMs }: Histogram): string {
  const heaviest = Math.max(...weights, Number.MIN_VALUE);
  const scaled = weights.map((weight) => Math.round((weight * TEXT_SCALE) / heaviest));
  return `1 ${Math.round(referenceMs)} ${heaviest.toPrecision(6)} ${scaled.join(',')}`;
}

/**
 * Parses a serialized histogram. Returns undefined if the text is invalid, has no values or has
 * another version.
 */
export function histogramOf(text: string | undefined): Histogram | undefined {
  const match = /^1 ([0-9]{1,15}) ([0-9.e+-]{1,16}) ([0-9]{1,5}(?:,[0-9]{1,5}){0,127})$/.exec(
    text ?? '',
  );
  const heaviest = Number(match?.[2]);
  if (match?.[3] === undefined || !(heaviest > 0) || heaviest > 1e300) return undefined;
  const weights = match[3].split(',').map((scaled) => (Number(scaled) * heaviest) / TEXT_SCALE);
  return weights.some((weight) => weight > 0)
    ? { weights, referenceMs: Number(match[1]) }
    : undefined;
}
