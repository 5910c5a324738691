// oxlint-disable no-restricted-globals -- these functions convert given times and read no clock

/** RFC 3339 with whole seconds, the form of `metav1.Time`. */
export const isoTime = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, -'.000Z'.length)}Z`;

/** RFC 3339 with microseconds, the form of `metav1.MicroTime` in Lease and Event. */
export const microTime = (ms: number): string => new Date(ms).toISOString().replace('Z', '000Z');

/** Milliseconds since the epoch, or NaN if the text is no timestamp. */
export const parseTime = (iso: string): number => Date.parse(iso);
