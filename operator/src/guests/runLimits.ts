import { keyOf } from '../../../common/model/keys.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import { KUEUE_LABEL } from '../../../common/model/queues.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { ignoring, isKubeError, type ResourceRef } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  hasQueues,
  isSuspended,
  type QueuedObject,
  queuedKindOf,
  suspendPatch,
} from '../../../common/schema/queuedKinds.ts';
import type { CacheEvent } from '../runtime/cache.ts';
import { type Controller, type Watch, watch } from '../runtime/controller.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { killTask } from '../tasks/killTask.ts';
import { isJobStopped } from '../tasks/ownerKinds.ts';
import { killRequestedMs, timeOf } from '../tasks/podTimes.ts';
import { exitOf } from '../tasks/program.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { decideRunSeconds, maxRunSecondsOf, type Run, runRecord } from './decideRunSeconds.ts';
import type { GuestTools } from './guestTools.ts';
import { isLive } from './rules/members.ts';
import { isService } from './rules/needs.ts';
import { enabledGangOwnerOf } from './rules/readings.ts';

interface Owner extends QueuedObject {
  readonly status?: { readonly conditions?: readonly { type: string; status: string }[] };
}

/** The owner or single Pod whose label sets the limit. `maxSeconds` is NaN if that is malformed. */
interface Limited {
  readonly ref: ResourceRef;
  readonly object: Owner;
  readonly maxSeconds: number;
}

type PodRun = Run & { readonly pod: Pod };

const isOpen = ({ endMs }: Run): boolean => endMs === undefined;

/** The longest chain of owners is Job, JobSet, TrainJob. */
const MAX_OWNERS = 3;
/** An owner with many short Pods is read and written at most this often. */
const REST_MS = 5_000;
const RETRY_MS = 60_000;
const LONGEST_DELAY_MS = 3_600_000;

/** JobSets and Kubeflow's jobs have conditions of their own for a success. */
const isStopped = (object: Owner): boolean =>
  isSuspended(object) ||
  isJobStopped(object) ||
  (object.status?.conditions ?? []).some(
    ({ type, status }) => status === 'True' && (type === 'Completed' || type === 'Succeeded'),
  );

/**
 * Enforces Kueue's label for the maximum run time of a Job, another owner or a single Pod. Only the
 * time counts in which the owner has a Pod on a node. The watch notes the *run* of each Pod, from
 * its start to its end. A reconcile finds the object that has the limit, adds the finished runs to
 * an annotation on it, and stops it once the time is used up.
 * Guarantees: a run whose end no operator saw, and that left no Pod, is not counted.
 */
export class RunLimits implements Controller {
  readonly name = 'runLimit';
  readonly watches: readonly Watch[];
  readonly #options: GuestTools;
  /** The runs that go on or are not recorded yet, by owner and by the uid of the Pod. */
  readonly #runs = new Map<string, Map<string, PodRun>>();

  constructor(options: GuestTools) {
    const { pods, namespaces } = options.world;
    this.#options = options;
    this.watches = [
      watch(pods, this.#noteRun),
      watch(namespaces, (event) =>
        event.kind === 'modified' &&
        hasQueues(event.object.metadata) &&
        !hasQueues(event.previous.metadata)
          ? pods
              .byIndex('dependsOn', `Namespace/${event.object.metadata.name}`)
              .flatMap((object) => this.#noteRun({ kind: 'added', object }))
          : [],
      ),
    ];
  }

  #hasQueues({ metadata: { namespace: name = '' } }: Pod): boolean {
    return hasQueues(this.#options.world.namespaces.get({ name })?.metadata);
  }

  /** Notes the start or the end of a Pod's run. If it was either, returns the key to reconcile. */
  readonly #noteRun = ({
    kind,
    object: pod,
  }: Pick<CacheEvent<Pod>, 'kind' | 'object'>): string[] => {
    const { world, clock } = this.#options;
    const { namespace = '', uid = '' } = pod.metadata;
    const startMs = pod.guest && this.#hasQueues(pod) ? timeOf(pod.status?.startTime) : undefined;
    if (startMs === undefined && this.#runs.size === 0) return [];
    const controller = controllerOf(pod);
    // The runs count for an owner only if Kueue knows its kind. Any other Pod counts alone.
    const owner = queuedKindOf(controller)
      ? (enabledGangOwnerOf(pod, world.gangsOf) ?? controller)
      : undefined;
    const key = owner ? ownerKeyOf(namespace, owner) : `Pod/${namespace}/${uid}`;
    const runs = this.#runs.get(key) ?? new Map<string, PodRun>();
    const known = runs.get(uid);
    const isRunning = kind !== 'deleted' && isLive(pod) && startMs !== undefined;
    if (known !== undefined) {
      const hasJustEnded = !isRunning && isOpen(known);
      if (hasJustEnded) runs.set(uid, { ...known, endMs: clock.nowMs() });
      return hasJustEnded ? [key] : [];
    }
    const mayHaveLimit = owner !== undefined || maxRunSecondsOf(pod) !== undefined;
    // A new leader also counts the Pods that had ended before it listed them.
    const isNewRun = isRunning || kind === 'added';
    if (startMs === undefined || !mayHaveLimit || !isNewRun) return [];
    const endMs = killRequestedMs(pod) ?? timeOf(exitOf(pod)?.finishedAt) ?? startMs;
    // The clock of a node may be wrong, but the Pod started between its admission and now.
    const sinceMs = Math.max(startMs, pod.guest?.admittedAtMs ?? 0);
    const run = { pod, startMs: Math.min(sinceMs, clock.nowMs()) };
    runs.set(uid, { ...run, endMs: isRunning ? undefined : endMs });
    this.#runs.set(key, runs);
    return [key];
  };

  async reconcile(key: string): Promise<WorkResult> {
    const byPod = this.#runs.get(key) ?? new Map<string, PodRun>();
    const runs = [...byPod.values()];
    const nowMs = this.#options.clock.nowMs();
    const { pod } = runs.findLast(isOpen) ?? runs.at(-1) ?? {};
    const limited = pod && this.#hasQueues(pod) ? await this.#findLimited(pod) : undefined;
    const delayMs =
      limited &&
      (await this.#enforce(limited, runs, nowMs).catch((error: unknown) => {
        if (!isKubeError(error, 'forbidden', 'invalid', 'notFound')) throw error;
        return this.#warnAndRetry(limited, error.message);
      }));
    for (const run of runs) if (run.endMs !== undefined) byPod.delete(run.pod.metadata.uid ?? '');
    if (this.#runs.get(key)?.size === 0) this.#runs.delete(key);
    return delayMs === undefined || byPod.size === 0
      ? { kind: 'awaitChange', restMs: REST_MS }
      : { kind: 'requeueAfter', delayMs, restMs: Math.min(delayMs, REST_MS) };
  }

  /** The topmost limit applies, because some controllers copy their labels to what they create. */
  async #findLimited(pod: Pod): Promise<Limited | undefined> {
    const { kube, world } = this.#options;
    const limitOf = (ref: ResourceRef, object: Owner) => {
      const maxSeconds = maxRunSecondsOf(object);
      return maxSeconds === undefined ? undefined : { ref, object, maxSeconds };
    };
    let owner = controllerOf(pod);
    if (queuedKindOf(owner) === undefined) {
      // The replica of a service would only be replaced.
      if (owner && isService(pod)) return undefined;
      const { metadata } = world.pods.get(pod.metadata) ?? pod;
      return metadata.uid === pod.metadata.uid ? limitOf(PODS, { metadata }) : undefined;
    }
    let found: Limited | undefined;
    for (let depth = 0; owner && depth < MAX_OWNERS; depth += 1) {
      const ref = queuedKindOf(owner);
      if (ref === undefined) break;
      const object: Owner | undefined = await kube
        .get<Owner>(ref, { ...keyOf(pod), name: owner.name })
        .catch(ignoring('notFound', 'forbidden'));
      if (object === undefined) break;
      found = limitOf(ref, object) ?? found;
      owner = controllerOf(object);
    }
    return found;
  }

  /** Records the ended runs, or stops the object. Returns the delay of the next check, if any. */
  async #enforce(limited: Limited, runs: readonly PodRun[], nowMs: number) {
    const { ref, object } = limited;
    const isMalformed = Number.isNaN(limited.maxSeconds);
    if (isMalformed)
      return this.#warnAndRetry(
        limited,
        'write its value as a positive number without a unit, such as "600"',
      );
    const maxSeconds = Math.max(limited.maxSeconds, ...this.#limitsWhenAdmitted(limited, runs));
    const seconds = decideRunSeconds(object, runs, nowMs);
    const isRunning = runs.some(isOpen) && !isStopped(object);
    if (isRunning && seconds >= maxSeconds)
      return await this.#stop({ ...limited, maxSeconds }, nowMs);
    const mayRunAgain = ref !== PODS && (isSuspended(object) || !isStopped(object));
    if (mayRunAgain && !runs.every(isOpen))
      await this.#patch(limited, runRecord(object, seconds, nowMs));
    const leftMs = Math.ceil((maxSeconds - seconds) * 1000);
    return isRunning ? Math.min(leftMs, LONGEST_DELAY_MS) : undefined;
  }

  /** Returns the limits with which the running Pods were admitted. A later, lower label spares them. */
  #limitsWhenAdmitted({ ref }: Limited, runs: readonly PodRun[]): ReadonlySet<number> {
    const running = runs.filter(isOpen);
    return new Set(
      running.flatMap(({ pod }) => {
        // The admission of a gang's member records the limit of the gang's owner, such as a JobSet.
        // That says nothing about a Job between the two.
        const isBetween =
          ref === BATCH_JOBS && enabledGangOwnerOf(pod, this.#options.world.gangsOf);
        const seconds = ref === PODS || isBetween ? undefined : admittedAsOf(pod)?.maxRunSeconds;
        // The record has 0 if there was no limit.
        return seconds === undefined ? [] : seconds || Number.POSITIVE_INFINITY;
      }),
    );
  }

  /** Evicts a Pod, or fails a Job. Other kinds cannot fail: they are suspended, as under Kueue. */
  async #stop(limited: Limited, nowMs: number): Promise<number | undefined> {
    const { kube } = this.#options;
    const { ref, object, maxSeconds } = limited;
    const excess = `ran longer than its label ${KUEUE_LABEL.maxRunSeconds} allows (${maxSeconds})`;
    if (ref === PODS) return await this.#evict(limited, `it ${excess}`, nowMs);
    const message = `the ${ref.kind} ${excess}`;
    if (ref === BATCH_JOBS) {
      // The Job controller then stops the Pods, and adds the condition Failed.
      const failure = { type: 'FailureTarget', status: 'True', reason: 'RanTooLong', message };
      const conditions = [
        ...(object.status?.conditions ?? []),
        { ...failure, lastTransitionTime: isoTime(nowMs) },
      ];
      const metadata = { resourceVersion: object.metadata.resourceVersion };
      const body = { metadata, status: { conditions } };
      await kube.patch(ref, keyOf(object), 'merge', body, { subresource: 'status' });
    } else await this.#patch(limited, runRecord(object, 0, nowMs), suspendPatch(ref, true));
    this.#event(limited, 'RanTooLong', `${message}, so Mezzo stops it`);
    return undefined;
  }

  async #evict(limited: Limited, why: string, nowMs: number): Promise<number | undefined> {
    const { metadata } = limited.object;
    const pod = this.#options.world.pods.get(metadata);
    if (pod === undefined || pod.metadata.uid !== metadata.uid) return undefined;
    const order = { cause: 'runLimit', why, nowMs } as const;
    const outcome = await killTask(this.#options, taskViewOf(pod), order);
    return outcome.kind === 'blocked' ? this.#warnAndRetry(limited, outcome.message) : undefined;
  }

  async #patch({ ref, object }: Limited, annotations: object, more = {}): Promise<void> {
    const metadata = { resourceVersion: object.metadata.resourceVersion, annotations };
    await this.#options.kube.patch(ref, keyOf(object), 'merge', { metadata, ...more });
  }

  #warnAndRetry(limited: Limited, why: string): number {
    this.#event(
      limited,
      'RunLimitIgnored',
      `Mezzo cannot enforce ${KUEUE_LABEL.maxRunSeconds}: ${why}`,
    );
    return RETRY_MS;
  }

  #event({ ref, object }: Limited, reason: 'RanTooLong' | 'RunLimitIgnored', note: string): void {
    const target = { apiVersion: ref.version, kind: ref.kind, ...object };
    this.#options.recorder.event(target, 'Warning', reason, note);
  }
}
