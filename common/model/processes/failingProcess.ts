import { worksIn } from './probation.ts';
import { isSkippedFor, isWaitingFor, type Row } from './runnerLog.ts';

/** A process keeps failing once this many runs in a row have failed. */
const FAILED_RUNS = 3;
const MAX_NAMED = 3;

function keepsFailing(rows: readonly Row[], nowMs: number): boolean {
  const running = rows.filter(({ state }) => state === 'Running');
  const ended = rows.filter((row) => !running.includes(row)).slice(-FAILED_RUNS);
  return (
    ended.filter(({ state }) => state === 'Failed').length === FAILED_RUNS &&
    !worksIn([...ended, ...running], nowMs)
  );
}

/**
 * Describes the first process of a living task that fails at every run, or whose failure keeps others
 * from starting. The text has no count, so it stays the same while the process fails in the same way.
 * `ignored` names the processes whose failure harms nothing.
 */
export function describeFailingProcess(
  table: readonly Row[],
  ignored: readonly string[],
  nowMs: number,
): string | undefined {
  for (const [name, rows] of Map.groupBy(table, (row) => row.name)) {
    const failed = rows.findLast(({ state }) => state === 'Failed');
    if (failed === undefined || ignored.includes(name)) continue;
    const skipped = table.filter((row) => isSkippedFor(row, name));
    if (skipped.length === 0 && !keepsFailing(rows, nowMs)) continue;
    const waiting = table.filter((row) => isWaitingFor(row, name));
    const blocked = [...skipped, ...waiting].slice(0, MAX_NAMED).map((row) => row.name);
    const how = skipped.length > 0 ? 'has failed' : 'keeps failing';
    const so = `, so ${blocked.join(', ')} ${blocked.length === 1 ? 'has' : 'have'} not started`;
    return `process ${name} ${how} (${failed.note ?? `exit code ${failed.exitCode}`})${blocked.length === 0 ? '' : so}`;
  }
  return undefined;
}
