import { isoTime } from '../../../common/model/timestamps.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { evictionRefusal, killTask } from '../tasks/killTask.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { GuestTools } from './guestTools.ts';
import type { PodEvents } from './podEvents.ts';
import { savePodSet } from './podSetObjects.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { PodSetWorkloads } from './podSetWorkloads.ts';
import type { GuestPod } from './rules/members.ts';

interface Options extends GuestTools {
  readonly workloads: Pick<PodSetWorkloads, 'objectOf'>;
}

/** After a refused dry run, the stop of a stuck gang is not tried again for this long. */
const REFUSED_MS = 60_000;
const MAX_SETS = 10_000;

/**
 * Evicts the members of a gang that holds room but cannot work. An *incomplete* gang has too few
 * members with a node. A *stuck* gang needs a member whose container does not start. The queue of the
 * PodSet carries the decisions, and each method is a step of its reconcile.
 */
export class GangStops {
  readonly #options: Options;
  readonly #events: PodEvents;
  /** The keys of the PodSets for which a dry run was refused. */
  readonly #refused: ExpiringCache<true>;

  constructor(options: Options, events: PodEvents) {
    this.#options = options;
    this.#events = events;
    this.#refused = new ExpiringCache(options.clock, MAX_SETS);
  }

  /** Evicts the admitted part of a gang whose other members were preempted, or got no room in time. */
  readonly stopIncomplete = async ({ gang }: PodSetQueue): Promise<void> => {
    const nowMs = this.#options.clock.nowMs();
    if (gang?.incomplete === undefined || nowMs < gang.incomplete.untilMs) return;
    const { loss } = gang.incomplete;
    const why = loss
      ? `its gang was preempted by ${loss.by} (${loss.rule}, record ${loss.id})`
      : `its gang has had fewer than ${gang.gang?.minCount} members since ${isoTime(gang.incomplete.sinceMs)}`;
    if (!gang.incomplete.isStopping) {
      const message = `${why}; its members are not evicted now, so it stays incomplete until the others find capacity`;
      this.#events.report(gang.head, { reason: 'GangIncomplete', message }, 'gang');
    }
    await this.#evictGang(gang.incomplete.victims, why);
  };

  /**
   * Reports a stuck member. Once the gang has timed out (`due`), records its stop for `evictStuck`.
   * Tries each eviction in a dry run first, so that a gang is stopped as a whole or not at all.
   */
  readonly maybeStopStuck = async ({
    key,
    stuck: { warning, due },
  }: PodSetQueue): Promise<void> => {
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

  /** Evicts the members of a stuck gang. It has victims only once its status records the stop. */
  readonly evictStuck = async ({ stuck: { victims, record } }: PodSetQueue): Promise<void> => {
    if (victims) await this.#evictGang(victims, `its gang has timed out: ${record?.message}`);
  };

  readonly #evictGang = async (victims: readonly GuestPod[], why: string): Promise<void> => {
    await tryEach(victims, async (pod) => {
      const order = { cause: 'incompleteGang', why, nowMs: this.#options.clock.nowMs() } as const;
      const outcome = await killTask(this.#options, taskViewOf(pod), order);
      if (outcome.kind === 'stopped') return;
      const message = `${why}, but the Pod cannot be evicted: ${outcome.message}`;
      this.#events.report(pod, { reason: 'GangIncomplete', message }, 'gang');
    });
  };
}
