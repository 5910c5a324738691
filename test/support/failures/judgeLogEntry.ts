import type { LogFields } from '../../../common/ports/logger.ts';

export interface LogEntry {
  readonly level: string;
  readonly message: string;
  readonly fields: LogFields;
}

/** The exact message of an error that may be logged, or a test for such an entry. */
export type ExpectedError = string | ((entry: LogEntry) => boolean);

/** An Error of any realm, or its JSON form in a log file. */
interface Thrown {
  readonly name?: unknown;
  readonly code?: unknown;
  readonly stack?: unknown;
  readonly cause?: unknown;
}

const PROGRAMMING_ERROR =
  /^(caused by: )?(Type|Range|Reference|Syntax|Assertion)Error\b|invariant broken: /m;

const isObject = (value: unknown): value is Thrown => typeof value === 'object' && value !== null;

/** Whether the error is a failed call to the API server, or has another code that the operator knows. */
export const isForeseen = (error: unknown): boolean =>
  isObject(error) &&
  (error.name === 'KubeApiError' || (error.name === 'OperatorError' && error.code !== 'bug'));

/** Returns the stack of a thrown value, followed by the stacks of its causes. */
export function describeThrown(error: unknown): string {
  if (!isObject(error)) return String(error);
  const own = typeof error.stack === 'string' ? error.stack : JSON.stringify(error);
  return error.cause === undefined ? own : `${own}\ncaused by: ${describeThrown(error.cause)}`;
}

export const isProgrammingError = (error: unknown): boolean =>
  !isForeseen(error) && PROGRAMMING_ERROR.test(describeThrown(error));

/**
 * Describes an entry of the operator's log if it must fail the test:
 * - a programming error, at any level, even if its message is expected;
 * - an entry at the level `error`, or with an unforeseen exception, unless its message is expected.
 */
export function judgeLogEntry(
  { level, message, fields }: LogEntry,
  expected: readonly ExpectedError[],
): string | undefined {
  const { error, stack, ...others } = fields;
  const thrown = stack ?? error;
  const isBug = fields['code'] === 'bug' || isProgrammingError(thrown);
  const hasException = stack !== undefined || (isObject(error) && !isForeseen(error));
  const matches = (each: ExpectedError): boolean =>
    typeof each === 'string' ? each === message : each({ level, message, fields });
  const isUnexpected = (level === 'error' || hasException) && !expected.some(matches);
  if (!isBug && !isUnexpected) return undefined;
  const detail = thrown === undefined ? '' : ` ${describeThrown(thrown)}`;
  return `${level} "${message}" ${JSON.stringify(others)}${detail}`;
}
