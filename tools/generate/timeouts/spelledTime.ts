export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;

const UNITS = [
  ['day', 24 * 60 * MINUTE_MS],
  ['hour', 60 * MINUTE_MS],
  ['minute', MINUTE_MS],
] as const;

/** Spells a time in the largest unit that divides it: 660,000 is "11 minutes". */
export function spelledTime(timeMs: number): string {
  const [unit, unitMs] = UNITS.find(([, ms]) => timeMs >= ms && timeMs % ms === 0) ?? [
    'second',
    SECOND_MS,
  ];
  return `${timeMs / unitMs} ${unit}${timeMs === unitMs ? '' : 's'}`;
}
