import { type Resources, resources, times } from '../../../../common/model/resources.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  formatQuantity,
  formatResources,
  parseQuantity,
  parseResources,
} from '../../../../common/schema/quantity.ts';
import {
  type ConditionValue,
  type StoredCondition,
  withCondition,
} from '../../runtime/rules/conditions.ts';
import { confidenceOf } from './rules/confidence.ts';
import { decideSuggestion, type Suggestion } from './rules/rightSizing.ts';
import type { ScalingTarget } from './rules/scalingTargets.ts';
import { noteOf } from './rules/suggestionNote.ts';
import {
  asksForMore,
  EMPTY_HISTORY,
  type Highs,
  measuredMsOf,
  type UseHistory,
} from './rules/useHistory.ts';

export type SizingStatus = NonNullable<NonNullable<ServiceJobObject['status']>['sizing']>;
/**
 * The measured fields of the sizing status. The other fields are derived from these and the current
 * requests.
 */
export type StoredUsage = Omit<SizingStatus, 'suggested' | 'saves' | 'confidence' | 'note'>;

/** What a suggestion depends on besides usage and requests. */
export interface SizingContext {
  readonly periodMs: number;
  readonly targets: readonly ScalingTarget[];
}

export type MeasuredUsage = StoredUsage & SizingContext;

const OVERSIZED = 'Oversized';

export function measuredOf(
  history: UseHistory,
  usual: Resources | undefined,
  periodMs: number,
): StoredUsage {
  return {
    measuredSeconds: Math.floor(measuredMsOf(history, periodMs) / 1000),
    peaks: history.peaks.map(({ used, killedAtBytes, isSampled }) => ({
      used: formatResources(used),
      ...(killedAtBytes === 0 ? {} : { killedAt: formatQuantity('mem', killedAtBytes) }),
      ...(isSampled && { sampled: true }),
    })),
    ...(history.starts.length === 0
      ? {}
      : { starts: history.starts.map((used) => ({ used: formatResources(used) })) }),
    requested: formatResources(history.requested),
    ...(usual === undefined ? {} : { usual: formatResources(resources(usual)) }),
  };
}

/** Restores the usage history from the status, so that a new leader can continue it. */
export function historyOf(stored: StoredUsage | undefined, periodMs: number): UseHistory {
  if (stored === undefined || stored.peaks.length === 0) return EMPTY_HISTORY;
  const wholeMs = (stored.peaks.length - 1) * periodMs;
  return {
    ...EMPTY_HISTORY,
    ...highsOf(stored),
    newestMs: Math.min(Math.max(stored.measuredSeconds * 1000 - wholeMs, 0), periodMs),
    requested: parseResources(stored.requested),
  };
}

const highsOf = ({ peaks, starts = [] }: StoredUsage): Highs => ({
  peaks: peaks.map(({ used, killedAt, sampled }) => ({
    used: parseResources(used),
    killedAtBytes: parseQuantity('mem', killedAt ?? '0') ?? 0,
    ...(sampled === true && { isSampled: true }),
  })),
  starts: starts.map(({ used }) => parseResources(used)),
});

/** The fields of a job's status that concern its size. */
interface SizedStatus {
  readonly sizing?: SizingStatus | undefined;
  readonly conditions?: StoredCondition[] | undefined;
}

/** Adds the measured usage and the Oversized condition to the status. */
export function withSizing<T extends SizedStatus>(
  status: T,
  measured: MeasuredUsage | undefined,
  now: {
    /** Requests of one instance. */
    readonly requested: Resources;
    readonly instances: number;
    readonly runnerBytes?: number | undefined;
    readonly generation: number;
    readonly iso: string;
  },
): T {
  if (measured === undefined) return status;
  const { sizing, oversized } = judgeSizing(
    measured,
    now.requested,
    now.instances,
    now.runnerBytes,
  );
  const others = status.conditions?.filter(({ type }) => type !== OVERSIZED);
  const hadCondition = others?.length !== status.conditions?.length;
  // A job that was never oversized does not get the condition.
  const isReported = oversized !== undefined && (oversized.status === 'True' || hadCondition);
  return {
    ...status,
    sizing,
    conditions: isReported
      ? withCondition(status.conditions, oversized, now.generation, now.iso)
      : others,
  };
}

/** Adds the suggestion to the measured usage, and decides the Oversized condition. */
export function judgeSizing(
  measured: MeasuredUsage,
  requested: Resources,
  instances: number,
  runnerBytes = 0,
): { readonly sizing: SizingStatus; readonly oversized: ConditionValue | undefined } {
  const { measuredSeconds, peaks, starts, usual, periodMs, targets } = measured;
  const stored = {
    measuredSeconds,
    peaks,
    ...(starts && { starts }),
    requested: measured.requested,
    ...(usual && { usual }),
  };
  const history = historyOf(stored, periodMs);
  const terms = { confidence: confidenceOf(history, periodMs), targets, runnerBytes };
  // After the requests were raised, past usage does not show whether the higher requests are
  // needed.
  const suggestion = asksForMore(requested, parseResources(measured.requested))
    ? undefined
    : decideSuggestion(requested, history, terms);
  if (suggestion === undefined) return { sizing: stored, oversized: undefined };
  const isSure = suggestion.confidence === 'High';
  return {
    sizing: { ...stored, ...suggestionFields(suggestion, instances) },
    oversized: isSure ? conditionOf(measured, requested, suggestion, runnerBytes) : undefined,
  };
}

/** Formats a suggestion for a status or the API. */
export function suggestionFields(
  suggestion: Suggestion,
  instances: number,
): Omit<SizingStatus, keyof StoredUsage> {
  const note = noteOf(suggestion);
  return {
    suggested: formatResources(suggestion.suggested),
    saves: formatResources(times(suggestion.saves, instances)),
    confidence: suggestion.confidence,
    ...(note !== undefined && { note }),
  };
}

function conditionOf(
  { measuredSeconds }: MeasuredUsage,
  requested: Resources,
  { peak, suggested, oversized: name, limitedBy }: Suggestion,
  runnerBytes: number,
): ConditionValue {
  const span = spanOf(measuredSeconds);
  if (name === undefined)
    return {
      type: OVERSIZED,
      status: 'False',
      reason: 'Fits',
      message: `the requests of an instance are not much higher than its usage in ${span}${limitedBy.length === 0 ? '' : ' and the target of its autoscaler require'}`,
    };
  const text = (amounts: Resources): string => formatQuantity(name, amounts[name] ?? 0);
  const isCpu = name === 'cpus';
  const killed =
    !isCpu && peak.killedAtBytes > 0
      ? ` and was killed at a limit of ${formatQuantity('mem', peak.killedAtBytes)}`
      : '';
  const written = text({ mem: (suggested['mem'] ?? 0) - runnerBytes });
  const runner =
    isCpu || runnerBytes === 0 ? '' : ` (${written} in the template, since the runner is added)`;
  const next = isCpu
    ? 'memory is checked once the CPU request fits'
    : 'lower the request in steps, because a heap or cache whose size depends on the memory limit will shrink too';
  return {
    type: OVERSIZED,
    status: 'True',
    reason: isCpu ? 'CpuUnused' : 'MemoryUnused',
    message:
      `an instance asks for ${name} ${text(requested)} and used ${text(peak.used)} at most in ${span}` +
      `${killed}; ${text(suggested)} is enough${runner}; ${next}`,
  };
}

function spanOf(seconds: number): string {
  const [size, unit] = [
    [86_400, 'days'] as const,
    [3_600, 'hours'] as const,
    [60, 'minutes'] as const,
  ].find(([least]) => seconds >= 2 * least) ?? [1, 'seconds'];
  return `${Math.floor(seconds / size)} ${unit}`;
}
