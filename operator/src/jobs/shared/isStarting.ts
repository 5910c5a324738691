import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { drainingAgentsOf } from './drainingAgentsOf.ts';
import { tasksOf } from './gatherJob.ts';
import type { JobPart } from './types.ts';

/** True for a job that is being deleted, or has a result. */
export const hasEnded = ({ metadata, status }: ServiceJobObject | AdhocJobObject): boolean =>
  metadata.deletionTimestamp !== undefined || (status !== undefined && 'result' in status);

/**
 * Whether tasks with this template may have to start. False while all instances run the template on
 * agents that are not being emptied.
 */
export function isStarting(
  { world, part }: { readonly world: World; readonly part?: JobPart | undefined },
  job: ServiceJobObject | AdhocJobObject,
  templateHash: string,
): boolean {
  if (hasEnded(job)) return false;
  // An agent may join at any time, and admission may change which agents match.
  if (isPerAgent(job)) return true;
  const tasks = tasksOf(world, job.metadata.uid ?? '', part);
  const emptied = drainingAgentsOf(world, job.spec, tasks);
  const staying = tasks.filter(
    (task) => !task.terminal && task.templateHash === templateHash && !emptied.has(task.agent),
  );
  return staying.length + (part?.others.size ?? 0) < (job.spec.instances ?? 1);
}
