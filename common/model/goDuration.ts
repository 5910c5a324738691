const UNIT_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  // The micro sign, and the Greek letter.
  '\u00b5s': 1e-3,
  '\u03bcs': 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

const PART = new RegExp(`(\\d+(?:\\.\\d*)?|\\.\\d+)(${Object.keys(UNIT_MS).join('|')})`, 'gy');
/** Go counts nanoseconds in 64 bits. */
const MAX_MS = 2 ** 63 / 1e6;

/** Returns the milliseconds of a duration such as `1h30m`; undefined if Go's `time.ParseDuration` refuses it. */
export function parseGoDuration(text: string): number | undefined {
  const unsigned = text.replace(/^[-+]/, '');
  if (unsigned === '0') return 0;
  let [ms, length] = [0, 0];
  for (const [part, amount, unit = ''] of unsigned.matchAll(PART)) {
    ms += Number(amount) * (UNIT_MS[unit] ?? 0);
    length += part.length;
  }
  if (length === 0 || length < unsigned.length || ms >= MAX_MS) return undefined;
  return text.startsWith('-') ? -ms : ms;
}
