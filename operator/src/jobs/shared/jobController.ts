import type { JobFault } from '../../../../common/model/job.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Controller } from '../../runtime/controller.ts';
import { refusalReason } from '../../runtime/explainRefusal.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { adoptTasks } from './adoptTasks.ts';
import { decideOrphan } from './decideOrphan.ts';
import { type Prepared } from './gatherJob.ts';
import type { JobControllerOptions } from './jobContext.ts';
import { setPending } from './jobDemand.ts';
import { watchJobKeys, watchJobs } from './jobWatches.ts';
import { isOrphaning, orphanedTasks, stopOrphanedTasks } from './orphanedTasks.ts';
import { queueLaneOf } from './queueLane.ts';
import { nextCheck, reconcileJob } from './reconcileJob.ts';

interface PermissionFailure {
  /** Uid of the job, or undefined if the job was deleted. */
  readonly uid: string | undefined;
  readonly fault: JobFault;
}

/**
 * Jobs that are reconciled at once. A reconcile mostly waits for its writes, so with fewer, hundreds
 * of updates would delay other jobs. With more, writes could time out in the client's queue: each
 * reconcile may add `CONCURRENT_STOPS` to it.
 */
const CONCURRENCY = 24;

/**
 * Creates the controller for one kind of job. It gathers facts, decides on a plan and applies it.
 * Keys are `namespace/name`.
 */
export function createJobController<T extends JobObject, Reads extends Prepared>(
  options: JobControllerOptions<T, Reads>,
): Controller {
  const { world, kind, cache, jobChanges, otherWatches = [] } = options;
  /** Jobs whose last reconcile failed because a permission was missing, by key. */
  const forbidden = new Map<string, PermissionFailure>();
  return {
    name: options.name,
    watches: [...watchJobs(world, kind, cache), watchJobKeys(jobChanges, kind), ...otherWatches],
    concurrency: CONCURRENCY,
    groupOf(key) {
      const named = parseKey(key);
      return `${named.namespace}/${queueLaneOf(cache.get(named), options.clock.nowMs())}`;
    },
    async reconcile(key) {
      const { namespace, name } = parseKey(key);
      const uid = cache.get({ namespace, name })?.metadata.uid;
      const known = forbidden.get(key);
      // A fault of a deleted job with the same name does not apply to the current job.
      const reportedFault = known?.uid === uid ? known?.fault : undefined;
      try {
        const result = await reconcileKey(options, key, reportedFault);
        forbidden.delete(key);
        return reportedFault === undefined ? result : REQUEUE_NOW;
      } catch (error) {
        if (!isKubeError(error, 'forbidden')) throw error;
        const fault = { reason: 'Forbidden', message: refusalReason(error.message) } as const;
        forbidden.set(key, { uid, fault });
        // The next pass reports the fault on the job. After that, the queue decides when to retry.
        if (reportedFault === undefined) return REQUEUE_NOW;
        throw error;
      }
    },
  };
}

const REQUEUE_NOW: WorkResult = { kind: 'requeueAfter', delayMs: 1 };

async function reconcileKey<T extends JobObject>(
  options: JobControllerOptions<T>,
  key: string,
  forbidden: JobFault | undefined,
): Promise<WorkResult> {
  const { namespace, name } = parseKey(key);
  const jobKey = jobKeyOf(options.kind, namespace, name);
  const object = options.cache.get({ namespace, name });
  if (options.cache.isUnreadable({ namespace, name }) || isOrphaning(object)) {
    // The job still exists: its Pods keep running, and nothing is started or stopped until it can
    // be read or is gone.
    setPending(options, jobKey, []);
    if (object !== undefined) await options.orphan?.(object);
    return { kind: 'awaitChange' };
  }
  // Stopping the tasks of a deleted job may take long or fail. Meanwhile the job must not start
  // more tasks.
  options.scheduler.sync(jobKey);
  if (object === undefined) {
    options.workloads.setPending(jobKey, []);
    options.forget?.(key);
    options.pace.forget(jobKey);
    options.turns.end(jobKey);
  }
  const orphans = orphanedTasks(options, jobKey, object);
  const isSettled = orphans.every((task) => decideOrphan(task, options.clock.nowMs()) === 'leave');
  const checkMs = isSettled ? undefined : options.clock.nowMs() + ORPHAN_CHECK_MS;
  let result = nextCheck(options, checkMs);
  let kept: string | undefined;
  const steps = [
    async () => {
      kept = await stopOrphanedTasks(options, jobKey, object, orphans);
    },
    // Must also run if a task of the deleted job cannot be stopped.
    async () => {
      if (object === undefined) return;
      const mayAdopt = options.kind === 'ServiceJob' && orphans.length > 0;
      if (
        mayAdopt &&
        (await adoptTasks(options.kube, object, orphanedTasks(options, jobKey, object)))
      )
        return;
      result = sooner(result, await reconcileJob(options, object, forbidden, kept));
    },
  ];
  await tryEach(steps, (step) => step());
  return result;
}

/** Returns the result that requeues sooner, with the `restMs` of `right`. */
function sooner(left: WorkResult, right: WorkResult): WorkResult {
  if (left.kind === 'awaitChange') return right;
  const isLeft = right.kind === 'awaitChange' || left.delayMs < right.delayMs;
  return isLeft ? { ...left, restMs: right.restMs ?? 0 } : right;
}

/** Interval at which a deleted job's Pods are checked. */
const ORPHAN_CHECK_MS = 30_000;
