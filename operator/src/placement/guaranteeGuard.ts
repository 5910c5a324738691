import type { AgentId, OfferId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { min, type Resources, subtract } from '../../../common/model/resources.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';
import { agentsById } from './clusterFigures.ts';
import {
  type ChargedTask,
  GUARANTEE_CHECKS,
  type QuotaUse,
  quotaUseOf,
  quotaVeto,
  withTask,
} from './quotaChecks.ts';

/** The part of an offer that matters to guarantees. */
interface Offer {
  readonly id: OfferId;
  readonly agent: AgentId;
  readonly reserved?: Resources;
}

export interface GuaranteeInput {
  readonly snapshot: () => AllocatorSnapshot;
  /** The tasks whose room is going to production work of another role. */
  readonly victims: readonly ChargedTask[];
}

/**
 * Keeps tasks out of the guarantees that offers do not protect. An offer has no tier, so it includes
 * the guarantees that only preemptible tasks may borrow. And a victim meets its role's guarantee
 * until it has ended, although it then needs other room. The cluster is read only when needed.
 */
export class GuaranteeGuard {
  readonly #input: GuaranteeInput;
  readonly #offers: Map<OfferId, Offer>;
  #agents: ReadonlyMap<AgentId, AllocatorSnapshot['agents'][number]> | undefined;
  #use: QuotaUse | undefined;
  /** Tasks that `#use` lacks. Most answers check nothing after their last task. */
  readonly #uncharged: ChargedTask[] = [];

  constructor(input: GuaranteeInput, offers: readonly Offer[]) {
    this.#input = input;
    this.#offers = new Map(offers.map((offer) => [offer.id, offer]));
  }

  allows(group: TaskGroup, id: OfferId): boolean {
    const { snapshot, victims } = this.#input;
    if (group.tier === 'preemptible' && victims.length === 0) return true;
    this.#use ??= victims.reduce(withoutVictim, quotaUseOf(snapshot(), []));
    for (const task of this.#uncharged.splice(0)) this.#use = withTask(this.#use, task, 1);
    this.#agents ??= agentsById(snapshot().agents);
    const offer = this.#offers.get(id) as Offer;
    const agent = this.#agents.get(offer.agent);
    const reserved = min(group.resources, offer.reserved ?? {});
    const request = { ...group, ...(agent && { agent }), reserved };
    return quotaVeto(this.#use, request, GUARANTEE_CHECKS) === undefined;
  }

  charge(group: TaskGroup, id: OfferId): void {
    const { agent, reserved = {} } = this.#offers.get(id) as Offer;
    this.#offers.set(id, { id, agent, reserved: subtract(reserved, group.resources) });
    this.#uncharged.push({ ...group, agent, reserved: min(group.resources, reserved) });
  }
}

/** The victim's role consumes less, and no room becomes free. */
function withoutVictim(use: QuotaUse, victim: ChargedTask): QuotaUse {
  const { consumed, preemptible } = withTask(use, victim, -1);
  return { ...use, consumed, ...(preemptible && { preemptible }) };
}
