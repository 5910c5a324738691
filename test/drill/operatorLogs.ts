import { closeSync, globSync, openSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type ExpectedError, judgeLogEntry } from '../support/failures/judgeLogEntry.ts';

/** Shorter than the start of an operator, so that no log appears and disappears unseen. */
const SCAN_MS = 250;
/** Matches the command in the pid file of an operator. */
const OPERATOR_PROGRAM = /\/operator(\.mjs|\/src\/main\.ts)"/;
const POD_LOGS = '*/var-log/pods/*/operator/*.log';
/** The container runtime begins each line with this. */
const LINE_PREFIX = /^\S+ std(?:out|err) F /gm;

/**
 * Finds the logs of all operators in the folders of clusters, whether they run as processes or as
 * Pods. It keeps the files open, because a drill deletes its cluster before it returns.
 */
export class OperatorLogs {
  readonly #folders: string[] = [];
  /** Open files, by device and inode. */
  readonly #files = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  /** `folder` may be a glob pattern, and need not exist yet. */
  watch(folder: string): void {
    this.#folders.push(folder);
    this.#timer ??= setInterval(() => this.#scan(), SCAN_MS).unref();
    this.#scan();
  }

  /** Stops watching. Returns the number of logs, and their distinct unexpected errors. */
  close(expected: readonly ExpectedError[]): {
    readonly count: number;
    readonly errors: readonly string[];
  } {
    clearInterval(this.#timer);
    this.#scan();
    const errors = [...this.#files.values()].flatMap((file) => {
      const lines = readFileSync(file, 'utf8').replaceAll(LINE_PREFIX, '').split('\n');
      closeSync(file);
      return lines.flatMap((line) => judgeLine(line, expected) ?? []);
    });
    return { count: this.#files.size, errors: [...new Set(errors)] };
  }

  #scan(): void {
    for (const folder of this.#folders)
      for (const path of globSync([join(folder, '*.pid'), join(folder, POD_LOGS)])) {
        try {
          if (path.endsWith('.log') || OPERATOR_PROGRAM.test(readFileSync(path, 'utf8')))
            this.#open(path.replace(/\.pid$/, '.log'));
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
        }
      }
  }

  #open(path: string): void {
    const { dev, ino } = statSync(path);
    const key = `${dev}/${ino}`;
    if (!this.#files.has(key)) this.#files.set(key, openSync(path, 'r'));
  }
}

/** The logs of the running drill. A drill adds the folders that it keeps outside `tmpdir()`. */
export const operatorLogs = new OperatorLogs();

function judgeLine(line: string, expected: readonly ExpectedError[]): string | undefined {
  let entry: { level: string; msg: string; time?: string; err?: unknown };
  try {
    entry = JSON.parse(line) as typeof entry;
  } catch {
    // Node and main.ts print an uncaught exception as plain text.
    return /^(operator: )?\w*Error\b/.test(line) ? line : undefined;
  }
  const { level, msg: message, time: _time, err: error, ...fields } = entry;
  return judgeLogEntry({ level, message, fields: { ...fields, error } }, expected);
}
