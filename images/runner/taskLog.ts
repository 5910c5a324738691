import { writeFileSync, writeSync } from 'node:fs';
import type { RunnerState } from '../../common/model/processes/planner.ts';
import { outcomeOf, rowsOf, terminationMessage } from '../../common/model/processes/report.ts';
import {
  formatOutcome,
  formatRows,
  outputPrefix,
  type Row,
  TABLE_WITHIN_LINES,
} from '../../common/model/processes/runnerLog.ts';

/** Takes lines in Latin-1, as `LineSplitter` gives them, for standard output (1) or error (2). */
export type OutputWriter = (fd: 1 | 2, lines: readonly string[]) => void;

/** The kubelet counts each part of this size as a line. */
const KUBELET_LINE_BYTES = 16 * 1024;
/** A log of this size may be rotated, after which the API serves only the new file. */
const MAY_ROTATE_BYTES = 2 ** 20;
const REPEAT_MS = 60_000;
const TAIL_LINES = 5;
const TAIL_LINE_BYTES = 160;

/** Writes the container's log and termination message. Writes block, which slows a fast writer. */
export class TaskLog {
  readonly #messageFile: string;
  /** The last output of each process's latest run. */
  readonly #tails = new Map<string, readonly string[]>();
  #rows: readonly Row[] = [];
  #reported: ReadonlySet<string> = new Set();
  #linesSinceTable = 0;
  #bytes = 0;

  constructor(messageFile: string) {
    this.#messageFile = messageFile;
    setInterval(() => {
      if (this.#bytes > MAY_ROTATE_BYTES) this.#repeatTable(1);
    }, REPEAT_MS);
  }

  writerOf(name: string, run: number): OutputWriter {
    const prefix = outputPrefix(name, run);
    this.#tails.delete(name);
    return (fd, lines) => {
      const last = lines
        .slice(-TAIL_LINES)
        .map((line) => prefix + lastDrawn(line).slice(0, TAIL_LINE_BYTES));
      this.#tails.set(name, [...(this.#tails.get(name) ?? []), ...last].slice(-TAIL_LINES));
      this.#write(fd, prefix + lines.join(`\n${prefix}`), lines.length);
    };
  }

  /** Logs the rows that have changed, and renews the termination message. */
  report(state: RunnerState): void {
    this.#rows = rowsOf(state);
    const lines = inOrderOfEvents(this.#rows).map((row) => formatRows([row]));
    if (state.phase.kind === 'ended') lines.push(formatOutcome(outcomeOf(state)));
    const changed = lines.filter((line) => !this.#reported.has(line));
    this.#reported = new Set(lines);
    if (changed.length > 0) this.#write(1, bytesOf(changed.join('\n')), changed.length);
    const tailOf = (name: string): readonly string[] =>
      this.#tails.get(name)?.map((line) => Buffer.from(line, 'latin1').toString()) ?? [];
    try {
      writeFileSync(this.#messageFile, terminationMessage(state, tailOf));
    } catch {
      // A full disk must not stop the processes. The kubelet then reports the end of the log.
    }
  }

  #write(fd: 1 | 2, text: string, lines: number): void {
    writeLine(fd, text);
    this.#bytes += text.length;
    this.#linesSinceTable += lines + text.length / KUBELET_LINE_BYTES;
    // The table goes to the same stream, because the runtime keeps no order between the two.
    if (this.#linesSinceTable >= TABLE_WITHIN_LINES / 2) this.#repeatTable(fd);
  }

  #repeatTable(fd: 1 | 2): void {
    this.#linesSinceTable = 0;
    writeLine(fd, bytesOf(formatRows(this.#rows)));
  }
}

/** The end of a run precedes the starts that it causes. */
const inOrderOfEvents = (rows: readonly Row[]): readonly Row[] =>
  rows.toSorted(
    (left, right) => Number(left.endedMs === undefined) - Number(right.endedMs === undefined),
  );

/** A progress bar redraws its line after each carriage return, and an error comes last. */
const lastDrawn = (line: string): string => line.split('\r').findLast(Boolean) ?? '';

const bytesOf = (text: string): string => Buffer.from(text).toString('latin1');

function writeLine(fd: 1 | 2, line: string): void {
  for (let rest = `${line}\n`; rest !== ''; )
    try {
      rest = rest.slice(writeSync(fd, rest, null, 'latin1'));
    } catch (error) {
      // Without a reader the output is lost, but the processes go on.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return;
    }
}
