import { hasCode, type StoredWaitCause, type StoredWaitCauses } from '../causes/storedWaitCause.ts';
import type { EvictionBlocker } from '../causes/waitCause.ts';
import { groupBy } from '../groupBy.ts';
import { jobWarnings } from '../jobWarnings.ts';
import { isProgressCondition } from '../progress.ts';
import { parseTime } from '../timestamps.ts';
import { ORDINARY_REASONS } from './ordinaryReasons.ts';
import { PROBLEM_RULES, type ProblemName } from './problemTable.ts';

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime?: string | undefined;
}

/** A problem that the status of an object reports. Times are milliseconds since 1970. */
export interface StatusProblem {
  readonly name: ProblemName;
  readonly message: string;
  readonly since?: number | undefined;
  /** If set, the state is ordinary until this time. */
  readonly dueAt?: number | undefined;
}

const ORDINARY: ReadonlySet<string> = new Set(Object.values(ORDINARY_REASONS).flat());
const JOB_KINDS: readonly string[] = ['ServiceJob', 'AdhocJob', 'CronJob'];
const RULES_BY_REASON = groupBy(
  PROBLEM_RULES.flatMap(([name, { kinds, reasons }]) =>
    reasons.map((reason) => ({ name, kinds, reason })),
  ),
  ({ reason }): string => reason,
);

/** The problem for a reason that the tables lack: one of the kubelet, or of a later release. */
const OTHER_REASON: { readonly [kind: string]: ProblemName } = {
  ServiceJob: 'InstancesFailing',
  AdhocJob: 'InstancesFailing',
  Role: 'NotInEffect',
  Quota: 'NotInEffect',
  Pool: 'PoolWithoutNodes',
};

/** These conditions report the problem of their name when they are True, also with such a reason. */
const NEGATIVE_TYPES = ['OverCommitted', 'GuaranteeOccupied', 'UnlimitedProduction'] as const;

/** Returns the problem that a condition of an object of this kind reports, if any. */
export function problemOf(kind: string, condition: Condition): ProblemName | undefined {
  const { type, status, reason } = condition;
  if (isProgressCondition(condition)) return undefined;
  const listed = RULES_BY_REASON.get(reason)?.find(({ kinds }) => kinds?.includes(kind) ?? true);
  const isMain = type === 'Ready' || type === 'Succeeded';
  if (!isMain && JOB_KINDS.includes(kind)) {
    if (jobWarnings([condition]).length === 0) return undefined;
    // `Forbidden` keeps a job from starting only if it is in the main condition.
    return listed === undefined || listed.name === 'CannotStart' ? 'Warning' : listed.name;
  }
  if (listed !== undefined) return listed.name;
  if (ORDINARY.has(reason)) return undefined;
  if (status === 'True') return NEGATIVE_TYPES.find((name) => name === type);
  return isMain ? (OTHER_REASON[kind] ?? 'Warning') : undefined;
}

/** Returns the problems that the conditions of an object report. */
export const problemsIn = (
  kind: string,
  conditions: readonly Condition[] = [],
): readonly StatusProblem[] =>
  conditions.flatMap((condition) => {
    const name = problemOf(kind, condition);
    const since = parseTime(condition.lastTransitionTime ?? '') || undefined;
    return name === undefined ? [] : { name, message: condition.message, since };
  });

/** The causes of a wait that need a person. A check of doctor has the name of its row. */
export const WAITING_PROBLEMS = {
  ReclaimOff: (cause) => hasCode(cause, 'ReclaimOff'),
  EssentialPodsKeepRoom: (cause) =>
    hasCode(cause, 'EssentialPodsBorrow') ||
    (hasCode(cause, 'PreemptionBlocked') && cause.detail === ESSENTIAL_PODS),
  PoolWouldHelp: (cause) => hasCode(cause, 'PoolWouldHelp'),
  PoolWithoutNodes: (cause) => hasCode(cause, 'UnknownPool', 'PoolWithoutNodes'),
  NeverFits: (cause) =>
    hasCode(cause, 'LargerThanTierLimit', 'OversubscriptionOff', 'MoreThanEverLent'),
} as const satisfies Record<string, (cause: StoredWaitCause) => boolean>;

const ESSENTIAL_PODS: EvictionBlocker['kind'] = 'EssentialPods';

/** True if a cause of the wait is a problem, however short the wait has been. */
export const isWaitingProblem = (causes: StoredWaitCauses = []): boolean =>
  Object.values(WAITING_PROBLEMS).some((isProblem) => causes.some(isProblem));
