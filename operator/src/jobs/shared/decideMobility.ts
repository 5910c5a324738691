import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import { isWritten, type JobKind, type TaskGroup } from '../../../../common/model/job.ts';
import { strictNumbersField } from '../../../../common/schema/instanceClaims.ts';
import type { JobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Mobility } from '../../scheduler/workload.ts';
import { mustLeaveFirst } from '../../tasks/discovery.ts';
import { hasClaims } from '../../tasks/hasClaims.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** The template with which a job starts its next task. */
export interface NextTask {
  readonly group: TaskGroup;
  readonly templateHash: string;
}

interface MobilityFacts {
  readonly kind: JobKind;
  readonly job: JobObject;
  /** Unset if the job may be unable to start a task. */
  readonly next: NextTask | undefined;
}

/** Decides how a task of a job would move. Returns undefined if it may not. */
export function decideMobility(
  { kind, job, next }: MobilityFacts,
  task: TaskView,
): Mobility | undefined {
  const { spec, metadata, status = {} } = job;
  const isUpdating = 'update' in status && status.update && !status.update.finishedAt;
  if (next?.templateHash !== task.templateHash || next.group.role !== task.role) return undefined;
  if (task.jobUid !== metadata.uid || metadata.deletionTimestamp !== undefined) return undefined;
  if (isUpdating || isPerAgent(job)) return undefined;
  const order = orderOf(kind, spec);
  if (!(spec.movable ?? (order === 'StartFirst' && !hasClaims(task.pod)))) return undefined;
  // Only a gang or claims justify stopping an instance of a service before its replacement is ready.
  if (order === 'OneByOne' && spec.gang === undefined && !hasClaims(task.pod)) return undefined;
  return {
    // The claims are read again for a move, without the task that uses them now.
    group: { ...next.group, constraints: next.group.constraints.filter(isWritten) },
    order,
    keepsNumber: order !== 'StartFirst',
    leavesFirst: spec.discovery?.enabled === true && mustLeaveFirst(task.pod),
  };
}

function orderOf(kind: JobKind, spec: JobObject['spec']): Mobility['order'] {
  if (spec.gang !== undefined) return 'OneByOne';
  if (kind === 'AdhocJob') return 'StopFirst';
  const service = spec as ServiceJobObject['spec'];
  const allowsExtra = strictNumbersField(service) === undefined && service.update?.maxSurge !== 0;
  return allowsExtra ? 'StartFirst' : 'OneByOne';
}
