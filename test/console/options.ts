import type { Size } from './world/types.ts';

/**
 * Scenarios that the server can simulate: `broken` answers only the login; `forbidden` shows one
 * namespace and allows no changes.
 */
export const MOODS = ['well', 'broken', 'forbidden', 'away', 'nobody'] as const;
export type Mood = (typeof MOODS)[number];

export interface DevOptions {
  readonly size?: Size;
  readonly mood?: Mood;
  /** Rows that change each second. */
  readonly changes?: number;
  /** Log lines per second, over all logs of a page. */
  readonly logLines?: number;
  readonly port?: number;
}
