import type { Resources } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { OutstandingOffer } from '../allocator/offerBook.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { AcceptedResources, type Reservations } from './acceptedResources.ts';
import type { LaunchRequest, RefusedLaunch } from './types.ts';

interface LaunchRoomOptions {
  /** The accepted offers: at least one, all for the same agent and role. */
  readonly offers: readonly OutstandingOffer[];
  /** Offers have no tier, so the allocator alone cannot keep a task within its tier's limits. */
  readonly whyOverTier: (task: TaskView) => string | undefined;
  /** How many more Pods the agent accepts. Offers do not show it: frameworks know no such resource. */
  readonly podSlots: number;
  /** Reservations by name, including those being written. */
  readonly reservations: Reservations;
}

/**
 * The resources that the tasks of one ACCEPT call share. Each task takes its part or is refused.
 */
export class LaunchRoom {
  /** The remaining resources of the offers. */
  readonly accepted: AcceptedResources;
  readonly #options: LaunchRoomOptions;
  #newPods = 0;

  constructor(options: LaunchRoomOptions) {
    this.#options = options;
    this.accepted = new AcceptedResources(options.offers, options.reservations);
  }

  /**
   * Takes a task's resources from the offers. Returns the part that comes from reservations and
   * volumes, or the reason why the task may not start.
   */
  take(launch: LaunchRequest): Result<Resources, RefusedLaunch> {
    const { task } = launch;
    const { offers, podSlots, whyOverTier } = this.#options;
    const { agent } = offers[0] as OutstandingOffer;
    if (!this.accepted.holds(launch)) {
      const message = `task ${task} asks for more than is left of the accepted offers on ${agent}`;
      return refuse({ kind: 'refused', task, reason: 'NotEnoughOffered', message });
    }
    // A task that joins an existing Pod does not count against the agent's Pod limit.
    const takesSlot = launch.instead === undefined;
    if (takesSlot && this.#newPods >= podSlots) {
      const message = `${agent} has reached its maximum number of Pods, counting the slots that are reserved for other tasks`;
      return refuse({ kind: 'refused', task, reason: 'AgentFull', message });
    }
    const overTier = whyOverTier(taskViewOf(launch.pod));
    if (overTier !== undefined)
      return refuse({ kind: 'refused', task, reason: 'QuotaExceeded', message: overTier });
    if (takesSlot) this.#newPods += 1;
    return ok(this.accepted.take(launch));
  }
}
