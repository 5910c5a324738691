import { parseArgs } from 'node:util';
import type { Finding } from './drill.ts';

/** Exit code of the drill's task. */
export const EXIT_CODE = 3;
export const LAST_LINES = ['reading the orders of today', 'no such table: orders'];

/** Parses `--minutes N`: how long to wait after the task ends before querying its history. */
export function minutesIn(args: readonly string[]): number {
  const { values } = parseArgs({ args: [...args], options: { minutes: { type: 'string' } } });
  const minutes = Number(values.minutes ?? '1');
  if (values.minutes !== '' && minutes >= 0) return minutes;
  throw new Error(`--minutes is "${values.minutes}"; write a number, such as --minutes 60`);
}

/** Checks the output of `mezzo task history` for a task that ended between two given times. */
export function judgeHistory(
  place: string,
  text: string,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): readonly Finding[] {
  const [, row = '', ...lines] = text.trimEnd().split('\n');
  const [ended = '', , state = '', reason = '', , message = ''] = row.split(/ {2,}/);
  const last = lines.map((line) => line.trim());
  // The end time is truncated to whole seconds.
  const isThen = Date.parse(ended) > fromMs - 1_000 && Date.parse(ended) <= toMs;
  const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString());
  const code = `exited with ${EXIT_CODE}`;
  const findings: readonly Finding[] = [
    { what: 'when', seen: ended, right: `from ${from} to ${to}`, isRight: isThen },
    is('why', `${state} ${reason}`, 'FAILED Error'),
    { what: 'exit code', seen: message, right: code, isRight: message.startsWith(code) },
    is('last lines', last.join(' | '), LAST_LINES.join(' | ')),
  ];
  return findings.map((finding) => ({ ...finding, what: `${place}: ${finding.what}` }));
}

export const is = (what: string, seen: string, right: string): Finding => ({
  what,
  seen,
  right,
  isRight: seen === right,
});
