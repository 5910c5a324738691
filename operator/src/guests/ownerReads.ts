import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { OwnerReading } from '../../../common/model/guest.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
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
import { gatherPodGroups, gatherReadings, type ReadingSources } from './gatherReadings.ts';
import { withGuest } from './guestBook.ts';
import { isLive } from './rules/members.ts';
import { isInGang } from './rules/owners.ts';
import { needsPodGroup } from './rules/podGroups.ts';
import { awaitsOwner, enabledGangOwnerOf, mayDescend, readingKeysOf } from './rules/readings.ts';

interface Options extends Pick<WorkQueueOptions, 'clock' | 'rng' | 'log'>, ReadingSources {
  readonly pods: Pick<Cache<Pod>, 'revise'>;
}

const CONCURRENT_READS = 8;
/** An owner is read again after this time, because its label or its sizes may have changed. */
const RECHECK_MS = 30_000;
/** A manifest may have its PodGroup after the owner of the Pods. */
const MISSING_GROUP_MS = 5_000;
const RETRY = { firstMs: 200, longestMs: RECHECK_MS };
/** If the owner of a gang cannot be read for this long, its Pods start one by one. */
const PATIENCE_MS = 120_000;

function describeFailure(error: unknown): string {
  if (isKubeError(error, 'forbidden'))
    return `the operator may not read it; grant it the verb get, as the chart value guests.gangsOf does (${errorMessage(error)})`;
  if (isKubeError(error, 'notFound'))
    return `it was not found; check that it exists, and that its CRD is installed in a version that Mezzo reads (${errorMessage(error)})`;
  return errorMessage(error);
}

/**
 * Reads the owners on which the role or gang of guests depends, and records them in the cached Pods.
 * Guarantees: a Pod gets only a reading that began after the Pod was seen, which a watch could not.
 */
export class OwnerReads {
  readonly #options: Options;
  #queue: WorkQueue | undefined;

  constructor(options: Options) {
    this.#options = options;
    options.world.pods.subscribe((event) => {
      const { object: pod } = event;
      // A member that leaves may be the sign of a scale-down.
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
    // A list may bring a descendant before the Pod that expects it.
    const descendants = world.pods.byIndex('unboundGuest', 'gated').filter(this.#mayHaveParent);
    for (const pod of descendants) this.#record(pod, (reading) => reading);
    const due = world.pods.list().filter(this.#isDue);
    for (const key of due.flatMap(readingKeysOf)) queue.add(key);
    const urgent = due.filter(
      (pod) =>
        !pod.guest?.isWaiting ||
        this.#hasGangOwner(pod) ||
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
    void this.#queue?.stop();
    this.#queue = undefined;
  }

  readonly #mayHaveParent = (pod: Pod): boolean =>
    this.#options.world.pods.byIndex('parents', pod.metadata.namespace ?? '').length > 0 &&
    mayDescend(pod);

  #hasGangOwner(pod: Pod): boolean {
    return enabledGangOwnerOf(pod, this.#options.world.gangsOf) !== undefined;
  }

  readonly #isDue = (pod: Pod): boolean => {
    const { reading, fault, isWaiting } = pod.guest ?? {};
    if (reading === undefined) return false;
    if (needsPodGroup(pod) && isLive(pod)) return true;
    if (!this.#hasGangOwner(pod)) return !reading.isRead || Boolean(fault && isWaiting);
    return awaitsOwner(pod) ? !hasEnded(pod) : isLive(pod) && isInGang(pod);
  };

  readonly #read = async (key: string): Promise<WorkResult> => {
    const ofOwner = () => this.#options.world.pods.byIndex('reading', key);
    const pods = ofOwner().filter((pod) => this.#isDue(pod) || awaitsOwner(pod));
    const first = pods.find(this.#isDue);
    if (first === undefined) return { kind: 'awaitChange' };
    const answer = await gatherReadings(this.#options, first).catch((error: unknown) => {
      if (this.#hasGangOwner(first)) this.#noteFailure(pods, describeFailure(error));
      throw error;
    });
    const groupOf = await gatherPodGroups(this.#options, pods);
    for (const pod of pods)
      this.#record(
        pod,
        (reading) => reading && { of: reading.of, isRead: true, ...answer(pod), ...groupOf(pod) },
      );
    const isMissing = pods.some((pod) => groupOf(pod)?.group.kind === 'missing');
    return ofOwner().some(this.#isDue)
      ? { kind: 'requeueAfter', delayMs: isMissing ? MISSING_GROUP_MS : RECHECK_MS }
      : { kind: 'awaitChange' };
  };

  /** A Pod that has a reading keeps it. */
  #noteFailure(pods: readonly Pod[], error: string): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const pod of pods)
      this.#record(pod, (reading) => {
        if (reading?.isRead !== false) return reading;
        const { of, failsSinceMs = nowMs } = reading;
        return { of, error, failsSinceMs, isRead: nowMs - failsSinceMs >= PATIENCE_MS };
      });
  }

  #record(pod: Pod, change: (reading?: OwnerReading) => OwnerReading | undefined): void {
    const { world, pods } = this.#options;
    pods.revise(keyOf(pod), (held) => {
      if (held.metadata.uid !== pod.metadata.uid || !held.guest) return held;
      const guest = { ...held.guest, reading: change(held.guest.reading) };
      return withGuest(world, held, { ...held, guest });
    });
  }
}
