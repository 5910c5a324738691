import type { Flags } from './flags.ts';
import { shownPlace } from './journal/store/journalPlace.ts';

/**
 * Returns the flags as Mesos reports them, as strings keyed by name. Flags for secrets hold only
 * file paths, and the journal's password is removed.
 */
export function shownFlags({ limits, journal, ...flags }: Flags): {
  readonly [name: string]: string;
} {
  const shown = { ...flags, ...(journal && { journal: shownPlace(journal) }), ...limits };
  return Object.fromEntries(
    Object.entries(shown).flatMap(([name, value]) =>
      value === undefined
        ? []
        : [
            [
              name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
              typeof value === 'object' ? JSON.stringify(value) : String(value),
            ],
          ],
    ),
  );
}
