import { NO_AGENT } from '../../../../common/model/guest.ts';
import { agentId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { poolForLabels } from '../../../../common/schema/poolTable.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { requiredLabelsOf } from '../../placement/requiredLabels.ts';
import type { World } from '../../runtime/world.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { isUnschedulable } from '../../tasks/unschedulable.ts';
import { DaemonQuota, type DaemonQuotaOptions } from '../daemons/daemonQuota.ts';
import { podSetKeysOf } from '../guestBook.ts';
import { UNPLACED } from '../guestIndexes.ts';
import { type GuestPod, isGuestPod } from '../rules/members.ts';
import { needsOf } from '../rules/needs.ts';
import { PodPriorities } from './podPriorities.ts';

/** Covers the default grace period of kube-scheduler's victims. */
const SCHEDULER_PATIENCE_MS = 45_000;
const ABOVE_ALL_PRIORITIES = Number.MAX_SAFE_INTEGER;

/**
 * Lists the guests that were admitted without a node, for kube-scheduler or an autoscaler to find
 * one, and that have none yet. They count in no role's use, so this class makes promises for their quota.
 */
export class UnplacedGuests {
  readonly priorities: PodPriorities;
  /** The Pods of DaemonSets, which never wait for room in Mezzo's queue. */
  readonly daemons: DaemonQuota;
  /** The uids of the gated Pods that `UnplacedController` has considered in its last round. */
  considered: ReadonlySet<string | undefined> = new Set();
  readonly #world: Pick<World, 'pods' | 'pools'>;
  readonly #admitting = new Set<GuestPod>();

  constructor(options: DaemonQuotaOptions, ownNamespace: string) {
    this.daemons = new DaemonQuota(options);
    this.#world = options.world;
    this.priorities = new PodPriorities(options.world.pods, ownNamespace);
  }

  /** Returns a test of whether kube-scheduler may yet make room for a task. Mezzo evicts nothing for it meanwhile. */
  readonly awaitingScheduler = (nowMs: number): ((task: PendingTask) => boolean) => {
    const untried = this.list().filter((pod) => !isUnschedulable(pod));
    // their node looks fuller than it will be.
    // Until their victims have ended, the node of these Pods looks fuller than it will be.
    const nominated = this.#world.pods
      .byIndex('unboundGuest', 'admitted')
      .filter((pod) => admittedAsOf(pod)?.unplaced);
    const awaitedPodSets = new Set(
      [...untried, ...nominated]
        .filter(({ guest }) => nowMs < (guest?.admittedAtMs ?? 0) + SCHEDULER_PATIENCE_MS)
        .flatMap(podSetKeysOf),
    );
    return ({ group, gatedUid, podName: name }) => {
      if (gatedUid === undefined || group.gang) return false;
      // kube-scheduler is working on another Pod of the same PodSet.
      if (awaitedPodSets.has(group.jobKey)) return true;
      // `UnplacedController` may yet admit a Pod that it has not considered, if kube-scheduler has victims for it.
      if (this.considered.has(gatedUid)) return false;
      const pod = this.#world.pods.get({ namespace: parseJobKey(group.jobKey).namespace, name });
      return this.priorities.hasExpendableBelow(pod?.spec.priority);
    };
  };

  /** Counts a Pod from the start of its admission until the cache has a later version of it. */
  async whileAdmitting(pod: GuestPod, admit: () => Promise<unknown>): Promise<void> {
    this.#admitting.add(pod);
    await admit().catch((error: unknown) => {
      this.#admitting.delete(pod);
      throw error;
    });
  }

  list(): readonly GuestPod[] {
    const { pods } = this.#world;
    for (const pod of this.#admitting)
      if (pods.get(pod.metadata)?.metadata.resourceVersion !== pod.metadata.resourceVersion)
        this.#admitting.delete(pod);
    return [...pods.byIndex(UNPLACED, UNPLACED).filter(isGuestPod), ...this.#admitting];
  }

  /** A Pod has one promise for each of its pools. The ledger counts it once under every limit. */
  promises(): readonly PromisedStart[] {
    const starts = this.list().flatMap((pod) => {
      const { jobKey, role, tier, priority, resources, revocable } = needsOf(pod).group;
      const start = { jobKey, role, tier, resources, revocable, instance: pod.guest.instance };
      // A production Pod may not be evictable, so no higher priority gets its quota.
      const rank = tier === 'production' ? ABOVE_ALL_PRIORITIES : priority;
      const promise = { ...start, priority: rank, agent: agentId(NO_AGENT), replaces: [] };
      return requiredPools(this.#world.pools.list(), pod).map((pool) => ({ ...promise, pool }));
    });
    return [...starts, ...this.daemons.promises()];
  }
}

/**
 * Returns the pools that an admitted Pod's node selector, node affinity and pin name, or else the
 * default pool. It reads no node, because the Pod may wait for a pool that has none.
 */
function requiredPools(objects: readonly PoolObject[], pod: Pod): readonly string[] {
  const pools = requiredLabelsOf(pod, objects).map(
    (each) => poolForLabels(objects, each) ?? DEFAULT_POOL,
  );
  return [...new Set(pools.map(({ name }) => name))];
}
