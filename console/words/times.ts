const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

const UNITS = [
  [DAY, 'd'],
  [HOUR, 'h'],
  [MINUTE, 'min'],
  [SECOND, 's'],
] as const;

/** Formats a duration with at most two adjacent units: `6 min 12 s`, `3 d 4 h`, `41 s`. */
export function durationText(ms: number): string {
  const whole = Math.max(0, Math.floor(ms / SECOND) * SECOND);
  const first = UNITS.findIndex(([size]) => whole >= size);
  if (first < 0) return '0 s';
  const parts = UNITS.slice(first, first + 2).map(([size, name], index) => {
    const count = Math.floor((index === 0 ? whole : whole % (UNITS[first]?.[0] ?? DAY)) / size);
    return count === 0 ? '' : `${count} ${name}`;
  });
  return parts.filter((part) => part !== '').join(' ');
}

/** A duration in one unit, for columns: `6 min`, `3 d`. */
export function ageText(ms: number): string {
  const [size, name] = UNITS.find(([unitMs]) => ms >= unitMs) ?? [SECOND, 's'];
  return `${Math.max(0, Math.floor(ms / size))} ${name}`;
}

const two = (value: number): string => String(value).padStart(2, '0');

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Returns a date whose UTC fields are those of the local time, or of UTC. */
export const wallClock = (ms: number, isUtc: boolean): Date =>
  new Date(isUtc ? ms : ms - new Date(ms).getTimezoneOffset() * MINUTE);

const dayOf = (at: Date): number => Math.floor(at.getTime() / DAY);

/**
 * Formats a time as `03:11:02`. Adds the date if it is not today, and the year if it is not
 * the current year.
 */
export function clockText(ms: number, nowMs: number, withSeconds = true, isUtc = false): string {
  const at = wallClock(ms, isUtc);
  const now = wallClock(nowMs, isUtc);
  const clock = `${two(at.getUTCHours())}:${two(at.getUTCMinutes())}${withSeconds ? `:${two(at.getUTCSeconds())}` : ''}`;
  if (dayOf(at) === dayOf(now)) return clock;
  const day = `${at.getUTCDate()} ${MONTHS[at.getUTCMonth()]}`;
  return at.getUTCFullYear() === now.getUTCFullYear()
    ? `${day} ${clock}`
    : `${day} ${at.getUTCFullYear()} ${clock}`;
}

/** Formats a UTC time for tooltips and links: `2026-12-24 03:11:02 UTC`. */
export const utcText = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

/** Parses a Kubernetes timestamp; returns undefined if it is absent or invalid. */
export function timeOf(text: string | undefined): number | undefined {
  const ms = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(ms) ? undefined : ms;
}
