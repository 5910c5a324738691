import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { OwnerReading } from '../../../common/model/guest.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { KUEUE_SETTING } from '../../../common/model/queues.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../capacity/ledger.ts';
import type { Cache } from '../runtime/cache.ts';
import { tryEach } from '../runtime/tryEach.ts';
import {
  WorkQueue,
  type WorkQueueOptions,
  type WorkQueueStats,
  type WorkResult,
} from '../runtime/workQueue.ts';
import { ownerKindOf } from '../tasks/ownerKinds.ts';
import { gatherPodGroups, gatherReadings, type ReadingSources } from './gatherReadings.ts';
import { namespaceSettingsOf, withGuest } from './guestBook.ts';
import { OwnerWatches } from './owners/ownerWatches.ts';
import { isLive } from './rules/members.ts';
import { isInGang } from './rules/owners.ts';
import { needsPodGroup } from './rules/podGroups.ts';
import { needsOwnerLabels } from './rules/queues.ts';
import {
  awaitsOwner,
  enabledGangOwnerOf,
  mayDescend,
  readingKeysOf,
  waitsInQueue,
} from './rules/readings.ts';

interface Options extends Pick<WorkQueueOptions, 'clock' | 'rng' | 'log'>, ReadingSources {
  readonly api: Pick<KubeApi, 'get' | 'list' | 'watch'>;
  readonly pods: Pick<Cache<Pod>, 'revise'>;
}

const CONCURRENT_READS = 8;
/** A gang also depends on the status of its owner and on its other members, so it is read this often. */
export const RECHECK_MS = 30_000;
/** How soon a missing PodGroup is read again. A manifest may create it after the Pods' owner. */
const MISSING_GROUP_MS = 5_000;
const RETRY = { firstMs: 200, longestMs: RECHECK_MS };
/** If the owner that may describe a gang cannot be read for this long, its Pods start one by one. */
export const PATIENCE_MS = 120_000;

const isWaiting = (pod: Pod): boolean => pod.guest?.isWaiting === true && isLive(pod);

function describeFailure(error: unknown): string {
  if (isKubeError(error, 'forbidden'))
    return `the operator may not read it; grant it the verb get, as the chart value guests.gangsOf does (${errorMessage(error)})`;
  if (isKubeError(error, 'notFound'))
    return `it was not found; check that it exists, and that its CRD is installed in a version that Mezzo reads (${errorMessage(error)})`;
  return errorMessage(error);
}

/**
 * The role or gang of a guest may depend on its owner, such as a Job with Kueue's labels, or a
 * JobSet. This class reads those owners in a work queue, and records the result in each cached Pod
 * as its *reading*, from which the Pod's *terms*, such as its role and gang, are derived. A gated
 * Pod waits while `reading.isRead` is false (`awaitsOwner`). If Kueue's labels on an owner change,
 * the owner is read again for the Pods that still wait.
 * Guarantees: a Pod gets only a reading that began after the Pod was seen. A cache of owners could
 * be older than the Pod.
 */
export class OwnerReads {
  readonly #options: Options;
  readonly #watches: OwnerWatches;
  /** The owners with waiting Pods that have changed since they were read. */
  readonly #changed = new Set<string>();
  #queue: WorkQueue | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#watches = new OwnerWatches(options, (key) => {
      if (!options.world.pods.byIndex('reading', key).some(isWaiting)) return;
      this.#changed.add(key);
      this.#queue?.add(key);
    });
    options.world.pods.subscribe((event) => {
      const { object: pod } = event;
      // A deleted Pod counts too, because it may be the sign that its gang was scaled down.
      const isChange =
        event.kind !== 'modified' ||
        this.#isDue(event.previous) !== this.#isDue(pod) ||
        (awaitsOwner(pod) && !awaitsOwner(event.previous));
      if (isChange) for (const key of readingKeysOf(pod)) this.#queue?.add(key);
    });
  }

  /**
   * Resolves after one attempt for each owner, so that a new leader charges the right roles and
   * finds the gangs for which room is held. The result is false if `stop` was called meanwhile.
   */
  async start(): Promise<boolean> {
    const { world, clock, rng, log } = this.#options;
    const queue = new WorkQueue({
      name: 'ownerReads',
      clock,
      rng,
      log,
      work: this.#read,
      concurrency: CONCURRENT_READS,
      retry: RETRY,
      onFailure: () => ({ kind: 'backOff' }),
    });
    this.#queue = queue;
    // A Pod may have been cached before its parent, so its terms are derived again.
    const descendants = world.pods.byIndex('unboundGuest', 'gated').filter(this.#mayHaveParent);
    for (const pod of descendants) this.#record(pod, (reading) => reading);
    const due = world.pods.list().filter(this.#isDue);
    for (const key of [...due.flatMap(readingKeysOf), ...this.#changed]) queue.add(key);
    for (const pod of world.pods.byIndex('unboundGuest', 'gated')) this.#watchOwnerOf(pod);
    // The owners of these Pods are read at once: a Pod is charged already, or may be in a gang.
    const urgent = due.filter(
      (pod) =>
        !pod.guest?.isWaiting ||
        this.#hasGangOwner(pod) ||
        settingOf(pod, KUEUE_SETTING.requiredTopology) !== undefined ||
        needsPodGroup(pod) ||
        this.#mayHaveParent(pod),
    );
    const owners = new Set(urgent.flatMap(readingKeysOf));
    // The queue repeats and logs the reads that fail here.
    await tryEach(owners, async (key) => void (await this.#read(key)), CONCURRENT_READS).catch(
      () => undefined,
    );
    queue.start();
    return this.#queue === queue;
  }

  stats(): readonly WorkQueueStats[] {
    return this.#queue ? [this.#queue.stats()] : [];
  }

  stop(): void {
    this.#watches.stop();
    void this.#queue?.stop();
    this.#queue = undefined;
  }

  /** A *parent* is a live Pod that creates the further members of its gang itself. */
  readonly #mayHaveParent = (pod: Pod): boolean =>
    this.#options.world.pods.byIndex('parents', pod.metadata.namespace ?? '').length > 0 &&
    mayDescend(pod);

  #hasGangOwner(pod: Pod): boolean {
    return enabledGangOwnerOf(pod, this.#options.world.gangsOf) !== undefined;
  }

  #watchOwnerOf(pod: Pod): void {
    const { queues, priorityClasses } = namespaceSettingsOf(this.#options.world, pod);
    const { ref } = ownerKindOf(pod.guest?.reading?.of).succession;
    if (ref && this.#queue && (queues ?? priorityClasses) !== undefined) this.#watches.watch(ref);
  }

  /** True if the Pod may start without a reading once `PATIENCE_MS` is over. */
  readonly #mayStartUnread = (pod: Pod): boolean => {
    const facts = namespaceSettingsOf(this.#options.world, pod);
    const needsMore =
      needsOwnerLabels(pod, facts) || needsPodGroup(pod) || this.#mayHaveParent(pod);
    return this.#hasGangOwner(pod) || (waitsInQueue(pod, facts) && !needsMore);
  };

  /** True if the Pod's owner must be read, for the first time or again. */
  readonly #isDue = (pod: Pod): boolean => {
    const { reading, fault, gang } = pod.guest ?? {};
    const dependsOnOwner = reading !== undefined;
    if (!dependsOnOwner) return false;
    // A PodGroup or the owner of a gang is read again and again, for as long as the Pod lives.
    if (needsPodGroup(pod) && isLive(pod)) return true;
    if (this.#hasGangOwner(pod))
      return awaitsOwner(pod) ? !hasEnded(pod) : isLive(pod) && isInGang(pod);
    if (!reading.isRead) return true;
    // A change of the owner may end the fault of a waiting Pod, or resize its gang.
    const isGangInQueue = reading.source !== undefined && gang !== undefined;
    return isWaiting(pod) && (fault !== undefined || isGangInQueue);
  };

  readonly #read = async (key: string): Promise<WorkResult> => {
    const ofOwner = () => this.#options.world.pods.byIndex('reading', key);
    const hasOwnerChanged = this.#changed.has(key);
    this.#changed.delete(key);
    const pods = ofOwner().filter((pod) => this.#isDue(pod) || awaitsOwner(pod) || isWaiting(pod));
    const duePod = pods.find((pod) => this.#isDue(pod) || (hasOwnerChanged && isWaiting(pod)));
    if (duePod === undefined) return { kind: 'awaitChange' };
    const waiting = pods.find(isWaiting);
    if (waiting) this.#watchOwnerOf(waiting);
    const termsOf = await gatherReadings(this.#options, duePod).catch((error: unknown) => {
      if (hasOwnerChanged) this.#changed.add(key);
      this.#noteFailure(pods.filter(this.#mayStartUnread), describeFailure(error));
      throw error;
    });
    const groupOf = await gatherPodGroups(this.#options, pods);
    for (const pod of pods) {
      const terms = { isRead: true, ...termsOf(pod), ...groupOf(pod) };
      const former = pod.guest?.reading;
      const isSame = equalJson(former, { of: former?.of, ...terms });
      if (!isSame) this.#record(pod, (reading) => reading && { of: reading.of, ...terms });
    }
    const lacksPodGroup = pods.some((pod) => groupOf(pod)?.group.kind === 'missing');
    return ofOwner().some(this.#isDue)
      ? { kind: 'requeueAfter', delayMs: lacksPodGroup ? MISSING_GROUP_MS : RECHECK_MS }
      : { kind: 'awaitChange' };
  };

  /** Records the error in the Pods that are unread. After `PATIENCE_MS` they count as read. */
  #noteFailure(pods: readonly Pod[], error: string): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const pod of pods)
      this.#record(pod, (reading) => {
        if (reading?.isRead !== false) return reading;
        const { of, failsSinceMs = nowMs } = reading;
        return { of, error, failsSinceMs, isRead: nowMs - failsSinceMs >= PATIENCE_MS };
      });
  }

  /** Changes the reading of a cached Pod, and derives its terms again. */
  #record(pod: Pod, change: (reading?: OwnerReading) => OwnerReading | undefined): void {
    const { world, pods } = this.#options;
    pods.revise(keyOf(pod), (cached) => {
      if (cached.metadata.uid !== pod.metadata.uid || !cached.guest) return cached;
      const guest = { ...cached.guest, reading: change(cached.guest.reading) };
      return withGuest(world, cached, { ...cached, guest });
    });
  }
}
