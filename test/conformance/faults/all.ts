import { ANSWER_PROOFS } from './answers.ts';
import { EXECUTOR_PROOFS } from './executors.ts';
import type { Proof } from './fault.ts';
import { OFFER_PROOFS } from './offers.ts';
import { OPERATOR_PROOFS } from './operator.ts';
import { TASK_PROOFS } from './tasks.ts';

/** All injected faults. Together they prove that each rule can fail. */
export const ALL_PROOFS: readonly Proof[] = [
  ...ANSWER_PROOFS,
  ...TASK_PROOFS,
  ...OFFER_PROOFS,
  ...OPERATOR_PROOFS,
  ...EXECUTOR_PROOFS,
];
