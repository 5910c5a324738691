import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { Cluster } from '../../cluster.ts';
import { isJob, resourceOf } from '../../job/findJob.ts';
import { follow } from '../../job/waitCommand.ts';
import type { JobObject } from '../../objects.ts';
import { printNote } from '../../terminal.ts';
import type { Converted, JobManifest } from '../types.ts';
import {
  autoscalersOf,
  type DeploymentObject,
  decideHandover,
  type Handover,
  hasCallers,
  instancesFor,
  type Neighbour,
  type TakeOverState,
} from './decide.ts';
import { autoscalerObstacle, isOfSameOrigin, obstacleOf, withOrigin } from './obstacle.ts';

const NEIGHBOURS = 'services,pods,horizontalpodautoscalers.autoscaling';
/** Default progress deadline of a Deployment. */
const READY_MS = 10 * 60_000;
/** Time for calls in progress to end before the Deployment is deleted. */
const LAST_CALLS_MS = 10_000;
const ONLY_BY_HAND =
  'the StatefulSet is kept, because each of its Pods must stop before its instance starts, and only you know when that is safe: import it without --take-over, and take these steps';

/**
 * Moves Deployments to their jobs one at a time, so the cluster needs spare capacity for only one
 * Deployment. If a Deployment cannot be moved, it is kept, and `problems` gives the reason.
 * Rerunning the command resumes the move.
 */
export async function takeOver(
  cluster: Cluster,
  converted: readonly Converted[],
): Promise<readonly Converted[]> {
  const taken: Converted[] = [];
  for (const conversion of converted) taken.push(await attempt(cluster, conversion));
  return taken;
}

async function attempt(cluster: Cluster, conversion: Converted): Promise<Converted> {
  const { object, replaces, steps } = conversion;
  if (steps !== undefined)
    return { ...conversion, object: undefined, problems: [ONLY_BY_HAND, ...steps] };
  if (object === undefined || replaces?.startsWith('deployment/') !== true) return conversion;
  try {
    const written = withOrigin(object, replaces);
    const job = await move(cluster.in(object.metadata.namespace), replaces, written);
    return { ...conversion, object: job, replaces: undefined };
  } catch (error) {
    const reason = errorMessage(error);
    return { ...conversion, object: undefined, problems: [reason] };
  }
}

/**
 * Runs the Deployment and the job side by side until traffic has moved to the job. Returns the job
 * with the required instance count.
 */
async function move(cluster: Cluster, old: string, written: JobManifest): Promise<JobManifest> {
  const say = (line: string): void => printNote(`${old}: ${line}`);
  const before = await readState(cluster, old, written);
  if (before === undefined) return movedBefore(cluster, written);
  const { name } = written.metadata;
  const planned = decideHandover(before.deployment, name, before.neighbours);
  const obstacle =
    nameConflictOf(before.job, written) ??
    obstacleOf(before.deployment, written) ??
    autoscalerObstacle(autoscalersOf(before.deployment.metadata.name, before.neighbours)) ??
    (await missingPermission(cluster, old, planned));
  if (obstacle !== undefined) throw new Error(`the Deployment is kept: ${obstacle}`);
  const instances = instancesFor(before);
  const job = withInstances(written, instances);
  const applied = await cluster.apply({ file: '-', text: JSON.stringify(job) });
  const started = applied.filter(isJob);
  await untilReady(cluster, started, hasCallers(name, before.neighbours));
  const now = await readState(cluster, old, written);
  // The Deployment scaled up while the job was starting, so the job is too small for the traffic.
  if (now === undefined || instancesFor(now) > instances) return move(cluster, old, written);
  const { changes, shared } = decideHandover(now.deployment, name, now.neighbours);
  for (const { kind, name: changed, spec } of changes) {
    await cluster.patch(kind.toLowerCase(), changed, { spec });
    say(`${kind} ${changed} now points to the job`);
  }
  for (const service of shared)
    say(
      `Service ${service} selects other Pods too: requests to the remaining Pods of the Deployment may fail while they stop`,
    );
  await sleep(LAST_CALLS_MS);
  // An instance that was ready may fail once it receives the full traffic.
  await untilReady(cluster, started, changes.length > 0 || hasCallers(name, now.neighbours));
  await cluster.remove('deployment', now.deployment.metadata.name);
  say('deleted');
  return job;
}

/**
 * Waits until the jobs are ready. Otherwise throws an error that explains why the Deployment is
 * kept and what to do next. If a job already receives traffic, the error must not advise deleting
 * it.
 */
async function untilReady(
  cluster: Cluster,
  started: readonly JobObject[],
  isCalled: boolean,
): Promise<void> {
  for (const job of started) {
    const { state, text } = await follow(cluster, job, Date.now() + READY_MS);
    if (state === 'done') continue;
    const next = isCalled
      ? 'traffic already goes to the job, so do not delete it: once it is ready, run the same command again'
      : `to give up, run mezzo job kill ${job.metadata.name}`;
    throw new Error(`the Deployment is kept, because its job is not ready: ${text}; ${next}`);
  }
}

/** Returns an error message if an unrelated job has the same name and would be overwritten. */
const nameConflictOf = (there: JobObject | undefined, written: JobManifest): string | undefined =>
  there === undefined || isOfSameOrigin(there, written)
    ? undefined
    : `another ${there.kind} is named ${there.metadata.name}: \`mezzo job kill ${there.metadata.name}\` if it is not needed; otherwise import without --take-over, and give the new job another name`;

/**
 * Checks the user's permissions before anything starts, because a missing permission would stop the
 * move half-way.
 */
async function missingPermission(
  cluster: Cluster,
  old: string,
  { changes }: Handover,
): Promise<string | undefined> {
  const changed = changes.map(({ kind, name }) => ['patch', `${kind.toLowerCase()}/${name}`]);
  for (const [verb = '', object = ''] of [...changed, ['delete', old]])
    if (!(await cluster.may(verb, object))) return `you may not ${verb} ${object}`;
  return undefined;
}

/** Reads the current state; undefined when the Deployment is gone. */
async function readState(
  cluster: Cluster,
  old: string,
  written: JobManifest,
): Promise<TakeOverState | undefined> {
  const [deployment] = await cluster.find<DeploymentObject>(old);
  if (deployment === undefined) return undefined;
  const job = await jobOf(cluster, written);
  const lists = await Promise.all([cluster.list<Neighbour>(NEIGHBOURS), scaledObjects(cluster)]);
  return { deployment, job, neighbours: lists.flat() };
}

/**
 * Lists KEDA's ScaledObjects; none if KEDA is not installed. If the user may not read them, the
 * autoscaler that one of them owns stops the move.
 */
const scaledObjects = (cluster: Cluster): Promise<readonly Neighbour[]> =>
  cluster.list<Neighbour>('scaledobjects.keda.sh').catch((error: unknown) => {
    if (/have a resource type|forbidden/i.test(errorMessage(error))) return [];
    throw error;
  });

async function jobOf(cluster: Cluster, written: JobManifest): Promise<JobObject | undefined> {
  const [job] = await cluster.find<JobObject>(`${resourceOf(written)}/${written.metadata.name}`);
  return job;
}

const withInstances = (job: JobManifest, instances = 1): JobManifest => ({
  ...job,
  spec: { ...job.spec, instances },
});

/**
 * Returns the job that an earlier run created. The manifest from that run may be lost: either that
 * run ended before writing it, or the current run has truncated the output file.
 */
async function movedBefore(cluster: Cluster, written: JobManifest): Promise<JobManifest> {
  const job = await jobOf(cluster, written);
  if (job === undefined || !isOfSameOrigin(job, written))
    throw new Error('it does not run in this namespace');
  return withInstances(written, job.spec.instances);
}
