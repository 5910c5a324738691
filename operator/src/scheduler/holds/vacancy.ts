import { CAUSES, type Replacement } from './replacement.ts';
import type { Entry, Instance } from './replacementTable.ts';

/** The room that a guest has left to its successor. */
export interface Vacancy extends Instance, Pick<Replacement, 'old' | 'heir' | 'isForRollout'> {
  readonly isRoomless?: boolean;
  readonly isUnusable?: boolean;
  readonly isDrained?: boolean;
}

export function vacancyOf({ jobKey, instance, replacement }: Entry): Vacancy {
  const { old, heir, cause, state, lastCheck, isForRollout = false } = replacement;
  const isRoomless = lastCheck?.isRoomless ?? false;
  const [isUnusable, { isDrained }] = [state.kind === 'unusable', CAUSES[cause]];
  return { jobKey, instance, old, heir, isForRollout, isRoomless, isUnusable, isDrained };
}
