import { ownValue } from '../../../common/model/ownKeys.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { hasEnded } from '../capacity/ledger.ts';
import { gatherRoles } from '../capacity/namespaceRoles.ts';
import { userLabelOf } from '../scheduler/queue/userUse.ts';
import type { Workload } from '../scheduler/workload.ts';
import { readOwner } from './gatherReadings.ts';
import type { ReadTools } from './guestTools.ts';
import type { ReadOwner } from './owners/decideOwnerTerms.ts';

/** Owners are not watched, so an owner's labels are read again after this time. */
const RECHECK_MS = { read: 300_000, failed: 30_000 };
const MAX_OWNERS = 50_000;

/** The user wrote the object `above` the owner, such as a RayJob, if there is one. So its label wins. */
const labelOf = (read: ReadOwner | undefined, key: string): string =>
  ownValue(read?.above?.metadata.labels, key) ?? ownValue(read?.object.metadata.labels, key) ?? '';

/** Reads the user of guests from their owner, if their role has a `userLabel` that the Pods lack. */
export class OwnerUsers {
  readonly #options: ReadTools;
  readonly #known: ExpiringCache<Pick<Workload, 'labels'>>;

  constructor(options: ReadTools) {
    this.#options = options;
    this.#known = new ExpiringCache(options.clock, MAX_OWNERS);
  }

  /** Returns the user's label for a PodSet; undefined if none is needed, or the read has failed. */
  async labelsOf(podSet: string): Promise<Workload['labels']> {
    const { world, kube: api } = this.#options;
    const pod = world.pods.byIndex('podSet', podSet).findLast((each) => !hasEnded(each));
    if (pod?.guest === undefined) return undefined;
    const role = gatherRoles(world).get(pod.guest.role);
    const key = userLabelOf(role);
    const uid = controllerOf(pod)?.uid;
    if (!key || !uid || ownValue(pod.metadata.labels, key) !== undefined) return undefined;
    const id = `${uid} ${key}`;
    if (this.#known.get(id) === undefined)
      await readOwner({ api, world }, pod).then(
        (read) => this.#known.set(id, { labels: { [key]: labelOf(read, key) } }, RECHECK_MS.read),
        () => this.#known.set(id, {}, RECHECK_MS.failed),
      );
    return this.#known.get(id)?.labels;
  }
}
