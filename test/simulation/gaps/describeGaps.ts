import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from '../model/facts/amounts.ts';
import {
  digestOf,
  type Gap,
  gapsIn,
  intersect,
  isCode,
  type Recording,
  SOURCE_ROOT,
} from './gaps.ts';

const MAX_FILES = 25;
const MAX_GAPS = 40;

interface FileGaps {
  readonly path: string;
  readonly lines: number;
  readonly gaps: readonly Gap[];
}

const linesIn = (gaps: readonly Gap[]): number => sum(gaps, ({ code }) => code.length);
const column = (count: number): string => String(count).padStart(6);

/** Adds up the recordings of a file's present text. Returns nothing if there are none. */
function addUp(path: string, recorded: Recording['files']): readonly FileGaps[] {
  const url = new URL(path, SOURCE_ROOT);
  const source = existsSync(url) ? readFileSync(url, 'utf8') : '';
  const present = digestOf(source);
  const runs = recorded.filter(({ digest }) => digest === present).map((run) => run.unreached);
  if (runs.length === 0) return [];
  const lines = source.split('\n').filter(isCode).length;
  return [{ path, lines, gaps: gapsIn(source, runs.reduce(intersect)) }];
}

/** Returns the report on all recordings in the folder: the files, and then the branches, that lack most. */
export function describeGaps(folder: string): readonly string[] {
  const recordings = readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Recording);
  if (recordings.length === 0)
    throw new Error(`${folder} has no recording: run some seeds with --coverage ${folder}`);
  const byPath = Map.groupBy(
    recordings.flatMap((recording) => recording.files),
    ({ path }) => path,
  );
  const files = [...byPath]
    .flatMap(([path, recorded]) => addUp(path, recorded))
    .toSorted((left, right) => linesIn(right.gaps) - linesIn(left.gaps));
  const gaps = files
    .flatMap(({ path, gaps: own }) => own.map((gap) => ({ ...gap, path })))
    .toSorted((left, right) => right.code.length - left.code.length);
  const changed =
    byPath.size -
    files.filter(({ path }) => new Set(byPath.get(path)?.map(({ digest }) => digest)).size === 1)
      .length;
  const [seeds, lines] = [sum(recordings, (each) => each.seeds), sum(files, (file) => file.lines)];
  return [
    'lines of code in gaps, by file:',
    ...files
      .slice(0, MAX_FILES)
      .map((file) => `${column(linesIn(file.gaps))} of ${file.lines}  ${file.path}`),
    'lines of code in the largest gaps:',
    ...gaps
      .slice(0, MAX_GAPS)
      .map(({ path, line, code }) => `${column(code.length)}  ${path}:${line}  ${code[0]}`),
    `${seeds} seeds never reach ${gaps.length} branches of the core, with ${linesIn(gaps)} of its ${lines} lines of code`,
    ...(changed > 0
      ? [`${changed} files have changed since a run, and only runs of their present text count`]
      : []),
  ];
}
