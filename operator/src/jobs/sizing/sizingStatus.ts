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
import { decideSuggestion, type Suggestion } from './rules/rightSizing.ts';
import { asksForMore, EMPTY_HISTORY, type Highs, type UseHistory } from './rules/useHistory.ts';

export type SizingStatus = NonNullable<NonNullable<ServiceJobObject['status']>['sizing']>;
/**
 * The measured fields of the sizing status. The other fields are derived from these and the current
 * requests.
 */
export type MeasuredUsage = Omit<SizingStatus, 'suggested' | 'saves'>;

const OVERSIZED = 'Oversized';

export function measuredOf(
  history: UseHistory,
  usual: Resources | undefined,
  periodMs: number,
): MeasuredUsage {
  return {
    measuredSeconds: Math.floor(((history.peaks.length - 1) * periodMs + history.newestMs) / 1000),
    peaks: history.peaks.map(({ used, killedAtBytes }) => ({
      used: formatResources(used),
      ...(killedAtBytes === 0 ? {} : { killedAt: formatQuantity('mem', killedAtBytes) }),
    })),
    ...(history.starts.length === 0
      ? {}
      : { starts: history.starts.map((used) => ({ used: formatResources(used) })) }),
    requested: formatResources(history.requested),
    ...(usual === undefined ? {} : { usual: formatResources(resources(usual)) }),
  };
}

/** Restores the usage history from the status, so that a new leader can continue it. */
export function historyOf(stored: MeasuredUsage | undefined, periodMs: number): UseHistory {
  if (stored === undefined || stored.peaks.length === 0) return EMPTY_HISTORY;
  const wholeMs = (stored.peaks.length - 1) * periodMs;
  return {
    ...EMPTY_HISTORY,
    ...highsOf(stored),
    newestMs: Math.min(Math.max(stored.measuredSeconds * 1000 - wholeMs, 0), periodMs),
    requested: parseResources(stored.requested),
  };
}

const highsOf = ({ peaks, starts = [] }: MeasuredUsage): Highs => ({
  peaks: peaks.map(({ used, killedAt }) => ({
    used: parseResources(used),
    killedAtBytes: parseQuantity('mem', killedAt ?? '0') ?? 0,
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
  const { suggested: _suggested, saves: _saves, ...rest } = measured as SizingStatus;
  // After the requests were raised, past usage does not show whether the higher requests are
  // needed.
  const suggestion = asksForMore(requested, parseResources(measured.requested))
    ? undefined
    : decideSuggestion(requested, highsOf(measured), runnerBytes);
  if (suggestion === undefined) return { sizing: rest, oversized: undefined };
  return {
    sizing: {
      ...rest,
      suggested: formatResources(suggestion.suggested),
      saves: formatResources(times(suggestion.saves, instances)),
    },
    oversized: conditionOf(measured, requested, suggestion, runnerBytes),
  };
}

function conditionOf(
  { measuredSeconds }: MeasuredUsage,
  requested: Resources,
  { peak, suggested, oversized: name }: Suggestion,
  runnerBytes: number,
): ConditionValue {
  const span = spanOf(measuredSeconds);
  if (name === undefined)
    return {
      type: OVERSIZED,
      status: 'False',
      reason: 'Fits',
      message: `the requests of an instance are not much higher than its usage in ${span}`,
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
