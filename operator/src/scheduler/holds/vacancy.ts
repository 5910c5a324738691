import type { Replacement } from './replacements.ts';

/** The room that a guest has left to its successor. */
export interface Vacancy
  extends Pick<Replacement, 'jobKey' | 'old' | 'isRoomless' | 'isUnusable' | 'heir'> {
  readonly instance: number;
}

export const vacanciesAmong = (replacements: readonly Replacement[]): readonly Vacancy[] =>
  replacements.map(({ jobKey, old, isRoomless = false, isUnusable = false, heir }) => ({
    heir,
    jobKey,
    old,
    isRoomless,
    isUnusable,
    instance: old.instance,
  }));
