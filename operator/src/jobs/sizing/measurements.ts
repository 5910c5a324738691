import { processNamesOf } from '../../../../common/model/processes/runnerLayout.ts';
import { min, type Resources } from '../../../../common/model/resources.ts';
import type { PodUsage } from '../../../../common/model/usageBounds.ts';
import { RUNNER_NEEDS } from '../../tasks/runnerPod.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { ceilingOf, killedAtBytes, needOf } from './podSigns.ts';
import { ALWAYS_READ, type Ceiling, type Reading } from './reportSampler.ts';
import { decideSuggestion, type Suggestion } from './rules/rightSizing.ts';
import { highestOf, type UseHistory, usualUse, withRequest, withUse } from './rules/useHistory.ts';

/** Usage of one instance of a job, and its requests. */
export interface JobSizing {
  readonly requested: Resources;
  readonly median: Resources | undefined;
  readonly usual: Resources | undefined;
  readonly peak: Resources;
  readonly suggestion: Suggestion | undefined;
  /** The number of tasks that the suggestion is for. Default: all tasks of the job. */
  readonly instances?: number;
}

/** The measurements of a job, or of an owner of guests. */
export interface Measurements {
  history: UseHistory;
  runnerBytes?: number;
  /** The suggestion, cached until its inputs change, because roles read it twice a second. */
  suggestion?: {
    readonly from: readonly unknown[];
    readonly is: Suggestion | undefined;
  };
}

export interface Pace {
  readonly periodMs: number;
  /** The length of a task's startup phase. */
  readonly startMs: number;
  /** The longest gap between two samples that counts as measured time. */
  readonly maxGapMs: number;
}

/** One task in a node agent's report. */
export interface TaskSample {
  readonly task: TaskView;
  /** Undefined if the report leaves the task out. */
  readonly used: PodUsage | undefined;
  readonly reading: Reading;
  readonly nowMs: number;
}

export interface SampleStanding {
  /** True if the task runs to an end, which may come sooner than the next sample. */
  readonly isRun: boolean;
  /** True if the task has the requests that new tasks get. */
  readonly isCurrent: boolean;
}

/** Records one task, and returns the usage up to which it need not be recorded again. */
export function recordSample(
  entry: Measurements,
  { task, used, reading, nowMs, isRun, isCurrent }: TaskSample & SampleStanding,
  { periodMs, startMs }: Pace,
): Ceiling {
  const killed = killedAtBytes(task.pod, nowMs - periodMs);
  if (used === undefined && killed === undefined) return ALWAYS_READ;
  if (isCurrent) {
    entry.history = withRequest(entry.history, task.resources);
    entry.runnerBytes = processNamesOf(task.pod).length === 0 ? 0 : RUNNER_NEEDS.mem;
  }
  const isSteady = isRun || nowMs - (task.startedAtMs ?? nowMs) >= startMs;
  entry.history = withUse(
    entry.history,
    {
      used: used && needOf(task, used, reading.isFull),
      killedAtBytes: killed,
      isSteady,
      isSample: isRun || reading.isSample,
    },
    { nowMs, periodMs },
  );
  if (isRun) return ALWAYS_READ;
  const peak = entry.history.peaks[0]?.used ?? {};
  // The startup phase may be over by the next report.
  return ceilingOf(task, isSteady ? peak : min(peak, entry.history.starts[0] ?? {}));
}

export const sizingOf = (entry: Measurements): JobSizing => ({
  requested: entry.history.requested,
  median: usualUse(entry.history, 500),
  usual: usualUse(entry.history, 950),
  peak: highestOf(entry.history).used,
  suggestion: suggestionOf(entry),
});

export function suggestionOf(entry: Measurements): Suggestion | undefined {
  const { peaks, starts, requested } = entry.history;
  const from = [peaks, starts, requested, entry.runnerBytes];
  const known = entry.suggestion;
  if (known !== undefined && from.every((input, index) => input === known.from[index]))
    return known.is;
  const is = decideSuggestion(requested, entry.history, entry.runnerBytes);
  entry.suggestion = { from, is };
  return is;
}
