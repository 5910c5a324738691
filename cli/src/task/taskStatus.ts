import { LABEL } from '../../../common/model/labels.ts';
import { RUNNER_NAME } from '../../../common/model/processes/runnerLayout.ts';
import { type CommandEntry, listOf } from '../command.ts';
import { findJob } from '../job/findJob.ts';
import { podsOf } from '../job/podsOf.ts';
import type { ContainerObject, PodObject } from '../objects.ts';
import { type Column, formatTable, since } from '../table.ts';
import { instanceIn } from './instanceIn.ts';
import { processTables } from './processTables.ts';

/** All containers, init containers first. The runner's installer is left out once it is done. */
export const containersOf = ({ status }: PodObject): readonly ContainerObject[] => [
  ...(status?.initContainerStatuses ?? []).filter(
    ({ name, state }) => name !== RUNNER_NAME || state?.terminated?.exitCode !== 0,
  ),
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
  does: 'tasks of a job by instance, and the runs of their processes; ended tasks are shown for two minutes',
  options: [['--instance <number>', 'one instance only']],
  run: async ({ cluster, args: [name = ''], options, now }) => {
    const instance = instanceIn(options);
    const job = await findJob(cluster, name);
    const pods = (await podsOf(cluster, job)).filter(
      ({ metadata }) => instance === undefined || metadata.labels?.[LABEL.instance] === instance,
    );
    const subject =
      instance === undefined ? job.metadata.name : `instance ${instance} of ${job.metadata.name}`;
    const none = `${subject} has no tasks; mezzo job why ${name} shows the reason`;
    const tables = [formatTable(columns(now), pods), ...(await processTables(cluster, pods))];
    return { text: pods.length === 0 ? none : tables.join('\n\n'), data: listOf(pods) };
  },
};
