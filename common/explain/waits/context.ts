import type { Subject } from '../phrases.ts';

/** What a sentence may depend on, apart from its own cause. */
export interface Context {
  readonly subject: Subject;
  /** The subject's entry in `TASK_WORD`. */
  readonly task: string;
  /** True while Mezzo stops or moves tasks for this work, which then needs no advice about limits. */
  readonly isBeingServed: boolean;
}
