import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { evictionRefusal } from '../../tasks/killTask.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { GuestTools } from '../guestTools.ts';
import type { PodEvents } from '../podEvents.ts';
import { savePodSet } from '../podSetObjects.ts';
import type { PodSetQueue } from '../podSetQueues.ts';
import type { PodSetWorkloads } from '../podSetWorkloads.ts';

interface Options extends GuestTools {
  readonly workloads: Pick<PodSetWorkloads, 'objectOf'>;
}

const REFUSED_MS = 60_000;
const MAX_SETS = 10_000;

/** Reports stuck members, and records the stop of a gang that has timed out. */
export class StuckGangs {
  readonly #options: Options;
  readonly #events: PodEvents;
  readonly #refused: ExpiringCache<true>;

  constructor(options: Options, events: PodEvents) {
    this.#options = options;
    this.#events = events;
    this.#refused = new ExpiringCache(options.clock, MAX_SETS);
  }

  /** Tries each eviction in a dry run first, so that a gang is stopped as a whole or not at all. */
  readonly maybeStop = async ({ key, stuck: { warning, due } }: PodSetQueue): Promise<void> => {
    const { kube, workloads } = this.#options;
    if (warning && !due) this.#events.report(warning.pod, warning, 'stuck');
    if (!warning || !due || this.#refused.get(key)) return;
    for (const pod of due.pods) {
      const refusal = await evictionRefusal(kube, taskViewOf(pod));
      if (refusal === undefined) continue;
      const message = `${warning.message}; Pod ${pod.metadata.name} cannot be evicted: ${refusal}`;
      this.#events.report(warning.pod, { ...warning, message }, 'stuck');
      return this.#refused.set(key, true, REFUSED_MS);
    }
    const object = workloads.objectOf(key);
    if (object) await savePodSet(kube, object, { stuck: due.record });
  };
}
