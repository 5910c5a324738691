import { keyOf } from '../../../common/model/keys.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Cache } from '../runtime/cache.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { WorkQueue, type WorkQueueOptions, type WorkResult } from '../runtime/workQueue.ts';
import type { World } from '../runtime/world.ts';
import { hasAdmissionGate } from '../tasks/admittedAs.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';
import { withGuest } from './guestBook.ts';
import { awaitsOwner, queueLabelOf, readableOwnerOf } from './rules/queues.ts';

interface Options extends Pick<WorkQueueOptions, 'clock' | 'rng' | 'log'> {
  readonly api: Pick<KubeApi, 'get'>;
  readonly world: World;
  readonly pods: Pick<Cache<Pod>, 'revise'>;
}

const CONCURRENT_READS = 8;
/** The owner of a refused Pod is read again after this time, because its label may be corrected. */
const RECHECK_MS = 30_000;
const RETRY = { firstMs: 200, longestMs: RECHECK_MS };

const isDue = (pod: Pod): boolean =>
  awaitsOwner(pod) ||
  (pod.guest?.ownerQueue !== undefined && pod.guest.fault !== undefined && pod.guest.isWaiting);

/**
 * Reads Kueue's queue label from the owners of guests, and records it in the cached Pods.
 * Does not: watch owners, or read any in a namespace that has no queues.
 */
export class OwnerQueues {
  readonly #options: Options;
  #queue: WorkQueue | undefined;

  constructor(options: Options) {
    this.#options = options;
    options.world.pods.subscribe((event) => {
      const wasDue = event.kind === 'modified' && isDue(event.previous);
      if (!wasDue && isDue(event.object)) this.#queue?.add(ownerKeyOfPod(event.object) ?? '');
    });
  }

  /**
   * Resolves after one attempt for each Pod that holds resources, so that a new leader charges it to
   * the right role. The result is false if `stop` was called meanwhile.
   */
  async start(): Promise<boolean> {
    const { world, clock, rng, log } = this.#options;
    const queue = new WorkQueue({
      name: 'ownerQueues',
      clock,
      rng,
      log,
      work: this.#read,
      concurrency: CONCURRENT_READS,
      retry: RETRY,
      onFailure: () => ({ kind: 'backOff' }),
    });
    this.#queue = queue;
    const ownersOf = (pods: readonly Pod[]) =>
      new Set(pods.flatMap((pod) => ownerKeyOfPod(pod) ?? []));
    const due = world.pods.list().filter(isDue);
    for (const key of ownersOf(due)) queue.add(key);
    const holders = ownersOf(due.filter((pod) => !hasAdmissionGate(pod)));
    // The queue repeats and logs the reads that fail here.
    await tryEach(holders, async (key) => void (await this.#read(key)), CONCURRENT_READS).catch(
      () => undefined,
    );
    queue.start();
    return this.#queue === queue;
  }

  stop(): void {
    void this.#queue?.stop();
    this.#queue = undefined;
  }

  readonly #read = async (key: string): Promise<WorkResult> => {
    const { api, world, pods } = this.#options;
    const duePods = () => world.pods.byIndex('guestOwner', key).filter(isDue);
    const due = duePods();
    const [first] = due;
    const ref = first && readableOwnerOf(first);
    if (first === undefined || ref === undefined) return { kind: 'awaitChange' };
    const owner = await api
      .get(ref, { ...keyOf(first), name: guestOwnerOf(first).name })
      .catch((error: unknown) => {
        if (!isKubeError(error, 'notFound')) throw error;
        return undefined;
      });
    const ownerQueue = { isRead: true, name: queueLabelOf(owner) };
    for (const pod of due)
      pods.revise(keyOf(pod), (held) =>
        held.metadata.uid === pod.metadata.uid && held.guest
          ? withGuest(world, held, { ...held, guest: { ...held.guest, ownerQueue } })
          : held,
      );
    return duePods().length === 0
      ? { kind: 'awaitChange' }
      : { kind: 'requeueAfter', delayMs: RECHECK_MS };
  };
}
