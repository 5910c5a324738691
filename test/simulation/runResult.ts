import type { CaseCounts } from './model/cases.ts';
import type { Violation } from './oracles.ts';

export interface RunResult {
  readonly seed: string;
  readonly violations: readonly Violation[];
  readonly hash: string;
  readonly history: readonly string[];
  readonly events: number;
  readonly simulatedMs: number;
  /** The features that have shown in the run. */
  readonly features?: readonly string[];
  readonly cases?: CaseCounts;
}

/** Names the kind of a violation. Failures are grouped by it, and a shrunk story keeps it. */
export const kindOf = ({ oracle, kind }: Violation): string => `${oracle}: ${kind}`;
