import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';

export interface Span {
  readonly window: MaintenanceWindowObject;
  readonly startMs: number;
  readonly endMs: number;
  /** Start position, as a percentage of the timeline. */
  readonly left: number;
  readonly width: number;
}

export interface TimeLine {
  readonly fromMs: number;
  readonly toMs: number;
  readonly spans: readonly Span[];
  /** Position of the current time, in percent. */
  readonly now: number;
}

const HOUR = 3_600_000;
/**
 * Maximum distance from the present that the timeline shows. An open-ended drain lasts a year, so
 * only its start is shown.
 */
const MAX_SPAN_MS = 14 * 24 * HOUR;
const PHASES = ['Active', 'Scheduled', 'Done'];

/**
 * Lays out maintenance windows on one timeline. Active windows come first, then scheduled windows.
 */
export function decideTimeLine(
  windows: readonly MaintenanceWindowObject[],
  nowMs: number,
): TimeLine {
  const all = windows.map((window) => {
    const startMs = Date.parse(window.spec.start);
    return { window, startMs, endMs: startMs + window.spec.durationSeconds * 1_000 };
  });
  const fromMs = Math.min(
    nowMs - HOUR,
    ...all.map(({ startMs }) => Math.max(startMs, nowMs - MAX_SPAN_MS)),
  );
  const toMs = Math.max(
    nowMs + 6 * HOUR,
    ...all.map(({ endMs }) => Math.min(endMs, nowMs + MAX_SPAN_MS)),
  );
  const at = (ms: number): number =>
    Math.min(100, Math.max(0, (100 * (ms - fromMs)) / (toMs - fromMs)));
  const rank = ({ window }: (typeof all)[number]): number =>
    PHASES.indexOf(window.status?.phase ?? 'Scheduled');
  return {
    fromMs,
    toMs,
    now: at(nowMs),
    spans: all
      .toSorted((left, right) => rank(left) - rank(right) || left.startMs - right.startMs)
      .map((span) => ({
        ...span,
        left: at(span.startMs),
        width: at(span.endMs) - at(span.startMs),
      })),
  };
}
