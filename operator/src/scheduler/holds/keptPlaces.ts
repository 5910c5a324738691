import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { fits, min, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { type AgentFigures, allocationsOn } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { POD_LIMIT } from '../../placement/fitChecks.ts';
import type { World } from '../../runtime/world.ts';
import { type Successor, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { Workload, Workloads } from '../workload.ts';
import type { Claim } from './claims.ts';

/** Maximum time for which a place waits for the successor after the old task has ended. */
const MAX_VACANT_MS = 10_000;
/** The same for the Pod of a StatefulSet, whose successor another controller creates. */
const MAX_GUEST_VACANT_MS = 60_000;
/**
 * Maximum time for which a task that is slow to stop has a claim. After that, the additional room
 * of a larger successor is free again until the task has ended.
 */
const MAX_STOPPING_MS = 60_000;
const MAX_PLACES = 10_000;

/** The successor inherits the old task's Pod slot, and usually its tolerations. */
const MAY_TAKE_SUCCESSOR: ReadonlySet<string | undefined> = new Set([
  undefined,
  'NodeTainted',
  POD_LIMIT,
]);

/** Returns the figures of an agent, unless it is closed even for the successors of its tasks. */
export function agentTakingSuccessors(
  { nodes }: Pick<World, 'nodes'>,
  allocation: Pick<AllocationState, 'lastFigures' | 'agent'>,
  agent: CapacityHold['agent'],
) {
  const node = nodes.get({ name: agent });
  // Before its first cycle, a new leader has no figures.
  const figures = node && (allocation.lastFigures(agent) ?? allocation.agent(node));
  return MAY_TAKE_SUCCESSOR.has(figures?.agent.unschedulableReason) ? figures : undefined;
}

interface KeptPlacesOptions {
  readonly world: Pick<World, 'pods' | 'nodes'>;
  readonly workloads: Pick<Workloads, 'get'>;
  readonly clock: Clock;
  readonly allocation: () => Pick<AllocationState, 'lastFigures' | 'agent'>;
}

interface Place {
  readonly jobKey: string;
  /** The old task when it was first seen stopping. */
  readonly old: TaskView;
  readonly successor: Successor;
  /** Monotonic times at which the old task was first seen stopping, and first seen ended. */
  readonly stoppedMs: number;
  endedMs?: number;
  /** The room that the successor last had, and the figures from which it was computed. */
  room?: Pick<AgentFigures, 'agent' | 'ledger'> & {
    readonly resources: Resources;
    readonly slots: number;
  };
}

const isReplaced = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.intent] === 'restart';

/**
 * Keeps the room and the quota of each task that an update stops for the task's successor.
 *
 * The places are read from the annotations of the old Pods, so a new leader finds them too. They
 * are then remembered, because an old Pod may be gone before its successor is placed.
 */
export class KeptPlaces {
  readonly #options: KeptPlacesOptions;
  readonly #places = new BoundedMap<string, Place>(MAX_PLACES);

  constructor(options: KeptPlacesOptions) {
    this.#options = options;
    const { pods } = options.world;
    for (const pod of pods.list()) this.#see(pod);
    pods.subscribe((event) => {
      const isNews =
        event.kind === 'added' ||
        (event.kind === 'modified' && event.previous.guest?.isGated === true) ||
        (event.kind === 'modified' && isReplaced(event.object) && !isReplaced(event.previous));
      if (isNews) this.#see(event.object);
    });
  }

  /** Returns the claims of the successors. The cost depends only on the updates in progress. */
  claims(): readonly Claim[] {
    const claims: Claim[] = [];
    for (const [jobKey, places] of Map.groupBy(this.#places.values(), (place) => place.jobKey)) {
      const workload = this.#options.workloads.get(jobKey);
      const pending = new Map(workload?.pending.map(({ task }) => [task.instance, task.group]));
      for (const place of places) {
        const { instance } = place.old;
        const live = this.#liveTask(place);
        if (live === undefined) place.endedMs ??= this.#options.clock.monotonicMs();
        if (this.#isOver(place, workload, pending.has(instance))) {
          this.release({ jobKey, instance });
          continue;
        }
        // The template may have changed again since the task was stopped.
        const { resources, revocable } = pending.get(instance) ?? place.successor;
        const { role, tier } = workload ?? place.old;
        const { agent } = place.successor;
        const hold = { agent, role, tier, jobKey, instance, resources, revocable };
        claims.push(...this.#claimOf(hold, place, live));
      }
    }
    return claims;
  }

  /** If the successor does not fit yet, the room of the old task is kept while it preempts. */
  #claimOf(hold: CapacityHold, place: Place, live: TaskView | undefined): readonly Claim[] {
    const victims = live === undefined ? [] : [live];
    // No update has checked the quota for a guest that has grown, so it waits like a new Pod.
    if (place.old.pod.guest !== undefined && !fits(hold.resources, place.old.resources)) return [];
    if (this.#hasRoom(hold, place))
      return live === undefined || this.#mayHoldBeside(live, place) ? [{ hold, victims }] : [];
    const { agent, resources } = place.old;
    const part = { ...hold, agent, resources: min(hold.resources, resources) };
    if (hold.tier === 'revocable') return [];
    if (this.#hasRoom(part, place)) return [{ hold: part, victims, isPartial: true }];
    if (live !== undefined || place.old.pod.guest !== undefined) return [];
    return [{ hold: { ...part, resources: {} }, victims, isPartial: true, holdsNothing: true }];
  }

  /** Stops keeping the place of an instance. */
  release({ jobKey, instance }: Pick<CapacityHold, 'jobKey' | 'instance'>): void {
    this.#places.delete(holdKey({ jobKey, instance }));
  }

  /** Opens a place for a Pod that an update stops, and closes the place that a new Pod fills. */
  #see(pod: Pod): void {
    const task = chargedTaskOf(pod);
    if (task?.jobKey === undefined) return;
    const { jobKey } = task;
    const key = holdKey({ jobKey, instance: task.instance });
    if (isReplaced(pod)) {
      const stoppedMs = this.#options.clock.monotonicMs();
      this.#places.set(key, { jobKey, old: task, successor: successorOf(task), stoppedMs });
    } else if (!task.terminal) this.#places.delete(key);
  }

  #liveTask({ old }: Place): TaskView | undefined {
    const pod = this.#options.world.pods.get(old.pod.metadata);
    if (pod === undefined || pod.metadata.uid !== old.pod.metadata.uid) return undefined;
    const task = taskViewOf(pod);
    return task.terminal ? undefined : task;
  }

  #isOver({ old, endedMs }: Place, workload: Workload | undefined, isPending: boolean): boolean {
    const vacantMs = endedMs === undefined ? 0 : this.#options.clock.monotonicMs() - endedMs;
    if (old.pod.guest !== undefined) {
      // A successor with another role or tier cannot use the place.
      const next = this.#options.world.pods.get(old.pod.metadata) ?? old.pod;
      return vacantMs >= MAX_GUEST_VACANT_MS || next.guest?.set !== old.pod.guest.set;
    }
    if (workload === undefined || workload.uid !== old.jobUid) return true;
    if (endedMs === undefined) return false;
    return vacantMs >= MAX_VACANT_MS || !(isPending || workload.needs(old.instance));
  }

  /** A hold on another agent waits for the old task's end, or the role would be charged twice. */
  #mayHoldBeside(live: TaskView, { successor, stoppedMs }: Place): boolean {
    const stoppingMs = this.#options.clock.monotonicMs() - stoppedMs;
    return successor.agent === live.agent && stoppingMs < MAX_STOPPING_MS;
  }

  /** False if the successor cannot start on the agent. Its hold would only take up its quota. */
  #hasRoom({ agent, role, jobKey, instance, resources }: CapacityHold, place: Place): boolean {
    const figures = agentTakingSuccessors(this.#options.world, this.#options.allocation(), agent);
    if (figures === undefined) return false;
    if (place.room?.agent !== figures.agent || place.room.ledger !== figures.ledger) {
      const tasks = figures.ledger.tasks.filter(
        (task) => task.jobKey !== jobKey || task.instance !== instance,
      );
      const others = allocationsOn({ tasks, offers: [], holds: [], reservations: new Map() });
      const ownSlots = figures.ledger.tasks.length - tasks.length;
      const slots = slotsLeft(this.#options.world, agent, figures.ledger) + ownSlots;
      place.room = { ...figures, ...roomFor(figures.agent, role, others), slots };
    }
    return place.room.slots > 0 && fits(resources, place.room.resources);
  }
}
