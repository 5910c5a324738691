import type { TaskGroup } from '../../../../common/model/job.ts';
import { min, NO_RESOURCES, subtract, sumOf } from '../../../../common/model/resources.ts';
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

  add(holder: Placed, victims: readonly TaskView[]): void {
    const [{ agent, group }, { handedOver }] = [holder, this.#forecast];
    const parts: ChargedTask[] = [];
    let rest = group.resources;
    // The holder's role may be unable to use the reserved room of a victim.
    for (const victim of agent.reservations.length === 0 ? victims : []) {
      if (victim.agent !== agent.id || handedOver.has(victim)) continue;
      const resources = min(victim.resources, rest);
      handedOver.set(victim, resources);
      parts.push({ ...victim, resources, reserved: NO_RESOURCES });
      rest = subtract(rest, resources);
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
    const rest = subtract(group.resources, sumOf(parts.map(({ resources }) => resources)));
    const after = parts.reduce<QuotaUse>((use, part) => withTask(use, part, -1), this.#uses[1]);
    const before = withTask(this.#uses[0], { ...task, resources: rest }, 1);
    this.#uses = [before, withTask(after, task, 1)];
  }
}
