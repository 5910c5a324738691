import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { type HoldTarget, holdKey, PURPOSES } from '../../capacity/hold.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { isOfFramework, jobOfPod } from '../../tasks/jobOfPod.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { onceCreated, unendedTaskOf } from '../records/preemptionRecords.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

/** The room that a plan needs for one instance. */
export type PlannedRoom = Omit<HoldRequest, 'purpose'>;

interface Options {
  readonly world: World;
  readonly allocation: () => Pick<AllocationState, 'launches'>;
  /** Called when a plan is stored or given up, with the `holdKey`s that are then in doubt. */
  readonly onEnd: (doubted: readonly string[]) => void;
}

interface Plan {
  /** By `holdKey`. */
  readonly requests: Map<string, HoldRequest>;
  readonly isOutdated: () => boolean;
}

/**
 * Holds the room of a plan from its decision until it is stored or given up, as kube-scheduler
 * *assumes* a Pod before it binds it. Work that arrives during the dry runs and writes would
 * otherwise start in that room, and be evicted too.
 *
 * The plan may yet be refused, so such a hold does nothing but keep room and quota: it takes no
 * offered room, gets no stand-in, and leaves the instance's other hold as it is.
 */
export class AssumedHolds implements HoldSource {
  readonly #plans = new Set<Plan>();
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** The requests of all plans, in the order of their decisions. */
  get list(): readonly HoldRequest[] {
    return [...this.#plans].flatMap(({ requests }) => [...requests.values()]);
  }

  /** Holds the rooms while `store` runs. Call it in the same synchronous step as the decision. */
  async during<T>(rooms: readonly PlannedRoom[], store: () => Promise<T>): Promise<T> {
    if (rooms.length === 0) return await store();
    const agents = new Set<string | undefined>(rooms.map(({ agent }) => agent));
    const known = new Set(this.#strangersOn(agents));
    const plan: Plan = {
      requests: new Map(
        rooms.map((room) => [holdKey(room), { ...room, purpose: PURPOSES.assumed }]),
      ),
      isOutdated: () => this.#strangersOn(agents).some((key) => !known.has(key)),
    };
    this.#plans.add(plan);
    try {
      return await store();
    } finally {
      this.#plans.delete(plan);
      this.#options.onEnd(plan.isOutdated() ? rooms.map(holdKey) : []);
    }
  }

  /** True if another party's Pod has appeared on any agent of the instance's plan since its decision. */
  isOutdated(key: string): boolean {
    return [...this.#plans].some((plan) => plan.requests.has(key) && plan.isOutdated());
  }

  /** Returns the keys of the Pods that may not have respected a hold: all but the tasks of Mezzo's jobs. */
  #strangersOn(agents: ReadonlySet<string | undefined>): readonly string[] {
    const { world, allocation } = this.#options;
    return [...agents]
      .flatMap((agent = '') => world.pods.byIndex('node', agent))
      .concat(
        allocation()
          .launches()
          .filter((pod) => agents.has(agentOfPod(pod))),
      )
      .filter((pod) => pod.guest !== undefined || isOfFramework(pod) || !jobOfPod(pod))
      .map(({ metadata }) => cacheKey(metadata));
  }

  release(target: HoldTarget): void {
    for (const { requests } of this.#plans) requests.delete(holdKey(target));
  }

  addTo(book: HoldBook): void {
    const { world } = this.#options;
    const unended = (victim: TaskView) => {
      const { uid } = onceCreated(world, victim).pod.metadata;
      return uid === undefined ? victim : (unendedTaskOf(world, victim.key, uid) ?? []);
    };
    for (const planned of book.table.poll(() => this.list))
      book.addBeside(
        book.table.row(planned, [], ({ topics }) => {
          topics.push(...planned.victims.map(({ key }) => key));
          return { ...planned, victims: planned.victims.flatMap(unended) };
        }),
      );
  }
}

/** Returns the room of a successor on `agent`. It counts on the room and the quota of the old task. */
export function roomOfSuccessor(old: TaskView, group: TaskGroup, agent: AgentId): PlannedRoom {
  const { jobKey, role, tier, resources, revocable } = group;
  const holder = { jobKey, role, tier, instance: old.instance };
  const movedPod = old.pod.metadata.uid ?? '';
  return { ...holder, agent, resources, revocable, group, movedPod, victims: [old] };
}
