import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  add,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { HoldPurpose } from '../../capacity/hold.ts';
import type { Forecast, Placed } from '../../placement/preemption/forecast.ts';
import {
  type ChargedTask,
  type QuotaUse,
  quotaVeto,
  withTask,
} from '../../placement/quotaChecks.ts';
import { unreserved } from '../../placement/quotaUse.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** Room on one agent, within its Reservations and outside them. */
interface Room {
  readonly reserved: Resources;
  readonly shared: Resources;
}

/** The room that one holder takes over from tasks that leave its agent. */
interface Handover {
  /** The task that stands for the hold in the forecast. */
  readonly holder: Placed;
  /** The leaving tasks, each cut down to the amounts that pass to the holder. */
  readonly parts: ChargedTask[];
  /** The part of the holder's room that `parts` do not cover. */
  uncovered: Room;
}

/**
 * Corrects a double count. A *holder* is a task for which room is held. While it waits for victims
 * or terminating tasks to leave, `Forecast.quotaNow` charges their room both to them and to the
 * holder. That is right for limits, but makes the room that is free for guarantees seem too small.
 *
 * Example: of 8 CPUs, 4 are kept free for a guarantee, and a victim uses the other 4. Its holder
 * needs 4 too. Together they seem to use all 8, although the guarantee's room stays free.
 *
 * A pass calls `add` for each holder, and asks `allows` about a task that seems to wait for quota.
 */
export class Handovers {
  readonly #forecast: Forecast;
  /** The victims that run on the agent of their own holder. That holder takes their room first. */
  readonly #victims: ReadonlySet<TaskView>;
  /** The handovers that `#use` does not count yet. They are charged only when a check needs them. */
  readonly #uncharged: Handover[] = [];
  /** For each leaving task of which a holder has taken a part, the room that remains. */
  #remaining = new Map<TaskView, Room>();
  /**
   * The corrected use of quota, while the leaving tasks still run and after the holders have replaced
   * them. Unset if no role has a quota.
   */
  #use: { readonly before: QuotaUse; readonly after: QuotaUse } | undefined;

  constructor(forecast: Forecast, victims: ReadonlySet<TaskView>) {
    const { quotaNow } = forecast;
    this.#victims = victims;
    this.#forecast = forecast;
    this.#use = quotaNow && { before: quotaNow, after: quotaNow };
  }

  /** Returns a copy, for a caller that may take its holders out of the forecast again. */
  copy(): Handovers {
    const copy = new Handovers(this.#forecast, this.#victims);
    copy.#use = this.#use;
    copy.#remaining = new Map(this.#remaining);
    for (const handover of this.#uncharged) copy.#uncharged.push(handover);
    return copy;
  }

  /**
   * Notes whose room a holder takes over: first that of its own victims, then free room, and then
   * that of other tasks that leave its agent. Assumes: the holder is already in the forecast.
   */
  add(holder: Placed, victims: readonly TaskView[]): void {
    const { agent, allocation } = holder;
    const forecast = this.#forecast;
    const handover: Handover = { holder, parts: [], uncovered: roomOf(allocation) };
    for (const victim of victims) {
      if (victim.agent !== agent.id || forecast.handedOver.has(victim)) continue;
      const part = this.#takeOver(handover, victim, victim.resources);
      // A search may put the victim back into the forecast, which must not count this part twice.
      forecast.handedOver.set(victim, part);
    }
    // Without quotas there is nothing to correct.
    const leaving = this.#use === undefined ? [] : forecast.leavingFrom(agent.id);
    if (leaving.length > 0) this.#takeOverFromOthers(handover, leaving);
    this.#uncharged.push(handover);
  }

  /**
   * The forecast counts the room of leaving tasks as free, and the holder's as used. So if tasks with
   * 4 CPUs leave and only 1 CPU is free in the forecast, the holder takes 3 CPUs from them.
   */
  #takeOverFromOthers(handover: Handover, leaving: readonly TaskView[]): void {
    const { holder } = handover;
    const forecast = this.#forecast;
    const rooms = leaving.map((task) => this.#usableBy(holder, task));
    const leavingRoom = sumOf(rooms.flatMap(({ reserved, shared }) => [reserved, shared]));
    let toTake = subtract(leavingRoom, forecast.hostFor(holder.agent, holder.group).resources);
    for (const task of leaving) {
      const isKeptForOwnHolder = this.#victims.has(task) && !forecast.handedOver.has(task);
      if (isEmpty(toTake) || isKeptForOwnHolder) continue;
      const part = this.#takeOver(handover, task, toTake);
      toTake = subtract(toTake, part.resources);
    }
  }

  /**
   * True if only the double count makes a task wait for quota: with the corrected use, the guarantees
   * have enough free room both before and after the handovers.
   */
  allows(group: TaskGroup, agent: AllocatorAgent, { yieldsTo }: HoldPurpose): boolean {
    const request = { ...group, agent };
    const veto = quotaVeto(this.#forecast.quotaNow, request);
    // With `limitOf`, the guarantee needs room below a role's limit, where both charges are right.
    const lacksOnlyFreeRoom = veto?.code === 'HeldForGuarantee' && veto.limitOf === undefined;
    if (!lacksOnlyFreeRoom) return false;
    // Such a hold keeps its room even against a guarantee, so the guarantee gains nothing if the task waits.
    if (yieldsTo === 'nothing') return true;
    for (const handover of this.#uncharged.splice(0)) this.#charge(handover);
    if (this.#use === undefined) return false;
    const { before, after } = this.#use;
    return quotaVeto(before, request) === undefined && quotaVeto(after, request) === undefined;
  }

  /** Moves at most `most` of a leaving task's room into the handover, and returns what has moved. */
  #takeOver(handover: Handover, task: TaskView, most: Resources) {
    const { holder, uncovered } = handover;
    const usable = this.#usableBy(holder, task);
    const reserved = min(min(usable.reserved, uncovered.reserved), most);
    const shared = min(min(usable.shared, uncovered.shared), subtract(most, reserved));
    const part = { resources: add(reserved, shared), reserved };
    if (!isEmpty(part.resources)) handover.parts.push({ ...task, ...part });
    handover.uncovered = without(uncovered, part);
    this.#remaining.set(task, without(this.#remainingOf(task), part));
    return part;
  }

  #remainingOf(task: TaskView): Room {
    return this.#remaining.get(task) ?? roomOf(this.#forecast.charged(task));
  }

  /** The task's reserved room counts only if the holder may use each Reservation that the task may. */
  #usableBy({ agent, allocation }: Placed, task: TaskView): Room {
    const sharesReservations = agent.reservations.every(
      ({ role }) => !isAllocatableTo(role, task.role) || isAllocatableTo(role, allocation.role),
    );
    const remaining = this.#remainingOf(task);
    return sharesReservations ? remaining : { ...remaining, reserved: NO_RESOURCES };
  }

  /** Before the handover, the holder pays only for what it adds. After it, the holder replaces the parts. */
  #charge({ holder: { group, agent, allocation }, parts }: Handover): void {
    if (this.#use === undefined) return;
    const task = { ...group, agent: agent.id, reserved: allocation.reserved ?? NO_RESOURCES };
    const resources = subtract(task.resources, sumOf(parts.map((part) => part.resources)));
    const reserved = subtract(task.reserved, sumOf(parts.map((part) => part.reserved ?? {})));
    const withoutParts = parts.reduce((use, part) => withTask(use, part, -1), this.#use.after);
    this.#use = {
      before: withTask(this.#use.before, { ...task, resources, reserved }, 1),
      after: withTask(withoutParts, task, 1),
    };
  }
}

type Amounts = Pick<ChargedTask, 'resources' | 'reserved'>;

const roomOf = (task: Amounts): Room => ({
  reserved: task.reserved ?? NO_RESOURCES,
  shared: unreserved(task),
});

const without = ({ reserved, shared }: Room, part: Amounts): Room => ({
  reserved: subtract(reserved, part.reserved ?? NO_RESOURCES),
  shared: subtract(shared, unreserved(part)),
});
