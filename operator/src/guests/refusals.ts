import { podSetKeyOf } from '../../../common/model/guest.ts';
import { shortHash } from '../../../common/model/hash.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import { withCondition } from '../runtime/rules/conditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { GuestTools } from './guestTools.ts';
import { deletePodSet, newPodSet } from './podSetObjects.ts';
import type { GuestPod } from './rules/members.ts';

// Mezzo evicts a Pod that has avoided the gate and exceeds a limit, but its controller would create
// the next one at once. A *refusal* prevents that. It is a PodSet without Pods. While it exists, the
// chart's admission policy `over-limit` rejects those new Pods of the controller that get no gate.

/** The label of a refusal. */
const REFUSES = 'mezzo.dev/refuses';
/** The annotation that the policy gives as its answer. */
const ANSWER = 'mezzo.dev/answer';

export const isRefusal = ({ metadata }: PodSetObject): boolean =>
  metadata.labels?.[REFUSES] !== undefined;

/** Builds the refusal for a Pod's controller, if it has one. It is deleted with the controller. */
export function refusalFor(pod: GuestPod, answer: string): PodSetObject | undefined {
  const owner = controllerOf(pod);
  if (owner === undefined) return undefined;
  const set = `refused-controller-${shortHash(owner.uid, 10)}`;
  const object = newPodSet(podSetKeyOf(pod.metadata.namespace ?? '', set), pod);
  const metadata = {
    ...object.metadata,
    labels: { [REFUSES]: 'controller' },
    annotations: { [ANSWER]: answer },
    ownerReferences: [
      { apiVersion: owner.apiVersion, kind: owner.kind, name: owner.name, uid: owner.uid },
    ],
  };
  return { ...object, metadata };
}

interface Made {
  readonly sinceMs: number;
  readonly isNeeded: (ageMs: number) => boolean;
}

/** The refusals that this leader has made. It deletes all others. */
export class Refusals {
  readonly #options: GuestTools;
  readonly #made = new Map<string, Made>();

  constructor(options: GuestTools) {
    this.#options = options;
  }

  get size(): number {
    return this.#made.size;
  }

  sinceMs({ metadata }: PodSetObject): number | undefined {
    return this.#made.get(cacheKey(metadata))?.sinceMs;
  }

  /** Stores a refusal, unless it exists. A failure is only logged: it must not delay an eviction. */
  async hold(refusal: PodSetObject, isNeeded: Made['isNeeded']): Promise<void> {
    const { world, kube, clock, log } = this.#options;
    const key = cacheKey(refusal.metadata);
    this.#made.set(key, { sinceMs: this.sinceMs(refusal) ?? clock.nowMs(), isNeeded });
    if (world.podSets.get(refusal.metadata) !== undefined) return;
    const message = refusal.metadata.annotations?.[ANSWER] ?? '';
    const ready = { type: 'Ready', status: 'False', reason: 'QuotaExceeded', message } as const;
    const conditions = withCondition(undefined, ready, 1, isoTime(clock.nowMs()));
    try {
      const stored = await kube.create(POD_SETS, refusal);
      await writeStatus(kube, POD_SETS, stored, { observedGeneration: 1, conditions });
    } catch (error) {
      if (!isKubeError(error)) throw error;
      log.warn('a refusal of Pods above a limit was not stored', { key, error: error.message });
    }
  }

  /** Deletes the refusals that are no longer needed. */
  async lift(): Promise<void> {
    const { world, kube, clock } = this.#options;
    for (const [key, { sinceMs, isNeeded }] of this.#made)
      if (!isNeeded(clock.nowMs() - sinceMs)) this.#made.delete(key);
    const obsolete = world.podSets
      .list()
      .filter((object) => isRefusal(object) && this.sinceMs(object) === undefined);
    await tryEach(obsolete, (object) => deletePodSet(kube, object));
  }
}
