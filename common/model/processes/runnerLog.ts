import { isoTime, parseTime } from '../timestamps.ts';
import { PROCESS_NAME } from './plan.ts';
import { KEPT_RUNS } from './planner.ts';
import type { Run } from './progress.ts';

/**
 * The lines that the runner writes to its container's log and termination message. Tasks outlive
 * upgrades, so later releases must read this format.
 *
 *     [mezzo] fetch/0 Running started=2026-01-05T10:00:00Z
 *     [mezzo] start Waiting (follows fetch)
 *     [fetch/0] a line of output
 *     [mezzo] Failed: process fetch failed (exit code 3); start did not start
 *
 * A line may hold several rows, separated by ` | `. A row replaces earlier rows of the same run.
 */
export interface Row extends Partial<Omit<Run, 'state'>> {
  readonly name: string;
  readonly state: Run['state'] | 'Waiting' | 'Skipped' | 'Lost';
}

export interface Outcome {
  readonly result: 'Succeeded' | 'Failed' | 'Killed' | 'Lost';
  /** Names the processes that failed or were cut short. Empty if there are none. */
  readonly problems: string;
}

/** The runner repeats its table, so that this many lines at the end of a log always contain it. */
export const TABLE_WITHIN_LINES = 1_000;

const OWN = '[mezzo] ';
const SEPARATOR = ' | ';

const oneLine = (text: string): string => text.replaceAll(/[\p{Cc}|]/gu, '?');

export const outputPrefix = (name: string, run: number): string => `[${name}/${run}] `;

/** Two notes are part of the format, because they name the process that keeps another from starting. */
export const skippedNote = (failed: string): string => `not started: ${failed} failed`;
export const waitingNote = (awaited: string): string => `follows ${awaited}`;

export const isSkippedFor = ({ run, note }: Row, failed: string): boolean =>
  run === undefined && note === skippedNote(failed);

export const isWaitingFor = ({ run, note = '' }: Row, awaited: string): boolean =>
  run === undefined && note.startsWith(waitingNote('')) && note.split(/,? /).includes(awaited);

function formatRow({ name, run, state, startedMs, endedMs, exitCode, note }: Row): string {
  return [
    run === undefined ? name : `${name}/${run}`,
    state,
    ...(startedMs === undefined ? [] : [`started=${isoTime(startedMs)}`]),
    ...(endedMs === undefined ? [] : [`ended=${isoTime(endedMs)} exit=${exitCode}`]),
    ...(note === undefined ? [] : [`(${oneLine(note)})`]),
  ].join(' ');
}

export const formatRows = (rows: readonly Row[]): string =>
  OWN + rows.map(formatRow).join(SEPARATOR);

export const formatOutcome = ({ result, problems }: Outcome): string =>
  OWN + result + (problems && `: ${oneLine(problems)}`);

const ROW = new RegExp(
  `^(${PROCESS_NAME})(?:/(\\d+))? (Waiting|Skipped|Running|Succeeded|Failed|Killed)` +
    '(?: started=(\\S+))?(?: ended=(\\S+) exit=(\\d+))?(?: \\((\\P{Cc}*)\\))?$',
  'u',
);
const OUTCOME = /^\[mezzo\] (Succeeded|Failed|Killed|Lost)(?:: (.*))?$/;
const OUTPUT = new RegExp(`^\\[(${PROCESS_NAME})/(\\d+)\\] `);

function parseRow(text: string): readonly Row[] {
  const [, name, run, state, started, ended, exitCode, note] = ROW.exec(text) ?? [];
  if (name === undefined) return [];
  const [startedMs, endedMs] = [started, ended].map((time = '') => parseTime(time) || undefined);
  return [
    {
      name,
      ...(run === undefined ? {} : { run: Number(run) }),
      state: state as Row['state'],
      ...(startedMs === undefined ? {} : { startedMs }),
      ...(endedMs === undefined ? {} : { endedMs, exitCode: Number(exitCode) }),
      ...(note === undefined ? {} : { note }),
    },
  ];
}

/** Returns the table with the rows of these lines applied. Other lines are ignored. */
export function withLines(table: readonly Row[], lines: readonly string[]): readonly Row[] {
  const rows = lines
    .filter((line) => line.startsWith(OWN))
    .flatMap((line) => line.slice(OWN.length).split(SEPARATOR).flatMap(parseRow));
  if (rows.length === 0) return table;
  const processes = new Map<string, readonly Row[]>();
  for (const row of [...table, ...rows]) {
    const others = processes
      .get(row.name)
      ?.filter(({ run }) => run !== undefined && run !== row.run);
    const runs = [...(others ?? []), row].toSorted(
      (left, right) => (left.run ?? 0) - (right.run ?? 0),
    );
    processes.set(row.name, runs.slice(-KEPT_RUNS));
  }
  return [...processes.values()].flat();
}

/** Returns the table of a container that has ended, in which nothing can run or wait any more. */
export const finalTable = (table: readonly Row[], terminationMessage = ''): readonly Row[] =>
  withLines(table, terminationMessage.split('\n')).map((row) => {
    if (row.state === 'Running')
      return { ...row, state: 'Lost', note: 'killed with its container' };
    return row.state === 'Waiting'
      ? { ...row, state: 'Skipped', note: 'not started: the container was killed' }
      : row;
  });

/** Reads the outcome from a termination message; undefined if no runner wrote the message. */
export function outcomeIn(terminationMessage = ''): Outcome | undefined {
  const lastLine = terminationMessage.trimEnd().split('\n').at(-1) ?? '';
  const [, result, problems = ''] = OUTCOME.exec(lastLine) ?? [];
  return result === undefined ? undefined : { result: result as Outcome['result'], problems };
}

/** Returns the text of a line if `source` wrote it: a process (`fetch`) or one run (`fetch/0`). */
export function outputOf(line: string, source: string): string | undefined {
  const [prefix = '', name, run] = OUTPUT.exec(line) ?? [];
  return name !== undefined && [name, `${name}/${run}`].includes(source)
    ? line.slice(prefix.length)
    : undefined;
}
