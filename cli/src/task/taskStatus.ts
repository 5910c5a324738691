import { LABEL } from '../../../common/model/labels.ts';
import { type CommandEntry, listOf } from '../command.ts';
import { findJob } from '../job/findJob.ts';
import { podsOf } from '../job/podsOf.ts';
import type { ContainerObject, PodObject } from '../objects.ts';
import { type Column, formatTable, since } from '../table.ts';

/** All containers, init containers first. */
export const containersOf = ({ status }: PodObject): readonly ContainerObject[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/** Returns the container's error reason as kubectl shows it, such as `CrashLoopBackOff`. */
function errorReasonOf({ state }: ContainerObject): string | undefined {
  const { exitCode = 0, reason } = state?.terminated ?? {};
  return state?.waiting?.reason ?? (exitCode === 0 ? undefined : reason);
}

/** Returns the error reason of the first failing container, or else the Pod's phase. */
export function stateOf(pod: PodObject): string {
  const { metadata, status } = pod;
  if (metadata.deletionTimestamp !== undefined) return 'Stopping';
  const errorReasons = containersOf(pod).map(errorReasonOf);
  return (
    errorReasons.find((reason) => reason !== undefined) ??
    status?.reason ??
    status?.phase ??
    'Pending'
  );
}

/**
 * Returns the exit code of the container that ended last, even if that container has since
 * restarted.
 */
export function exitCodeOf(pod: PodObject): number | undefined {
  const ends = containersOf(pod)
    .map(({ state, lastState }) => state?.terminated ?? lastState?.terminated)
    .filter((end) => end !== undefined);
  const timeOf = (end: { readonly finishedAt?: string }): string => end.finishedAt ?? '';
  const [last] = ends.toSorted((left, right) => (timeOf(left) < timeOf(right) ? 1 : -1));
  return last?.exitCode;
}

const columns = (now: Date): readonly Column<PodObject>[] => [
  ['INSTANCE', ({ metadata }) => metadata.labels?.[LABEL.instance]],
  ['STATE', stateOf],
  ['AGENT', ({ spec }) => spec.nodeName],
  ['AGE', ({ status }) => since(status?.startTime, now)],
  ['RESTARTS', (pod) => containersOf(pod).reduce((sum, { restartCount }) => sum + restartCount, 0)],
  ['EXIT CODE', exitCodeOf],
  ['POD', ({ metadata }) => metadata.name],
];

export const STATUS_COMMAND: CommandEntry = {
  usage: 'task status <job>',
  does: 'tasks of a job by instance; ended tasks are shown for two minutes',
  run: async ({ cluster, args: [name = ''], now }) => {
    const job = await findJob(cluster, name);
    const pods = await podsOf(cluster, job);
    const none = `${job.metadata.name} has no tasks; mezzo job why ${name} shows the reason`;
    return { text: pods.length === 0 ? none : formatTable(columns(now), pods), data: listOf(pods) };
  },
};
