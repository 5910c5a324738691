import { isProgressCondition } from './progress.ts';
import { outlookOf, type ReportingKind } from './progressReasons.ts';
import { isFaultOfSpec } from './update/situation.ts';

interface Condition {
  readonly type: string;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

/**
 * Returns the operator's explanation if it cannot carry out an object's spec without a person's help.
 * Does not wait for Stalled, which some faults become only after two minutes.
 * Assumes: the conditions are those of the current generation.
 */
export function refusalOf(kind: ReportingKind, all: readonly Condition[] = []): string | undefined {
  const { reason = '', message = reason } = all.find(isProgressCondition) ?? {};
  if (typeof outlookOf(kind, reason) === 'string') return undefined;
  return isFaultOfSpec(reason) || reason === 'TemplateHeldBack' ? message : undefined;
}
