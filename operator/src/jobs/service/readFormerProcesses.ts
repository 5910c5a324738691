import { planOf } from '../../../../common/model/processes/plan.ts';
import {
  canHideFailure,
  type FormerProcess,
  worksIn,
} from '../../../../common/model/processes/probation.ts';
import { processNamesOf } from '../../../../common/model/processes/runnerLayout.ts';
import type { Row } from '../../../../common/model/processes/runnerLog.ts';
import { isSameRevision } from '../../../../common/model/templateHash.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PodLogs } from '../../../../common/ports/podLogs.ts';
import { FormerProcesses } from '../../../../common/schema/crd/processes.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { readProcessTable } from '../shared/readProcessTable.ts';
import type { ChosenTemplates } from './chooseTemplate.ts';

interface Sources {
  readonly podLogs: PodLogs | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

interface Job {
  readonly job: ServiceJobObject;
  readonly templates: ChosenTemplates;
  readonly live: readonly TaskView[];
}

const MAX_SAMPLES = 3;

/**
 * Returns `status.formerProcesses`: which processes worked before the present update. A living task
 * reports that only in its log, as the runners of all releases do. The status keeps the answer until
 * an update finishes, because the old tasks may be gone before their successors start.
 */
export async function readFormerProcesses(
  sources: Sources,
  { job: { status = {} }, templates: { target, good }, live }: Job,
): Promise<readonly FormerProcess[] | undefined> {
  const { template } = target.spec;
  if (template?.processes === undefined || template.health !== undefined) return undefined;
  const isUpdating = status.update !== undefined && status.update.finishedAt === undefined;
  if (!isUpdating && status.templateHash === target.hash) return undefined;
  if (status.formerProcesses !== undefined) return status.formerProcesses;
  const rankOf = ({ templateHash, readySinceMs }: TaskView): number =>
    2 * Number(isSameRevision(templateHash, good?.hash)) + Number(readySinceMs !== undefined);
  const old = live
    .filter((task) => task.templateHash !== target.hash && !task.deleting)
    .toSorted(
      (left, right) => rankOf(right) - rankOf(left) || left.createdAtMs - right.createdAtMs,
    );
  const [first] = old;
  if (first === undefined || !canHideFailure(planOf(template))) return undefined;
  const names = processNamesOf(first.pod);
  if (names.length === 0) return [];
  const samples = old
    .filter((task) => task.templateHash === first.templateHash && rankOf(task) === rankOf(first))
    .slice(0, MAX_SAMPLES);
  const tables = await Promise.all(samples.map((task) => readTable(sources, task)));
  const nowMs = sources.clock.nowMs();
  const former = names.map((name) => {
    const rows = tables.map((table) => table.filter((row) => row.name === name));
    // A task that is still preparing says nothing about the processes that it has not started.
    const runs = rows.filter(([row]) => row?.run !== undefined);
    return { name, worked: (runs.length > 0 ? runs : rows).every((own) => worksIn(own, nowMs)) };
  });
  // The names come from an annotation, and an invalid status could not be written.
  return FormerProcesses.safeParse(former).data ?? [];
}

async function readTable({ podLogs, log }: Sources, task: TaskView): Promise<readonly Row[]> {
  try {
    return await readProcessTable(podLogs, task);
  } catch (error) {
    if (!isKubeError(error)) throw error;
    log.warn('cannot read the log of a task; its update assumes that its processes work', {
      task: task.key,
      error,
    });
    return [];
  }
}
