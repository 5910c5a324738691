import { isWithinBounds, type UsageBounds } from '../../../common/model/usageBounds.ts';
import type { AgentReport, AgentReportAnswer } from '../../../common/schema/http/agentReport.ts';

/** A time in which the operator needs only the reports that leave its bounds. */
export interface Pause extends UsageBounds {
  readonly untilMs: number;
}

/** Returns the pause that the answer to a report allows, if any. `sampledMs` is monotonic. */
export function pauseAfter(
  { pods }: AgentReport,
  answer: string,
  sampledMs: number,
): Pause | undefined {
  if (answer === '') return undefined;
  try {
    const { pause } = JSON.parse(answer) as AgentReportAnswer;
    if (!Array.isArray(pause?.ceilings)) return undefined;
    return { ...pause, uids: pods.map(({ uid }) => uid), untilMs: sampledMs + pause.forMs };
  } catch {
    return undefined;
  }
}

export const mayLeaveOut = (
  { pods, nodeUsage }: AgentReport,
  pause: Pause | undefined,
  sampledMs: number,
): boolean =>
  pause !== undefined &&
  sampledMs < pause.untilMs &&
  isWithinBounds({ pods, nodeMillis: nodeUsage.cpuMillis }, pause);
