import {
  type Row,
  TABLE_WITHIN_LINES,
  withLines,
} from '../../../../common/model/processes/runnerLog.ts';
import type { PodLogs } from '../../../../common/ports/podLogs.ts';
import { TASK_CONTAINER } from '../../tasks/containerFacts.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** Reads the runner's table from the log of a living task. Errors: `KubeApiError`. */
export const readProcessTable = async (
  podLogs: PodLogs | undefined,
  { pod }: TaskView,
): Promise<readonly Row[]> =>
  withLines([], (await podLogs?.tail(pod.metadata, TASK_CONTAINER, TABLE_WITHIN_LINES)) ?? []);
