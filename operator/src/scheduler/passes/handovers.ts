import type { TaskGroup } from '../../../../common/model/job.ts';
import { add, min, NO_RESOURCES, subtract, sumOf } from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { HoldPurpose } from '../../capacity/hold.ts';
import type { Forecast, Placed } from '../../placement/preemption/forecast.ts';
import {
  type ChargedTask,
  keepsRoomForGuarantee,
  type QuotaUse,
  quotaVeto,
  withTask,
} from '../../placement/quotaChecks.ts';
import { unreserved } from '../../placement/quotaUse.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Counts the room that passes from victims to holders only once. `Forecast.quotaNow` charges it to
 * both. That is right for limits, but makes the room that is free for guarantees seem too small.
 */
export class Handovers {
  readonly #forecast: Forecast;
  /** The holders are charged only when a check needs them. */
  readonly #uncharged: (readonly [Placed, readonly ChargedTask[]])[] = [];
  /** The quota use while the victims run, and after their holders have replaced them. */
  #uses: readonly [QuotaUse, QuotaUse] | undefined;

  constructor(forecast: Forecast) {
    const { quotaNow } = forecast;
    this.#forecast = forecast;
    this.#uses = quotaNow && [quotaNow, quotaNow];
  }

  /** Returns a copy for tasks that may leave the forecast again. */
  copy(): Handovers {
    const copy = new Handovers(this.#forecast);
    copy.#uses = this.#uses;
    for (const entry of this.#uncharged) copy.#uncharged.push(entry);
    return copy;
  }

  add(holder: Placed, victims: readonly TaskView[]): void {
    const [{ agent, allocation }, { handedOver }] = [holder, this.#forecast];
    const parts: ChargedTask[] = [];
    let rest = { reserved: allocation.reserved ?? NO_RESOURCES, shared: unreserved(allocation) };
    for (const victim of victims) {
      if (victim.agent !== agent.id || handedOver.has(victim)) continue;
      const charged = this.#forecast.charged(victim);
      const isForHolderToo = agent.reservations.every(
        ({ role }) => !isAllocatableTo(role, victim.role) || isAllocatableTo(role, allocation.role),
      );
      const reserved = isForHolderToo ? min(charged.reserved ?? {}, rest.reserved) : NO_RESOURCES;
      const shared = min(unreserved(charged), rest.shared);
      const part = { resources: add(reserved, shared), reserved };
      handedOver.set(victim, part);
      parts.push({ ...victim, ...part });
      rest = { reserved: subtract(rest.reserved, reserved), shared: subtract(rest.shared, shared) };
    }
    this.#uncharged.push([holder, parts]);
  }

  /**
   * True if a task that seems to wait for quota leaves the guarantees enough free room after all, or
   * if they would not get its held room anyway.
   */
  allows(group: TaskGroup, agent: AllocatorAgent, { yieldsTo }: HoldPurpose): boolean {
    const request = { ...group, agent };
    const veto = quotaVeto(this.#forecast.quotaNow, request);
    if (veto === undefined || !keepsRoomForGuarantee(veto)) return false;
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
