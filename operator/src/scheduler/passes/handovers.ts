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

/** Room on one agent, within its reservations and outside them. */
interface Room {
  readonly reserved: Resources;
  readonly shared: Resources;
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

/**
 * Counts the room that passes from victims and terminating tasks to holders only once.
 * `Forecast.quotaNow` charges it to both. That is right for limits, but makes the room that is free
 * for guarantees seem too small.
 */
export class Handovers {
  readonly #forecast: Forecast;
  /** The victims on the agent of their hold. Other holders get only the room that this hold leaves. */
  readonly #victims: ReadonlySet<TaskView>;
  /** The holders are charged only when a check needs them. */
  readonly #uncharged: (readonly [Placed, readonly ChargedTask[]])[] = [];
  /** The room of each leaving task that no holder has taken over, once one has taken a part. */
  #left = new Map<TaskView, Room>();
  /** The quota use while the victims run, and after their holders have replaced them. */
  #uses: readonly [QuotaUse, QuotaUse] | undefined;

  constructor(forecast: Forecast, victims: ReadonlySet<TaskView>) {
    const { quotaNow } = forecast;
    this.#victims = victims;
    this.#forecast = forecast;
    this.#uses = quotaNow && [quotaNow, quotaNow];
  }

  /** Returns a copy for tasks that may leave the forecast again. */
  copy(): Handovers {
    const copy = new Handovers(this.#forecast, this.#victims);
    copy.#uses = this.#uses;
    copy.#left = new Map(this.#left);
    for (const entry of this.#uncharged) copy.#uncharged.push(entry);
    return copy;
  }

  /**
   * The holder takes over the room of its victims. What it still lacks beside the free room comes from
   * the other tasks that leave its agent. Assumes: the holder is in the forecast.
   */
  add(holder: Placed, victims: readonly TaskView[]): void {
    const [{ agent, allocation, group }, forecast] = [holder, this.#forecast];
    const parts: ChargedTask[] = [];
    let rest = roomOf(allocation);
    const take = (task: TaskView, most: Resources) => {
      const usable = this.#usableBy(holder, task);
      const reserved = min(min(usable.reserved, rest.reserved), most);
      const shared = min(min(usable.shared, rest.shared), subtract(most, reserved));
      const part = { resources: add(reserved, shared), reserved };
      if (!isEmpty(part.resources)) parts.push({ ...task, ...part });
      rest = without(rest, part);
      this.#left.set(task, without(this.#leftOf(task), part));
      return part;
    };
    for (const victim of victims)
      if (victim.agent === agent.id && !forecast.handedOver.has(victim))
        forecast.handedOver.set(victim, take(victim, victim.resources));
    const leaving = this.#uses === undefined ? [] : forecast.leavingFrom(agent.id);
    if (leaving.length > 0) {
      const coming = leaving.map((task) => this.#usableBy(holder, task));
      let lacking = subtract(
        sumOf(coming.flatMap(({ reserved, shared }) => [reserved, shared])),
        forecast.hostFor(agent, group).resources,
      );
      for (const task of leaving)
        if (!isEmpty(lacking) && (!this.#victims.has(task) || forecast.handedOver.has(task)))
          lacking = subtract(lacking, take(task, lacking).resources);
    }
    this.#uncharged.push([holder, parts]);
  }

  #leftOf(task: TaskView): Room {
    return this.#left.get(task) ?? roomOf(this.#forecast.charged(task));
  }

  #usableBy({ agent, allocation }: Placed, task: TaskView): Room {
    const isForHolderToo = agent.reservations.every(
      ({ role }) => !isAllocatableTo(role, task.role) || isAllocatableTo(role, allocation.role),
    );
    const left = this.#leftOf(task);
    return isForHolderToo ? left : { ...left, reserved: NO_RESOURCES };
  }

  /**
   * True if a task that seems to wait for quota leaves the guarantees enough free room after all, or
   * if they would not get its held room anyway.
   */
  allows(group: TaskGroup, agent: AllocatorAgent, { yieldsTo }: HoldPurpose): boolean {
    const request = { ...group, agent };
    const veto = quotaVeto(this.#forecast.quotaNow, request);
    if (veto?.code !== 'HeldForGuarantee' || veto.limitOf !== undefined) return false;
    if (yieldsTo === 'nothing') return true;
    for (const entry of this.#uncharged.splice(0)) this.#charge(...entry);
    return this.#uses?.every((use) => quotaVeto(use, request) === undefined) === true;
  }

  #charge({ group, agent, allocation }: Placed, parts: readonly ChargedTask[]): void {
    if (this.#uses === undefined) return;
    const task = { ...group, agent: agent.id, reserved: allocation.reserved ?? NO_RESOURCES };
    const resources = subtract(task.resources, sumOf(parts.map((part) => part.resources)));
    const reserved = subtract(task.reserved, sumOf(parts.map((part) => part.reserved ?? {})));
    const after = parts.reduce<QuotaUse>((use, part) => withTask(use, part, -1), this.#uses[1]);
    const before = withTask(this.#uses[0], { ...task, resources, reserved }, 1);
    this.#uses = [before, withTask(after, task, 1)];
  }
}
