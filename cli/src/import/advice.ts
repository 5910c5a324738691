import { isDeepStrictEqual } from 'node:util';
import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';

/**
 * Describes fields of the source system that have no equivalent in Mezzo. A field is identified by
 * its full path, or by the end of its path.
 */
export interface UnsupportedFields {
  /** Advice to print for each unsupported field. */
  readonly advice: { readonly [path: string]: string };
  /**
   * Whitespace-separated names of fields to ignore silently, because they do not affect how a job
   * runs or duplicate other fields.
   */
  readonly quiet: string;
  /** Default values that the source system writes into every file. They are ignored. */
  readonly defaults?: { readonly [path: string]: readonly unknown[] };
}

/** The same advice for several fields. */
export const forAll = (paths: string, text: string): UnsupportedFields['advice'] =>
  Object.fromEntries(paths.split(' ').map((path) => [path, text]));

export const ALERTS = 'Mezzo sends no email: name a webhook in spec.notify';
export const LOST_AGENT =
  'ignored: tasks on a lost node are replaced after five minutes, which is an operator setting';
export const RESTART_BACKOFF = 'ignored: Mezzo uses its own restart back-off';

const UNKNOWN = 'unknown, so without effect';

/**
 * Adds a note for every field that has a value but was never read. Fields with the same advice
 * share a note. Also reports a problem for every invalid number. Call this after all code that
 * reads `objects`.
 */
export function noteRest(
  objects: readonly Fields[],
  { advice, quiet, defaults = {} }: UnsupportedFields,
  findings: Findings,
): void {
  for (const { path, value, write } of objects.flatMap((object) => object.faults()))
    findings.problem(`${path}: ${JSON.stringify(value)} cannot be read; write ${write}`);
  const advisedPaths = Object.keys(advice);
  const silent = quiet.trim().split(/\s+/);
  const pathsByAdvice = new Map<string, Set<string>>();
  for (const { path, value } of objects.flatMap((object) => object.unread())) {
    const isAt = (end: string): boolean => path === end || path.endsWith(`.${end}`);
    const usual = Object.entries(defaults).flatMap(([end, values]) => (isAt(end) ? values : []));
    if (silent.some(isAt) || usual.some((fallback) => isDeepStrictEqual(fallback, value))) continue;
    const text = advice[advisedPaths.find(isAt) ?? ''] ?? UNKNOWN;
    pathsByAdvice.set(text, (pathsByAdvice.get(text) ?? new Set<string>()).add(path));
  }
  for (const [text, paths] of pathsByAdvice) findings.note(`${[...paths].join(', ')}: ${text}`);
}
