// The operator of 8c42a8d9 lets its node agents leave out reports. The load follows that rule, so
// that `--beside` gives each operator the traffic of its own release.
import type { AgentReport } from '../../common/schema/http/agentReport.ts';

interface Answer {
  readonly pause?: {
    readonly forMs: number;
    /** CPU and memory for each Pod. */
    readonly ceilings: readonly number[];
    readonly fullMillis: number;
  };
}

/** Returns true for a report that the operator does not need. */
export type Pause = (report: AgentReport) => boolean;

export function pauseAfter(sent: AgentReport, answer: string): Pause | undefined {
  const { pause } = JSON.parse(answer || '{}') as Answer;
  if (pause === undefined) return undefined;
  return ({ atMs, nodeUsage, pods }) =>
    atMs < sent.atMs + pause.forMs &&
    nodeUsage.cpuMillis < pause.fullMillis &&
    pods.length === sent.pods.length &&
    pods.every(
      ({ uid, cpuMillis, memoryBytes }, at) =>
        uid === sent.pods[at]?.uid &&
        cpuMillis <= (pause.ceilings[2 * at] ?? -1) &&
        memoryBytes <= (pause.ceilings[2 * at + 1] ?? -1),
    );
}
