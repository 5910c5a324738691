import type { Flags } from './flags.ts';
import { shownPlace } from './journal/store/journalPlace.ts';

/** The flags as Mesos reports them: text by name. Those that name secrets are paths; the journal's password is left out. */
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
              name.replaceAll(/[A-Z]/g, (one) => `_${one.toLowerCase()}`),
              typeof value === 'object' ? JSON.stringify(value) : String(value),
            ],
          ],
    ),
  );
}
