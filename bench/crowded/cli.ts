/** Measures what the operator pays for work that waits, is held or is lost on a full cluster. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { someOf } from '../../common/system/flagTypes.ts';
import { NODE_FLAGS, report, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import type { Figures } from './measurement.ts';
import { type Play, type Result, ROWS } from './rows.ts';

/** Each situation has its own process, so that it inherits no heap and no compiled code. */
const play: Play = (situation, size) => {
  const args = [...NODE_FLAGS, join(import.meta.dirname, 'playOne.ts'), situation, `${size}`];
  const line = execFileSync(process.execPath, ['--no-warnings', ...args], { encoding: 'utf8' });
  report(`${situation} ${size}: ${line.trim()}`);
  return JSON.parse(line) as Figures;
};

const recordOf = (row: string, results: readonly Result[]) => ({
  row,
  ...Object.fromEntries(
    results.map(([name, value, most]) => [
      most === undefined ? name : `${name} (at most ${most})`,
      round(value),
    ]),
  ),
  isRight: results.every(([, value, most = Infinity]) => value <= most),
});

await runBenchmark({
  name: 'crowded',
  description: 'Measures the whole operator on a full cluster of Jobs and Deployments.',
  flags: { rows: { type: someOf('ROW', Object.keys(ROWS)), help: 'Measure only these rows.' } },
  measure: ({ rows }) =>
    Object.entries(ROWS)
      .filter(([row]) => rows?.includes(row) ?? true)
      .map(([row, measure]) => recordOf(row, measure(play))),
  hasFailed: (records) => records.some(({ isRight }) => !isRight),
});
