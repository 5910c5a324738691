import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { type HoldTarget, holdKey, PURPOSES } from '../../capacity/hold.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { isOfFramework } from '../../tasks/jobOfPod.ts';
import type { Launcher } from '../../tasks/launcher.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { onceCreated, unendedTaskOf } from '../records/preemptionRecords.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';

/** The room that a plan needs for one instance. */
export type PlannedRoom = Omit<HoldRequest, 'purpose'>;

interface Options {
  readonly world: World;
  readonly launcher: Pick<Launcher, 'assumed' | 'follow'>;
  /**
   * Called when a plan is stored or given up. If an unexpected Pod has appeared on its agents,
   * `doubted` has its `holdKey`s. Nothing is evicted for those until a pass has checked them.
   */
  readonly onEnd: (doubted: readonly string[]) => void;
}

interface Plan {
  /** By `holdKey`. */
  readonly requests: Map<string, HoldRequest>;
  readonly agents: readonly AgentId[];
  /** The keys of the expected Pods: counted by the plan, or placed around its holds. */
  readonly known: Set<string>;
}

/**
 * Holds the room of a plan from its decision until it is stored or given up, as kube-scheduler
 * *assumes* a Pod before it binds it. Work that arrives during the dry runs and writes would
 * otherwise start in that room, and be evicted too.
 *
 * The plan may yet be refused, so such a hold does nothing but keep room and quota. It takes no
 * offered room, is not shown to kube-scheduler, and leaves the instance's other hold as it is.
 */
export class AssumedHolds implements HoldSource {
  readonly #plans = new Set<Plan>();
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
    // Mezzo's own launches respect the holds, so they are expected. A framework's launch is not,
    // because it may use an offer that is older than the hold.
    options.launcher.follow((agent) => {
      for (const { known } of this.#plans)
        for (const pod of options.launcher.assumed(agent))
          if (!isOfFramework(pod)) known.add(cacheKey(pod.metadata));
    });
  }

  /** The requests of all plans, in the order of their decisions. */
  get list(): readonly HoldRequest[] {
    return [...this.#plans].flatMap(({ requests }) => [...requests.values()]);
  }

  /** Holds the rooms while `store` runs. Call it in the same synchronous step as the decision. */
  async during<T>(rooms: readonly PlannedRoom[], store: () => Promise<T>): Promise<T> {
    if (rooms.length === 0) return await store();
    const agents = [...new Set(rooms.map(({ agent }) => agent))];
    const plan: Plan = {
      requests: new Map(
        rooms.map((room) => [holdKey(room), { ...room, purpose: PURPOSES.assumed }]),
      ),
      agents,
      known: new Set(this.#podsOn(agents)),
    };
    this.#plans.add(plan);
    try {
      return await store();
    } finally {
      this.#plans.delete(plan);
      this.#options.onEnd(this.#hasUnexpectedPod(plan) ? rooms.map(holdKey) : []);
    }
  }

  /** True if another party's Pod has appeared on any agent of the instance's plan since its decision. */
  isOutdated(key: string): boolean {
    return [...this.#plans].some((plan) => plan.requests.has(key) && this.#hasUnexpectedPod(plan));
  }

  #hasUnexpectedPod({ agents, known }: Plan): boolean {
    return this.#podsOn(agents).some((key) => !known.has(key));
  }

  #podsOn(agents: readonly AgentId[]): readonly string[] {
    const { world, launcher } = this.#options;
    return agents
      .flatMap((agent) => [...world.pods.byIndex('node', agent), ...launcher.assumed(agent)])
      .map(({ metadata }) => cacheKey(metadata));
  }

  release(target: HoldTarget): void {
    for (const { requests } of this.#plans) requests.delete(holdKey(target));
  }

  /**
   * Adds the holds without the victims that have ended. One without a uid is still being launched.
   * `poll` notices when the list changes, and `row` caches a request until one of its victims does.
   */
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
