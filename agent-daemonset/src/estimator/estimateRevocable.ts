import { deviationOf, quantileOf, withValue } from '../../../common/model/histogram.ts';
import type { PodUsage, UsageSample } from '../usage/usageSample.ts';
import { followTarget } from './followTarget.ts';
import { leastHeadroom } from './leastHeadroom.ts';
import { othersUse } from './othersUse.ts';
import {
  EMPTY_ESTIMATOR_STATE,
  type Estimate,
  type EstimatorConfig,
  type EstimatorState,
  type LimitedBy,
} from './types.ts';

export interface EstimateStep {
  readonly state: EstimatorState;
  readonly estimate: Estimate;
}

interface Target {
  readonly millis: number;
  readonly limitedBy: LimitedBy;
  readonly requestedMillis: number;
  readonly peakMillis: number;
  readonly pressure: boolean;
}

/**
 * Estimates the node's revocable CPU: the machine, minus what all but the borrowers use, minus
 * headroom for a sudden increase. The headroom is learned from earlier increases.
 *
 * Takes the newest sample (undefined if none could be taken) and the monotonic time.
 * Guarantees: the estimate is an integer ≥ 0, and at most the CPU that the others leave unused
 * now. Decreases apply immediately; increases apply in steps. The estimate is zero when
 * the last usable sample is older than `staleAfterMs`.
 * Does not: estimate memory, which can be reclaimed only by killing; see `estimateMemory`.
 */
export function estimateRevocable(
  state: EstimatorState,
  sample: UsageSample | undefined,
  nowMs: number,
  config: EstimatorConfig,
): EstimateStep {
  const pods = sample === undefined ? undefined : usablePods(sample);
  if (sample === undefined || pods === undefined) return withoutSample(state, nowMs, config);
  if (nowMs - sample.monotonicMs > config.staleAfterMs) {
    return withoutSample(state, nowMs, config);
  }

  const gapMs =
    state.lastUsableMs === undefined ? Infinity : sample.monotonicMs - state.lastUsableMs;
  const known = gapMs > config.staleAfterMs ? resetAfterGap(state) : state;
  const remembered = recordSample(known, sample, pods, config);
  const target = decideTarget(remembered, sample, pods, config);
  return follow(remembered, target, sample.node.capacityMillis, config);
}

/**
 * Sets the loan in an estimate step to zero. Used when the actuator forbids lending. The loan later
 * grows again from zero.
 */
export const withheld = ({ state, estimate }: EstimateStep): EstimateStep => ({
  state: { ...state, revocableMillis: 0, calmSamples: 0 },
  estimate: { ...estimate, revocableMillis: 0, limitedBy: 'actuator' },
});

/**
 * Returns the Pods of a complete sample. Returns undefined if the sample lacks data about the Pods
 * or the node.
 */
function usablePods(sample: UsageSample): readonly PodUsage[] | undefined {
  if (sample.pods.kind !== 'read') return undefined;
  if (sample.node.cpuMillis === undefined || sample.node.capacityMillis <= 0) return undefined;
  return sample.pods.pods;
}

/** Resets the state after a gap in the samples. Only the history of usage increases is kept. */
const resetAfterGap = ({ rises }: EstimatorState): EstimatorState => ({
  ...EMPTY_ESTIMATOR_STATE,
  rises,
});

/**
 * One missed sample changes nothing; after `staleAfterMs` without data the warm-up starts again.
 */
function withoutSample(
  state: EstimatorState,
  nowMs: number,
  config: EstimatorConfig,
): EstimateStep {
  const nothing = { requestedMillis: 0, peakMillis: 0 };
  if (state.lastUsableMs === undefined) {
    return { state, estimate: { revocableMillis: 0, limitedBy: 'noData', ...nothing } };
  }
  if (nowMs - state.lastUsableMs > config.staleAfterMs) {
    return {
      state: resetAfterGap(state),
      estimate: { revocableMillis: 0, limitedBy: 'staleData', ...nothing },
    };
  }
  const { revocableMillis } = state;
  return {
    state: { ...state, calmSamples: 0 },
    estimate: { revocableMillis, limitedBy: 'missedSample', ...nothing },
  };
}

/** Whether a Pod's unused CPU can be lent. Pinned CPUs cannot be used by other Pods. */
function lends(pod: PodUsage, config: EstimatorConfig): boolean {
  if (pod.pinnedMillis !== undefined || pod.borrowedMillis !== undefined) return false;
  return pod.qos !== 'guaranteed' || config.lendGuaranteed;
}

function recordSample(
  state: EstimatorState,
  sample: UsageSample,
  pods: readonly PodUsage[],
  config: EstimatorConfig,
): EstimatorState {
  const podSamples = new Map<string, number>();
  for (const pod of pods) {
    if (!lends(pod, config)) continue;
    const seen = (state.podSamples.get(pod.uid) ?? 0) + (pod.cpuMillis === undefined ? 0 : 1);
    podSamples.set(pod.uid, Math.min(seen, config.warmupSamples));
  }
  const ownUseMillis = othersUse(sample.node, pods);
  const before = state.ownUseMillis;
  return {
    ...state,
    podSamples,
    samples: Math.min(state.samples + 1, config.warmupSamples),
    ownUseMillis,
    rises:
      before === undefined
        ? state.rises
        : withValue(state.rises, ownUseMillis - before, sample.atMs, config.halfLifeMs),
    lastUsableMs: sample.monotonicMs,
  };
}

/** Returns the headroom that owners keep above their usage until the next sample. */
function roomFor(
  { rises, ownUseMillis = 0 }: EstimatorState,
  pods: readonly PodUsage[],
  capacityMillis: number,
  config: EstimatorConfig,
): number {
  const learned = Math.max(
    quantileOf(rises, config.risePermille),
    config.sigmas * deviationOf(rises),
  );
  const least = leastHeadroom({ capacityMillis, ownUseMillis, pods }, config.roomPercent);
  return Math.ceil(Math.max(percentUp(learned, 100 + config.marginPercent), least));
}

/** The estimate before growth is limited. */
function decideTarget(
  state: EstimatorState,
  sample: UsageSample,
  pods: readonly PodUsage[],
  config: EstimatorConfig,
): Target {
  const { capacityMillis } = sample.node;
  const roomMillis = roomFor(state, pods, capacityMillis, config);
  let requestedMillis = 0;
  let usedMillis = 0;
  // Requested CPU that is idle and yet not lent: that of new Pods, and of Pods that do not lend.
  let keptMillis = 0;
  let newMillis = 0;
  for (const pod of pods) {
    if (pod.borrowedMillis !== undefined) continue;
    const { requestMillis: request = 0, cpuMillis: used = 0 } = pod;
    const isKnown =
      pod.cpuMillis !== undefined && (state.podSamples.get(pod.uid) ?? 0) >= config.warmupSamples;
    const kept = isKnown ? 0 : Math.max(0, (pod.pinnedMillis ?? request) - used);
    keptMillis += kept;
    if (!lends(pod, config)) continue;
    newMillis += kept;
    requestedMillis += request;
    usedMillis += used + kept;
  }
  const peakMillis = usedMillis + roomMillis;
  const pressure = pods.some(
    (pod) =>
      pod.borrowedMillis === undefined &&
      pod.requestMillis !== 0 &&
      pod.pinnedMillis === undefined &&
      (pod.cpuPressurePermille ?? 0) > config.pressureHoldPermille,
  );
  const common = { requestedMillis, peakMillis, pressure };
  if (state.samples < config.warmupSamples) {
    return { millis: 0, limitedBy: 'warmingUp', ...common };
  }
  const idleMillis = idleOf(state, keptMillis, capacityMillis, config) - roomMillis;
  const ceilingMillis = percentDown(capacityMillis, config.maxPercent);
  if (ceilingMillis < idleMillis) return { millis: ceilingMillis, limitedBy: 'ceiling', ...common };
  const millis = Math.max(0, idleMillis);
  return { millis, limitedBy: idleMillis + newMillis > millis ? 'newPods' : 'machine', ...common };
}

/**
 * Returns how much of the machine's CPU is available to borrowers. This includes both idle CPU and
 * CPU that is already borrowed.
 */
function idleOf(
  { ownUseMillis = 0 }: EstimatorState,
  keptMillis: number,
  capacityMillis: number,
  { reservePercent, threadsPerCore }: EstimatorConfig,
): number {
  const idle = percentDown(capacityMillis, 100 - reservePercent) - keptMillis - ownUseMillis;
  // A borrower on the sibling hyperthread slows an owner down, even if the owner loses no CPU time.
  const besideOwners = Math.min(Math.max(0, idle), ownUseMillis * (threadsPerCore - 1));
  return Math.floor(idle - besideOwners / 2);
}

/** Moves the loan towards the target. */
function follow(
  state: EstimatorState,
  target: Target,
  capacityMillis: number,
  config: EstimatorConfig,
): EstimateStep {
  const { requestedMillis, peakMillis } = target;
  const { amount, calmSamples, heldBy } = followTarget(
    { amount: state.revocableMillis, calmSamples: state.calmSamples },
    { amount: target.millis, isPressed: target.pressure },
    {
      step: percentDown(capacityMillis, config.growPercent),
      calmSamples: config.calmSamples,
    },
  );
  return {
    state: { ...state, revocableMillis: amount, calmSamples },
    estimate: {
      revocableMillis: amount,
      limitedBy: heldBy ?? target.limitedBy,
      requestedMillis,
      peakMillis,
    },
  };
}

const percentUp = (value: number, percent: number): number => Math.ceil((value * percent) / 100);
const percentDown = (value: number, percent: number): number => Math.floor((value * percent) / 100);
