import { signal } from '@preact/signals';
import { clockText } from '../../words/times.ts';

const KEY = 'mezzo.utc';

/** Whether times are shown in UTC instead of the browser's time zone. */
export const isUtc = signal(false);

export function applyTimeZone(utc = localStorage.getItem(KEY) === 'true'): void {
  isUtc.value = utc;
  if (utc) localStorage.setItem(KEY, 'true');
  else localStorage.removeItem(KEY);
}

/** Formats a time in the zone that the user has chosen. */
export const zonedText = (ms: number, nowMs: number, withSeconds = true): string =>
  clockText(ms, nowMs, withSeconds, isUtc.value);
