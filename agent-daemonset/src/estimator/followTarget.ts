/** The current loan, and the number of consecutive samples that allowed a larger loan. */
export interface Loan {
  readonly amount: number;
  readonly calmSamples: number;
}

export interface LoanTarget {
  readonly amount: number;
  /** Whether owners are waiting for CPU or memory. If so, the loan must not grow. */
  readonly isPressed: boolean;
}

export interface GrowthRule {
  /** Maximum increase per step. */
  readonly step: number;
  /** Number of consecutive samples that must allow a larger loan before it grows by one step. */
  readonly calmSamples: number;
}

/**
 * Moves the loan towards the target. It shrinks immediately, and grows by one step after
 * `calmSamples` consecutive samples with a higher target.
 */
export function followTarget(
  { amount: now, calmSamples }: Loan,
  target: LoanTarget,
  rule: GrowthRule,
): Loan & { readonly heldBy: 'pressure' | 'growth' | undefined } {
  if (target.amount <= now) return { amount: target.amount, calmSamples: 0, heldBy: undefined };
  if (target.isPressed) return { amount: now, calmSamples: 0, heldBy: 'pressure' };
  const calm = calmSamples + 1;
  if (calm < rule.calmSamples) return { amount: now, calmSamples: calm, heldBy: 'growth' };
  const grown = now + Math.max(1, rule.step);
  return grown < target.amount
    ? { amount: grown, calmSamples: 0, heldBy: 'growth' }
    : { amount: target.amount, calmSamples: 0, heldBy: undefined };
}
