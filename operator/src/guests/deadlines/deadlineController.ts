import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { NAMESPACE_ADMIT, OWN_DEADLINE } from '../../../../common/model/guest.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { ignoring, isKubeError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { Channel, type Controller, type Watch, watch } from '../../runtime/controller.ts';
import { listPages } from '../../runtime/listPages.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import type { GuestTools } from '../guestTools.ts';
import { isLive } from '../rules/members.ts';
import { decideDeadline, hasCredit, nearMsOf } from './decideDeadline.ts';
import { FIELD_MANAGER } from './decideManagers.ts';

/** Jobs are polled. The delay is the time since the Job last lost a Pod, within these bounds. */
const CHECK_MS = { min: 1_000, max: 240_000 };
const MAX_JOBS = 50_000;
const PAGE_SIZE = 200;
/** One patch changes the deadline, and one gives the field back to its former field managers. */
const PATCHES = 2;

const admitsGuests = ({ metadata }: KubeObject): boolean =>
  metadata.labels?.[NAMESPACE_ADMIT] === 'true';

function jobKeysOf(pod: Pod): readonly string[] {
  const { kind, name } = controllerOf(pod) ?? {};
  return kind === BATCH_JOBS.kind ? [`${pod.metadata.namespace}/${name}`] : [];
}

/**
 * A Job's `activeDeadlineSeconds` runs while its Pods wait for Mezzo. Mezzo records that wait on
 * the Job as a *credit*, and adds it to the deadline when that is near. This controller polls each
 * Job that has a credit until the Job ends, and writes the patches of `decideDeadline`.
 * A key is `namespace/name` of such a Job, or a namespace in which to find those of earlier
 * leaders.
 */
export class DeadlineController implements Controller {
  readonly name = 'jobDeadline';
  readonly watches: readonly Watch[];
  readonly #options: GuestTools;
  readonly #found = new Channel();
  /** For each followed Job, when it was found or last lost a Pod. */
  readonly #quietSinceMs = new BoundedMap<string, number>(MAX_JOBS);

  constructor(options: GuestTools) {
    const { world, clock } = options;
    this.#options = options;
    this.watches = [
      watch(this.#found, (key) => [key]),
      watch(world.namespaces, (event) => {
        const admittedBefore = event.kind === 'modified' && admitsGuests(event.previous);
        return admitsGuests(event.object) && !admittedBefore ? [event.object.metadata.name] : [];
      }),
      watch(world.pods, ({ kind, object: pod }) => {
        if (pod.guest === undefined || (kind !== 'deleted' && isLive(pod))) return [];
        const keys = jobKeysOf(pod).filter((key) => this.#quietSinceMs.get(key) !== undefined);
        for (const key of keys) this.#quietSinceMs.set(key, clock.nowMs());
        return keys;
      }),
    ];
  }

  /** Credits a Job with a wait that still lasts, and returns the changed Job. */
  async credit(job: OwnerObject, waitsSinceMs: number): Promise<OwnerObject> {
    try {
      return await this.#write(job, waitsSinceMs);
    } finally {
      this.#follow(`${job.metadata.namespace}/${job.metadata.name}`);
    }
  }

  async reconcile(key: string): Promise<WorkResult> {
    const { kube, clock } = this.#options;
    const [namespace = '', name] = key.split('/');
    if (name === undefined) return await this.#search(namespace);
    const found = await kube
      .get<OwnerObject>(BATCH_JOBS, { namespace, name })
      .catch(ignoring('notFound', 'forbidden'));
    const decidedMs = clock.nowMs();
    const job = found && (await this.#write(found));
    if (job === undefined || !hasCredit(job)) {
      this.#quietSinceMs.delete(key);
      return { kind: 'awaitChange' };
    }
    const quietMs = decidedMs - (this.#quietSinceMs.get(key) ?? 0);
    const untilNearMs = nearMsOf(job) - decidedMs;
    const untilExtensionMs = untilNearMs > 0 ? untilNearMs : Infinity;
    const delayMs = Math.min(CHECK_MS.max, quietMs, untilExtensionMs);
    return { kind: 'requeueAfter', delayMs: Math.max(CHECK_MS.min, delayMs), restMs: CHECK_MS.min };
  }

  #follow(key: string): void {
    this.#quietSinceMs.set(key, this.#quietSinceMs.get(key) ?? this.#options.clock.nowMs());
    this.#found.send(key);
  }

  /**
   * Follows the Jobs of a namespace that have a credit. Without the permission to list Jobs, it
   * follows all that still have a Pod.
   */
  async #search(namespace: string): Promise<WorkResult> {
    const { kube, world } = this.#options;
    try {
      for await (const jobs of listPages(kube, BATCH_JOBS, { namespace, limit: PAGE_SIZE }))
        for (const job of jobs.filter(hasCredit)) this.#follow(`${namespace}/${job.metadata.name}`);
    } catch (error) {
      if (!isKubeError(error, 'forbidden', 'notFound')) throw error;
      const pods = world.pods.byIndex('dependsOn', `Namespace/${namespace}`);
      for (const key of pods.flatMap(jobKeysOf)) this.#follow(key);
    }
    return { kind: 'awaitChange' };
  }

  /** Patches the Job as `decideDeadline` says, up to `PATCHES` times. Returns its last version. */
  async #write(found: OwnerObject, waitsSinceMs?: number): Promise<OwnerObject> {
    const { kube, clock, recorder } = this.#options;
    let job = found;
    for (let count = 0; count < PATCHES; count += 1) {
      const patch = decideDeadline(job, clock.nowMs(), waitsSinceMs);
      if (patch === undefined) break;
      const { resourceVersion, annotations: former } = job.metadata;
      const body = { ...patch, metadata: { ...patch.metadata, resourceVersion } };
      job = await kube.patch(BATCH_JOBS, keyOf(job), 'merge', body, {
        fieldManager: FIELD_MANAGER,
      });
      const own = job.metadata.annotations?.[OWN_DEADLINE];
      const message = `activeDeadlineSeconds was ${own}; until the Job ends, Mezzo adds the time for which its Pods wait for their turn`;
      if (own !== undefined && former?.[OWN_DEADLINE] === undefined)
        recorder.event(job, 'Normal', 'DeadlineExtended', message);
    }
    return job;
  }
}
