import { isOnProbation } from './health.ts';
import { isOrdinary } from './plan.ts';
import { type RunnerState, SIGTERM_CODE } from './planner.ts';
import { awaitedBy, failureCauses, hasFailed, isRunning, type Progress } from './progress.ts';
import {
  formatOutcome,
  formatRows,
  type Outcome,
  type Row,
  skippedNote,
  waitingNote,
} from './runnerLog.ts';

/** Returns the task's table: the latest runs, and one row for each process that has not run. */
export function rowsOf(state: RunnerState): readonly Row[] {
  const causes = failureCauses(state.processes);
  return state.processes.flatMap((progress): readonly Row[] => {
    const { name } = progress.spec;
    return progress.runs.length > 0
      ? progress.runs.map((run) => ({ name, ...run }))
      : [{ name, ...whyNotStarted(progress, state, causes.get(name)) }];
  });
}

function whyNotStarted(
  { spec }: Progress,
  { phase, processes }: RunnerState,
  cause: string | undefined,
): Pick<Row, 'state' | 'note'> {
  if (cause !== undefined) return { state: 'Skipped', note: skippedNote(cause) };
  if (phase.kind === 'ended' || (!spec.final && phase.kind !== 'active'))
    return { state: 'Skipped', note: 'not started: the task ended first' };
  if (spec.final && phase.kind !== 'finalizing')
    return { state: 'Waiting', note: 'runs when the task ends' };
  const awaited = awaitedBy(spec, processes);
  const note =
    awaited.length === 0 ? 'maxConcurrency leaves no place' : waitingNote(listed(awaited));
  return { state: 'Waiting', note };
}

const MAX_NAMED = 3;

function listed(items: readonly string[], separator = ', '): string {
  const more = items.length - MAX_NAMED;
  return [...items.slice(0, MAX_NAMED), ...(more > 0 ? [`and ${more} more`] : [])].join(separator);
}

/** Returns the processes that have failed; first those that count against the task. */
const failedProcesses = ({ processes }: RunnerState): readonly Progress[] =>
  processes
    .filter(hasFailed)
    .toSorted((left, right) => Number(isOrdinary(right.spec)) - Number(isOrdinary(left.spec)));

function describeFailure({ spec, runs, failures, isGivenUp }: Progress): string {
  const { exitCode, note = `exit code ${exitCode}` } = runs.at(-1) ?? {};
  const count = failures > 1 ? ` ${failures} times` : '';
  const times = isGivenUp && failures > 1 ? ` at each of its ${failures} starts` : count;
  return `${spec.final ? 'final ' : ''}process ${spec.name} failed${times} (${note})`;
}

/**
 * Returns how the task has ended. Before its end, returns the outcome that holds if the runner is
 * killed now, because a killed runner can report nothing.
 */
export function outcomeOf(state: RunnerState): Outcome {
  const { phase, result, processes } = state;
  const names = (matches: (progress: Progress) => boolean): string =>
    listed(processes.filter(matches).map(({ spec }) => spec.name));
  const causes = failureCauses(processes);
  const skipped = names(({ spec, runs }) => runs.length === 0 && causes.has(spec.name));
  const unfinished = names(
    ({ spec, runs }) =>
      spec.final && !spec.ephemeral && !causes.has(spec.name) && runs.at(-1)?.state !== 'Succeeded',
  );
  const givenUp = names(({ isGivenUp }) => isGivenUp === true);
  const isLimitOverruled = processes.some(
    ({ isGivenUp, ...progress }) =>
      isGivenUp && !hasFailed(progress) && isOnProbation(progress, state.plan),
  );
  const unawaited =
    givenUp &&
    names(({ spec, runs }) => isOrdinary(spec) && !spec.daemon && runs.at(-1)?.state === 'Killed');
  const running = names(isRunning);
  const isEnded = phase.kind === 'ended' && result !== undefined;
  const shortfall = isEnded
    ? 'ran out of time'
    : `did not ${phase.kind === 'finalizing' ? 'finish' : 'run'}`;
  const facts = [
    isEnded ? '' : `the whole container was killed${running && ` while ${running} ran`}`,
    listed(failedProcesses(state).map(describeFailure), '; '),
    isLimitOverruled &&
      'maxFailures does not apply, because an update must not break what worked before',
    unawaited &&
      `if ${unawaited} must finish before ${givenUp} can work, order them with the field "after"`,
    skipped && `${skipped} did not start`,
    unfinished && `final processes ${shortfall}: ${unfinished}`,
  ];
  return { result: isEnded ? result : 'Lost', problems: facts.filter(Boolean).join('; ') };
}

/** Returns the container's exit code. A failed task has the code of the process that failed. */
export function exitCodeOf(state: RunnerState): number {
  if (state.result === 'Failed') return failedProcesses(state)[0]?.runs.at(-1)?.exitCode ?? 1;
  return state.result === 'Succeeded' ? 0 : SIGTERM_CODE;
}

/** The kubelet keeps 4 KiB per container and 12 KiB per Pod, which leaves room for two sidecars. */
const MAX_MESSAGE_BYTES = 3 * 1024;

/**
 * Returns the table, the last output of the process that failed, and the outcome. If that is too
 * long, earlier runs are left out first.
 */
export function terminationMessage(
  state: RunnerState,
  lastOutputOf: (name: string) => readonly string[],
): string {
  const [failed] = failedProcesses(state);
  const end = [...(failed ? lastOutputOf(failed.spec.name) : []), formatOutcome(outcomeOf(state))];
  const rows = rowsOf(state).map((row, index, all) => ({
    line: formatRows([row]),
    isLatest: all[index + 1]?.name !== row.name,
  }));
  const sizeOf = (line: string): number => new TextEncoder().encode(line).length + 1;
  let room = MAX_MESSAGE_BYTES - sizeOf(end.join('\n'));
  const kept = rows
    .toReversed()
    .toSorted((left, right) => Number(right.isLatest) - Number(left.isLatest))
    .filter(({ line }) => {
      room -= sizeOf(line);
      return room >= 0;
    });
  return [...rows.filter((row) => kept.includes(row)).map(({ line }) => line), ...end].join('\n');
}
