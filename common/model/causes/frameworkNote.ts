import type { Resources } from '../resources.ts';
import type { WaitCause } from './waitCause.ts';

/** What one task of a framework needs. */
export interface TaskNeeds {
  readonly resources: Resources;
  readonly revocable: Resources;
  readonly template: string | undefined;
  readonly agent: string | undefined;
}

/** What `mezzo framework why` says about one role of a framework, beside its waiting tasks. */
export type FrameworkNote = Readonly<
  | { code: 'TasksLeftOut'; count: number }
  | { code: 'NothingRequested' }
  | { code: 'AssumedTaskWaits'; causes: readonly WaitCause[] }
  | { code: 'BackingOff'; untilMs: number; isShortened: boolean }
  | { code: 'OffersUnanswered'; count: number; answerMs: number }
  | { code: 'OffersLeftUnused'; answerMs: number }
  // The others say what Mezzo assumes about a framework without a REQUEST.
  | { code: 'TaskSizeUnset'; advice: string }
  | { code: 'GuessLeftUnusedTwice' }
  | { code: 'TaskSizeAssumed'; needs: TaskNeeds }
  | { code: 'TaskSizeLeftUnusedTwice' }
  | { code: 'TaskSizeLeftUnused' }
  | { code: 'TaskSizeAssumedSoon' }
  | { code: 'TaskSizeMayBeTooSmall' }
  | { code: 'TaskSizeTooSmall'; lastTask: Resources }
  | { code: 'NoGpuCapability' }
>;
