import { jobKeyOf } from '../../../../common/model/job.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Controller, Watch } from '../../runtime/controller.ts';
import { refusalReason } from '../../runtime/explainRefusal.ts';
import { STATUS_GAP_MS } from '../../runtime/statusPace.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { adoptTasks } from './adoptTasks.ts';
import { decideOrphan } from './decideOrphan.ts';
import { isUpdating, type Prepared } from './gatherJob.ts';
import type { JobControllerOptions } from './jobContext.ts';
import { setPending } from './jobDemand.ts';
import { type Cause, JobQueues, type KindControllers } from './jobQueues.ts';
import { awaitsNamespace } from './jobRole.ts';
import {
  isLeaving,
  jobOfKind,
  watchEdits,
  watchJobKeys,
  watchRecordsAndLimits,
} from './jobWatches.ts';
import { isOrphaning, orphanedTasks, stopOrphanedTasks } from './orphanedTasks.ts';
import { type Reconcile, reconcileJob } from './reconcileJob.ts';

/**
 * Creates the controllers for one kind of job. They gather facts, decide on a plan and apply it.
 * Keys are `namespace/name`.
 */
export function createJobController<T extends JobObject, Reads extends Prepared>(
  options: JobControllerOptions<T, Reads>,
): KindControllers {
  const { world, name, kind, cache, jobChanges, otherWatches = [] } = options;
  const { memory } = options.workloads;
  const queues: JobQueues = new JobQueues(options.clock, (key, cause) =>
    reconcile(options, { key, cause, queues }),
  );
  /** A new leader's first look at an unchanged job must not delay the jobs that are new. */
  const firstCause = (key: string): Cause => {
    const job = cache.get(parseKey(key));
    return job && job.status?.observedGeneration === job.metadata.generation ? 'instances' : 'job';
  };
  const wakes =
    (cause: Cause) =>
    (watch: Watch): Watch =>
    () =>
      watch((key) => queues.add(key, memory.has(`${kind}/${key}`) ? cause : firstCause(key)));
  const controller = (queue: string, cause: Cause, watches?: readonly Watch[]): Controller => ({
    ...queues.controller(queue, cause, watches),
    isUrgent: (key) => cache.get(parseKey(key))?.spec.tier === 'production',
  });
  return {
    instances: controller('jobInstances', 'instances'),
    others: [
      ...(kind === 'ServiceJob' ? [controller(`${name}Update`, 'step')] : []),
      // The watches start last, because they feed all the queues.
      controller(name, 'job', [
        ...[watchEdits(cache), ...otherWatches].map(wakes('job')),
        ...watchRecordsAndLimits(world, cache).map(wakes('instances')),
        ...[watchPods(options, queues), watchJobKeys(jobChanges, kind)].map(wakes('instances')),
      ]),
    ],
  };
}

function watchPods<T extends JobObject>(
  { world, kind, cache, workloads }: JobControllerOptions<T>,
  queues: JobQueues,
): Watch {
  return (enqueue) =>
    world.pods.subscribe((event) => {
      const former = event.kind === 'modified' ? event.previous : undefined;
      const [key = former && jobOfKind(kind, former)[0]] = jobOfKind(kind, event.object);
      if (key === undefined) return;
      const job = cache.get(parseKey(key));
      if (job === undefined && isLeaving(event)) return;
      const { slots, isExpected } = workloads.memory.get(`${kind}/${key}`) ?? {};
      slots?.see(event);
      // A ready task needs no replacement, so its watch must not begin behind a backlog of those.
      const beginsWatch =
        former && job && isUpdating(job) && taskViewOf(event.object).state.state === 'RUNNING';
      if (isExpected?.(event) === true) queues.addAfter(key, 'instances', STATUS_GAP_MS);
      else if (beginsWatch) queues.add(key, 'step');
      else enqueue(key);
    });
}

/** Decides only the open slots of a steady job, and any other job as a whole. */
async function reconcile<T extends JobObject>(
  options: JobControllerOptions<T>,
  { key, cause, queues }: Pick<Reconcile, 'key' | 'cause' | 'queues'>,
): Promise<void> {
  const jobKey = `${options.kind}/${key}`;
  const object = options.cache.get(parseKey(key));
  const known = options.workloads.memory.get(jobKey);
  const uid = object?.metadata.uid;
  // The memory of a deleted job with the same name does not apply to the current job.
  const memory = known !== undefined && known.uid === uid ? known : { uid };
  options.workloads.memory.set(jobKey, memory);
  const { slots, forbidden } = memory;
  const run = { key, cause, queues, memory };
  try {
    const isPartial =
      object && slots && cause !== 'job' && !options.cache.isUnreadable(object.metadata);
    if (!(isPartial && (await reconcileJob(options, object, { ...run, slots }))))
      await reconcileKey(options, run);
    memory.forbidden = undefined;
    if (object === undefined) options.workloads.memory.delete(jobKey);
  } catch (error) {
    memory.slots = memory.isExpected = undefined;
    if (!isKubeError(error, 'forbidden')) throw error;
    memory.forbidden = { reason: 'Forbidden', message: refusalReason(error.message) };
    // The next pass reports the fault on the job. After that, the queue decides when to retry.
    if (forbidden !== undefined) throw error;
  }
  if (memory.forbidden !== forbidden) queues.addAfter(key, cause, 0);
}

/** Decides a whole job, and stops the tasks of deleted jobs with its name. */
async function reconcileKey<T extends JobObject>(
  options: JobControllerOptions<T>,
  run: Reconcile,
): Promise<void> {
  const { key, memory, queues } = run;
  const { namespace, name } = parseKey(key);
  const jobKey = jobKeyOf(options.kind, namespace, name);
  const object = options.cache.get({ namespace, name });
  memory.slots = memory.isExpected = undefined;
  if (options.cache.isUnreadable({ namespace, name }) || isOrphaning(object)) {
    // The job still exists: its Pods keep running, and nothing is started or stopped until it can
    // be read or is gone.
    setPending(options, jobKey, []);
    if (object !== undefined && isOrphaning(object)) await options.orphan?.(object);
    return;
  }
  // Stopping the tasks of a deleted job may take long or fail. Meanwhile the job must not start
  // more tasks.
  options.scheduler.sync(jobKey);
  if (object === undefined) {
    options.workloads.setPending(jobKey, []);
    options.forget?.(key);
    options.pace.forget(jobKey);
  }
  const orphans = orphanedTasks(options, jobKey, object);
  const isSettled = orphans.every((task) => decideOrphan(task, options.clock.nowMs()) === 'leave');
  let kept: string | undefined;
  const steps = [
    async () => {
      kept = await stopOrphanedTasks(options, jobKey, object, orphans);
    },
    // Must also run if a task of the deleted job cannot be stopped.
    async () => {
      if (object === undefined || awaitsNamespace(options.world, object)) return;
      const mayAdopt = options.kind === 'ServiceJob' && orphans.length > 0;
      if (mayAdopt && (await adoptTasks(options, object, orphanedTasks(options, jobKey, object))))
        return;
      await reconcileJob(options, object, { ...run, kept });
    },
  ];
  await tryEach(steps, (step) => step());
  if (memory.slots && orphanedTasks(options, jobKey, object).length > 0) memory.slots = undefined;
  if (!isSettled) queues.addAfter(key, 'instances', ORPHAN_CHECK_MS);
}

/** Interval at which a deleted job's Pods are checked. */
const ORPHAN_CHECK_MS = 30_000;
