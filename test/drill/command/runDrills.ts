import { errorMessage } from '../../../common/model/errorMessage.ts';
import {
  columns,
  decideCommitToRecord,
  decideExitCode,
  describeOutcome,
  type Outcome,
  type Run,
} from './decideRuns.ts';
import type { PassRecord } from './passRecord.ts';

interface Tools<Name extends string> {
  readonly record: PassRecord;
  /** Runs one drill, and resolves with whether it passed. */
  readonly play: (run: Run<Name>) => Promise<boolean>;
  readonly print: (line: string) => void;
  /** After its abort, no further drill starts. */
  readonly signal: AbortSignal;
}

/** Runs the drills in turn, also after a failure, and prints a summary. Returns the exit code. */
export async function runDrills<Name extends string>(
  runs: readonly Run<Name>[],
  tools: Tools<Name>,
): Promise<number> {
  const outcomes = new Map<Name, Outcome>();
  for (const run of runs) outcomes.set(run.name, await runOne(run, tools));
  const rows = Array.from(outcomes, ([name, outcome]) => [name, describeOutcome(outcome)]);
  tools.print(`\n${columns(rows)}`);
  return decideExitCode([...outcomes.values()]);
}

async function runOne<Name extends string>(
  run: Run<Name>,
  { record, play, print, signal }: Tools<Name>,
): Promise<Outcome> {
  const before = await record.cleanCommit();
  if (run.asked === 'inSet' && before !== undefined && (await record.hasPassedOn(run.name, before)))
    return { kind: 'passedBefore' };
  if (signal.aborted) return { kind: 'notRun' };

  print(`\n=== ${[run.name, ...run.args].join(' ')}`);
  if (before === undefined) print('The tree has uncommitted changes, so no pass is recorded.');
  const startMs = performance.now();
  const hasPassed = await play(run).catch((error: unknown) => {
    print(errorMessage(error));
    return false;
  });
  const minutes = (performance.now() - startMs) / 60_000;
  if (!hasPassed) return { kind: 'failed', minutes };

  const commit = decideCommitToRecord(run, before, await record.cleanCommit());
  if (commit !== undefined) await record.add(run.name, commit);
  return { kind: 'passed', minutes, isRecorded: commit !== undefined };
}
