import type { KillCause } from '../../../../../common/model/causes/stopCause.ts';
import { parseKey } from '../../../../../common/model/keys.ts';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../../../common/model/labels.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type ObjectKey } from '../../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import type { Rng } from '../../../../../common/ports/rng.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import type { CacheReader } from '../../../runtime/cache.ts';
import type { WorkQueue } from '../../../runtime/workQueue.ts';
import { annotationOf, hasEnded, hasPodEnded } from '../../../tasks/containerFacts.ts';
import { isKeptPod, isWorthKeeping } from '../../../tasks/keptPod.ts';
import { isRefusal } from '../../../tasks/keptPodWrites.ts';
import { UNTRACKED } from '../../../tasks/taskWrites.ts';
import { podTasks } from '../pod/podMetadata.ts';
import { writeQueue } from '../writeQueue.ts';
import { DeferredWrites, type Urgency } from './deferredWrites.ts';
import { stepRank, type UpdateStep } from './podUpdates.ts';

/**
 * The desired state of one Pod. Requested changes accumulate here until the Pod reaches this state;
 * then the entry is dropped.
 */
export interface DesiredPod {
  readonly uid: string;
  /** The last acknowledged step of each container. */
  readonly acknowledged?: { readonly [container: string]: UpdateStep };
  /** The last acknowledged health result of each container. */
  readonly acknowledgedHealth?: { readonly [container: string]: string };
  readonly kill?: {
    readonly graceSeconds: number | undefined;
    readonly reason?: string;
    readonly cause?: KillCause;
  };
  /** The Pod is no longer needed: remove its finalizer and delete it. */
  readonly release?: true;
}

export type PodWrite =
  | { readonly kind: 'none' }
  | { readonly kind: 'patch'; readonly body: unknown }
  | { readonly kind: 'delete'; readonly graceSeconds: number | undefined };

/**
 * Returns the next write towards the desired state. Annotations and the finalizer are written
 * first, and then the Pod is deleted, unless it stays for its log.
 */
export function nextPodWrite(pod: Pod, desired: DesiredPod, mayKeep = false): PodWrite {
  if (isKeptPod(pod)) return { kind: 'none' };
  const annotations = annotationsToWrite(pod, desired);
  const isReleased = desired.release === true && hasTaskFinalizer(pod);
  if (!isReleased && Object.keys(annotations).length === 0) return deletionOf(pod, desired);
  const { uid, resourceVersion, finalizers = [] } = pod.metadata;
  const left = finalizers.filter((finalizer) => finalizer !== TASK_FINALIZER);
  const metadata = {
    uid,
    resourceVersion,
    annotations,
    ...(isReleased ? { finalizers: left, managedFields: UNTRACKED } : {}),
    ...(isReleased && mayKeep && isWorthKeeping(pod) ? { labels: { [LABEL.kept]: '0' } } : {}),
  };
  return { kind: 'patch', body: { metadata } };
}

const hasTaskFinalizer = (pod: Pod): boolean =>
  pod.metadata.finalizers?.includes(TASK_FINALIZER) ?? false;
const isDeleting = (pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined;

function annotationsToWrite(pod: Pod, desired: DesiredPod): { readonly [key: string]: string } {
  const owed: { [key: string]: string } = {};
  const stored = pod.metadata.annotations ?? {};
  for (const [container, step] of Object.entries(desired.acknowledged ?? {}))
    if (stepRank(step) > stepRank(stepIn(stored, container)))
      owed[annotationOf(ANNOTATION.acknowledged, container)] = step;
  for (const [container, verdict] of Object.entries(desired.acknowledgedHealth ?? {})) {
    const key = annotationOf(ANNOTATION.acknowledgedHealth, container);
    if (stored[key] !== verdict) owed[key] = verdict;
  }
  if (desired.kill === undefined || isDeleting(pod) || hasPodEnded(pod)) return owed;
  const { reason, cause } = desired.kill;
  if (reason !== undefined && stored[ANNOTATION.killReason] === undefined) {
    owed[ANNOTATION.killReason] = reason;
    if (cause !== undefined) owed[ANNOTATION.killCause] = cause;
  }
  // The patch has a resourceVersion precondition, so the annotation reliably lists the containers
  // that had not ended before the kill.
  if (stored[ANNOTATION.killing] === undefined)
    owed[ANNOTATION.killing] = podTasks(pod)
      .map((task) => task.container)
      .filter((container) => !hasEnded(pod, container))
      .join(',');
  return owed;
}

function deletionOf(pod: Pod, desired: DesiredPod): PodWrite {
  const hasAllEnded = hasPodEnded(pod);
  // An ended Pod is not killed; it stays until its last update is acknowledged.
  if (desired.release !== true && (desired.kill === undefined || hasAllEnded))
    return { kind: 'none' };
  const graceSeconds = hasAllEnded ? 0 : desired.kill?.graceSeconds;
  if (!isDeleting(pod)) return { kind: 'delete', graceSeconds };
  // A later kill can only shorten the grace period: Kubernetes refuses to extend it.
  const pendingSeconds = pod.metadata.deletionGracePeriodSeconds ?? 0;
  const shorter = graceSeconds !== undefined && graceSeconds < pendingSeconds;
  return shorter ? { kind: 'delete', graceSeconds } : { kind: 'none' };
}

export function stepIn(
  annotations: { readonly [key: string]: string },
  container: string,
): UpdateStep | undefined {
  const step = annotations[annotationOf(ANNOTATION.acknowledged, container)];
  return stepRank(step as UpdateStep) < 0 ? undefined : (step as UpdateStep);
}

export interface PodWriterOptions {
  readonly kube: KubeApi;
  readonly pods: CacheReader<Pod>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  /**
   * Returns true while launches are waiting for the API server. Writes that only record
   * acknowledgements are then delayed. Default: never busy.
   */
  readonly isBusy?: (() => boolean) | undefined;
  /** Whether failed Pods may stay for their logs. */
  readonly keepsPods?: boolean | undefined;
}

/** Maximum number of concurrent writes to task Pods. */
const CONCURRENT_WRITES = 16;
/**
 * Maximum number of consecutive writes to one Pod. If more are needed, another writer is reverting
 * the changes, so this writer backs off.
 */
const MAX_WRITES_PER_RUN = 6;

/**
 * Brings Pods to their desired state. Retries after lost replies, conflicts and API server outages.
 */
export class PodWriter {
  readonly #options: PodWriterOptions;
  readonly #desired = new Map<string, DesiredPod>();
  readonly #queue: WorkQueue;
  readonly #deferred: DeferredWrites;

  constructor(options: PodWriterOptions) {
    this.#options = options;
    const { clock, rng, log, isBusy } = options;
    this.#deferred = new DeferredWrites({ clock, isBusy, onDue: (key) => this.#queue.add(key) });
    this.#queue = writeQueue({
      clock,
      rng,
      log,
      name: 'podWriter',
      concurrency: CONCURRENT_WRITES,
      write: (key) => this.#write(key),
    });
  }

  /** Adds to the desired state of the Pod; newer values win. */
  request(pod: Pod, more: Omit<DesiredPod, 'uid'>): void {
    const uid = pod.metadata.uid ?? '';
    const key = `${pod.metadata.namespace ?? ''}/${pod.metadata.name}`;
    const before = this.#desired.get(key);
    const desired = merged(before?.uid === uid ? before : undefined, more, uid);
    this.#desired.set(key, desired);
    if (desired.kill === undefined && desired.release === undefined)
      this.#deferred.add(key, urgencyOf(desired));
    else {
      this.#deferred.delete(key);
      this.#queue.add(key);
    }
  }

  /** Number of Pods that have not reached their desired state. */
  get size(): number {
    return this.#desired.size;
  }

  stop(): void {
    this.#deferred.stop();
    void this.#queue.stop();
  }

  async #write(key: string): Promise<void> {
    const { pods, kube } = this.#options;
    const { namespace, name } = parseKey(key);
    const where: ObjectKey = { namespace, name };
    let pod = pods.get(where);
    let mayKeep = this.#options.keepsPods === true;
    for (let writes = 0; writes < MAX_WRITES_PER_RUN; writes += 1) {
      const desired = this.#desired.get(key);
      if (desired === undefined) return;
      if (pod === undefined || pod.metadata.uid !== desired.uid) pod = await this.#read(where);
      if (pod === undefined || pod.metadata.uid !== desired.uid) {
        this.#finish(key, desired);
        return;
      }
      const write = nextPodWrite(pod, desired, mayKeep);
      if (write.kind === 'none') {
        if (this.#finish(key, desired)) return;
        continue;
      }
      try {
        if (write.kind === 'delete') {
          await this.#delete(where, desired.uid, write.graceSeconds);
          if (this.#finish(key, desired)) return;
        } else pod = await kube.patch<Pod>(PODS, where, 'merge', write.body);
      } catch (error) {
        // A policy may refuse only the label.
        if (mayKeep && isRefusal(error) && isWorthKeeping(pod)) mayKeep = false;
        else if (!isKubeError(error, 'conflict', 'notFound')) throw error;
        pod = await this.#read(where);
      }
    }
    // Another writer reverts the changes, so back off.
    throw new OperatorError('conflict', `Pod ${key}: another writer keeps reverting its changes`);
  }

  /** Drops the desired state if nothing was added meanwhile. */
  #finish(key: string, desired: DesiredPod): boolean {
    if (this.#desired.get(key) !== desired) return false;
    this.#desired.delete(key);
    return true;
  }

  async #delete(where: ObjectKey, uid: string, graceSeconds: number | undefined): Promise<void> {
    await this.#options.kube.delete(PODS, where, {
      uid,
      ...(graceSeconds === undefined ? {} : { gracePeriodSeconds: graceSeconds }),
    });
  }

  async #read(where: ObjectKey): Promise<Pod | undefined> {
    try {
      return await this.#options.kube.get<Pod>(PODS, where);
    } catch (error) {
      if (isKubeError(error, 'notFound')) return undefined;
      throw error;
    }
  }
}

function urgencyOf({ acknowledged = {}, acknowledgedHealth = {} }: DesiredPod): Urgency {
  const steps = Object.values(acknowledged);
  const isPastStart = steps.some((step) => stepRank(step) > stepRank('running'));
  if (isPastStart || Object.keys(acknowledgedHealth).length > 0) return 'other';
  return steps.includes('running') ? 'running' : 'starting';
}

function merged(
  before: DesiredPod | undefined,
  more: Omit<DesiredPod, 'uid'>,
  uid: string,
): DesiredPod {
  return {
    ...before,
    ...more,
    acknowledged: { ...before?.acknowledged, ...more.acknowledged },
    acknowledgedHealth: { ...before?.acknowledgedHealth, ...more.acknowledgedHealth },
    uid,
  };
}
