import { LABEL } from '../../../common/model/labels.ts';
import { RUNNER_NAME } from '../../../common/model/processes/runnerLayout.ts';
import { type Call, type CommandEntry, UsageError } from '../command.ts';
import { findTasks, isTargeted } from '../job/findTarget.ts';
import { inOrder, selectorOf } from '../job/podsOf.ts';
import { type Listing, listing } from '../listing.ts';
import type { ContainerObject, PodObject } from '../objects.ts';
import { ALL_NAMESPACES, inScope } from '../scope.ts';
import { type Column, since } from '../table.ts';
import { instanceIn } from './instanceIn.ts';
import { processTables } from './processTables.ts';

/** All containers, init containers first. The runner's installer is left out once it is done. */
export const containersOf = ({ status }: PodObject): readonly ContainerObject[] => [
  ...(status?.initContainerStatuses ?? []).filter(
    ({ name, state }) => name !== RUNNER_NAME || state?.terminated?.exitCode !== 0,
  ),
  ...(status?.containerStatuses ?? []),
];

export const isOver = ({ status }: PodObject): boolean =>
  status?.phase === 'Succeeded' || status?.phase === 'Failed';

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
  ['IP', ({ status }) => status?.podIP, 'wide'],
  ['IMAGES', ({ spec }) => spec.containers?.map(({ image }) => image).join(','), 'wide'],
];

const JOB_COLUMN: Column<PodObject> = ['JOB', ({ metadata }) => metadata.labels?.[LABEL.job]];

async function allTasks({ cluster, options }: Call): Promise<Listing<PodObject>> {
  if (options['instance'] !== undefined) throw new UsageError('--instance needs the name of a job');
  return {
    objects: inOrder(await cluster.list('pods', ...inScope(options, LABEL.job))),
    columns: (now) => [JOB_COLUMN, ...columns(now)],
    none: 'no tasks of jobs here',
  };
}

async function tasksOfJob({
  cluster,
  args: [name = ''],
  options,
}: Call): Promise<Listing<PodObject>> {
  if (options['allNamespaces'] === true)
    throw new UsageError('a name and --all-namespaces exclude each other; use -n');
  const instance = instanceIn(options);
  const target = await findTasks(cluster, name);
  const scope = inScope(options, selectorOf(target.job));
  const objects = inOrder(await cluster.list('pods', ...scope))
    .filter(isTargeted(target))
    .filter(
      ({ metadata }) => instance === undefined || metadata.labels?.[LABEL.instance] === instance,
    );
  const job = target.job.metadata.name;
  const subject = instance === undefined ? job : `instance ${instance} of ${job}`;
  const none = options['selector']
    ? `${subject} has no tasks with these labels`
    : `${subject} has no tasks; mezzo job why ${name} shows the reason`;
  return { objects, columns, none, details: () => processTables(cluster, objects) };
}

export const STATUS_COMMAND: CommandEntry = {
  usage: 'task status [job]',
  does: 'tasks of all jobs, or of one job with the runs of their processes; ended tasks are shown while their Pods are retained',
  ...listing([['--instance <number>', 'one instance only'], ALL_NAMESPACES], (call) =>
    call.args.length === 0 ? allTasks(call) : tasksOfJob(call),
  ),
};
