import type { PodUsage } from '../../../../common/model/podUsage.ts';
import { processNamesOf } from '../../../../common/model/processes/runnerLayout.ts';
import { min, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { RUNNER_NEEDS } from '../../tasks/runnerPod.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { ceilingOf, killedAtBytes, needOf } from './podSigns.ts';
import { ALWAYS_READ, type Ceiling, type Reading } from './reportSampler.ts';
import { confidenceOf } from './rules/confidence.ts';
import { decideSuggestion, type Suggestion } from './rules/rightSizing.ts';
import {
  highestOf,
  measuredMsOf,
  type Peak,
  type UseHistory,
  usualUse,
  withRequest,
  withTime,
  withUse,
} from './rules/useHistory.ts';
import type { SizingContext, StoredUsage } from './sizingStatus.ts';

/** Usage of one instance of a job, and its requests. */
export interface JobSizing {
  readonly requested: Resources;
  readonly median: Resources | undefined;
  readonly usual: Resources | undefined;
  readonly peak: Resources;
  readonly measuredMs: number;
  readonly suggestion: Suggestion | undefined;
  /** The number of tasks that the suggestion is for. Default: all tasks of the job. */
  readonly instances?: number;
}

/** The measurements of a job, or of an owner of guests. */
export interface Measurements {
  history: UseHistory;
  runnerBytes?: number;
  /** The typical usage that an earlier process stored, and for how much longer it is shown. */
  inherited?: { readonly usual: Resources; remainingMs: number } | undefined;
  /** The highest usage at the time when the measurements were last stored. */
  storedPeak?: Peak | undefined;
  /** The suggestion, cached until its inputs change, because each status of a role reads it. */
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
      peakBytes: used?.peakBytes,
      killedAtBytes: killed,
      isSteady,
      isSample: isRun || reading.isSample,
    },
    { nowMs, periodMs },
  );
  if (isRun) return ALWAYS_READ;
  const peak = entry.history.peaks[0]?.used ?? {};
  // The startup phase may be over by the next report.
  return ceilingOf(
    task,
    isSteady ? peak : min(peak, entry.history.starts[0] ?? {}),
    reading.isFull,
  );
}

export function recordTime(entry: Measurements, passedMs: number, periodMs: number): void {
  entry.history = withTime(entry.history, passedMs, periodMs);
  if (entry.inherited !== undefined) entry.inherited.remainingMs -= passedMs;
}

/** Histograms are not stored, so the stored value counts until the new ones cover as much time. */
export const inheritedFrom = (
  { usual, measuredSeconds }: StoredUsage,
  periodMs: number,
): Measurements['inherited'] =>
  usual && {
    usual: parseResources(usual),
    remainingMs: Math.min(measuredSeconds * 1000, periodMs),
  };

export const usualOf = ({ history, inherited }: Measurements): Resources | undefined =>
  inherited !== undefined && inherited.remainingMs > 0 ? inherited.usual : usualUse(history, 950);

/** Usage above the stored peak by this factor is stored early. It is within every margin. */
const EARLY_STORE_FACTOR = 1.1;

/** True if a suggestion from the stored measurements would be too low. */
export function exceedsStoredPeak(
  { history, storedPeak }: Measurements,
  periodMs: number,
): boolean {
  const peaks = history.peaks.slice(0, 1);
  if ((peaks[0]?.killedAtBytes ?? 0) > (storedPeak?.killedAtBytes ?? 0)) return true;
  if (storedPeak === undefined || confidenceOf(history, periodMs) === undefined) return false;
  const { used } = highestOf({ peaks, starts: history.starts.slice(0, 1) });
  const isAbove = (name: string): boolean =>
    (used[name] ?? 0) > EARLY_STORE_FACTOR * (storedPeak.used[name] ?? 0);
  return isAbove('cpus') || isAbove('mem');
}

export const sizingOf = (entry: Measurements, context: SizingContext): JobSizing => ({
  requested: entry.history.requested,
  median: usualUse(entry.history, 500),
  usual: usualOf(entry),
  peak: highestOf(entry.history).used,
  measuredMs: measuredMsOf(entry.history, context.periodMs),
  suggestion: suggestionOf(entry, context),
});

/** Resources that one instance would free. A sum cannot show confidence, so only High counts. */
export function sureSavesOf(entry: Measurements, context: SizingContext): Resources {
  const suggestion = suggestionOf(entry, context);
  return suggestion?.confidence === 'High' ? suggestion.saves : NO_RESOURCES;
}

function suggestionOf(
  entry: Measurements,
  { periodMs, targets }: SizingContext,
): Suggestion | undefined {
  const { history, runnerBytes, suggestion: known } = entry;
  const confidence = confidenceOf(history, periodMs);
  const from = [history.peaks, history.starts, history.requested, runnerBytes, confidence, targets];
  if (known !== undefined && from.every((input, index) => input === known.from[index]))
    return known.is;
  const is = decideSuggestion(history.requested, history, { confidence, targets, runnerBytes });
  entry.suggestion = { from, is };
  return is;
}
