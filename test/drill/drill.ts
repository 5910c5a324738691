import { setTimeout as sleep } from 'node:timers/promises';
import { describeThrown, type ExpectedError } from '../support/failures/judgeLogEntry.ts';

/** One result of a drill. */
export interface Finding {
  readonly what: string;
  readonly seen: string;
  /** The expected value. */
  readonly right: string;
  readonly isRight: boolean;
}

/** A drill starts the components it needs, injects faults, and reports the outcome. */
export interface Drill {
  /**
   * Runs the drill and reports progress through `say`. Always stops what it started. `args` are the
   * arguments after the drill's name.
   */
  run(say: (line: string) => void, args?: readonly string[]): Promise<readonly Finding[]>;
  /** The errors that the drill makes the operator log. Any other one fails it. */
  readonly allowedErrors?: readonly ExpectedError[];
  /** Stops anything that is still running after the drill's process has exited. */
  readonly clean?: () => Promise<unknown>;
}

const JOURNAL_FAILURES = [
  'the journal cannot be read',
  'the journal cannot be written; entries are buffered',
  'the journal cannot be searched for deletions that no operator saw',
  'old entries of the journal cannot be removed',
];

/** Allows a failed call to the journal only for this cause. */
export const journalFailure =
  (cause: RegExp): ExpectedError =>
  ({ message, fields }) =>
    JOURNAL_FAILURES.includes(message) && cause.test(describeThrown(fields['error']));

/** The journal's Pod cannot be reached. An answer with an error status is not allowed. */
export const JOURNAL_AWAY = journalFailure(/ (does not answer|was interrupted): /);

/** The errors of an operator that cannot renew its lease. */
export const LEASE_LOST = ['leadership lost', 'this process must end'];

const CHECK_MS = 2_000;

/** Polls until there are no problems. Returns the problems that remain at the timeout. */
export async function wrongInTheEnd(
  withinMs: number,
  check: () => Promise<readonly string[]> | readonly string[],
): Promise<readonly string[]> {
  const untilMs = performance.now() + withinMs;
  for (;;) {
    const wrong = await check();
    if (wrong.length === 0 || performance.now() > untilMs) return wrong;
    await sleep(CHECK_MS);
  }
}

export const none = (what: string, found: readonly string[]): Finding => ({
  what,
  seen: found.length === 0 ? 'none' : `${found.length}: ${found.slice(0, 5).join(', ')}`,
  right: 'none',
  isRight: found.length === 0,
});

export const atMost = (what: string, seen: number, most: number, unit = ''): Finding => ({
  what,
  seen: `${Math.round(seen)} ${unit}`.trim(),
  right: `at most ${most} ${unit}`.trim(),
  isRight: seen <= most,
});

export const equal = <T extends string | number>(
  what: string,
  seen: T | undefined,
  right: T,
): Finding => ({
  what,
  seen: String(seen ?? 'nothing'),
  right: String(right),
  isRight: seen === right,
});

export const between = (what: string, seen: number, min: number, max: number): Finding => ({
  what,
  seen: String(Math.round(seen * 100) / 100),
  right: `${min} to ${max}`,
  isRight: seen >= min && seen <= max,
});
