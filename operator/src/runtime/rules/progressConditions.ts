import {
  isProgressCondition,
  OVERDUE,
  RECONCILING,
  STALLED,
} from '../../../../common/model/progress.ts';
import { outlookOf, type ReportingKind } from '../../../../common/model/progressReasons.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { type ConditionValue, type StoredCondition, withCondition } from './conditions.ts';

interface Observation {
  readonly kind: ReportingKind;
  readonly generation: number;
  readonly nowIso: string;
  /**
   * True if the object has made no progress for so long that it is stalled, whatever the reason.
   */
  readonly isOverdue?: boolean;
}

/**
 * Returns the conditions with the main condition (Ready or Succeeded) set, and with Reconciling or
 * Stalled as its reason implies. Helm and Flux read these two.
 * Guarantees: at most one of the two is present, and it is True.
 * Source: Kubernetes SIG CLI, cli-utils `pkg/kstatus/README.md`, "Conditions".
 */
export function withMainCondition(
  conditions: readonly StoredCondition[] | undefined,
  main: ConditionValue,
  { kind, generation, nowIso, isOverdue = false }: Observation,
): StoredCondition[] {
  const all = withCondition(conditions, main, generation, nowIso);
  const others = all.filter((condition) => !isProgressCondition(condition));
  const outlook = outlookOf(kind, main.reason);
  if (main.status === 'True' || outlook === 'rests') return others;
  const previous = all.find(isProgressCondition);
  const set = (
    type: string,
    before: StoredCondition | undefined,
    reason = main.reason,
  ): StoredCondition[] =>
    withCondition(
      before?.type === type ? [...others, before] : others,
      { ...main, type, reason, status: 'True' },
      generation,
      nowIso,
    );
  if (outlook === 'continues')
    return isOverdue ? set(STALLED, previous, OVERDUE) : set(RECONCILING, previous);
  // Reconciling's lastTransitionTime is the start of the grace period. A new fault or a new spec
  // starts it again, because the missing object may be part of the same release.
  const isSame = previous?.reason === main.reason && previous.observedGeneration === generation;
  const sinceIso = isSame ? previous.lastTransitionTime : nowIso;
  const isStalled =
    (isSame && previous.type === STALLED) ||
    parseTime(nowIso) >= parseTime(sinceIso) + outlook.stallsAfterMs;
  return isStalled ? set(STALLED, previous) : set(RECONCILING, isSame ? previous : undefined);
}

/** Returns when the object becomes Stalled if nothing changes; undefined if it does not. */
export function stallsAtMs(
  kind: ReportingKind,
  conditions: readonly StoredCondition[] | undefined,
): number | undefined {
  const reconciling = conditions?.find(({ type }) => type === RECONCILING);
  if (reconciling === undefined) return undefined;
  const outlook = outlookOf(kind, reconciling.reason);
  return typeof outlook === 'string'
    ? undefined
    : parseTime(reconciling.lastTransitionTime) + outlook.stallsAfterMs;
}
