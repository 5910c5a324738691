import { equalJson } from '../../../../../common/model/hash.ts';
import type { OfferId } from '../../../../../common/model/ids.ts';
import { fits } from '../../../../../common/model/resources.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { type Hold, isUsable } from '../../../capacity/hold.ts';
import type { Offer } from '../../../offers/types.ts';
import { FrameworkWorkloads } from '../../frameworks/frameworkWorkloads.ts';
import type { PlanTools } from '../applyPlans.ts';
import { EvictionWarnings } from './evictionWarnings.ts';
import { gatherRequests } from './gatherRequests.ts';

/** The dependencies that a pass for frameworks needs in addition to `PlanTools`. */
export interface FrameworkParts {
  readonly workloads: FrameworkWorkloads;
  readonly warnings: EvictionWarnings;
  /** Requests an allocation cycle. */
  readonly trigger: () => void;
}

/** How often Mezzo decides which production tasks to ask frameworks to stop. */
const REQUESTS_MS = 10_000;

/** Returns the scheduler as passes see it: the tasks of frameworks wait beside its own. */
export const withFrameworks = (
  scheduler: PlanTools['scheduler'],
  { workloads, trigger }: FrameworkParts,
): PlanTools['scheduler'] => ({
  nextInLine: scheduler.nextInLine,
  userShares: scheduler.userShares,
  poolWaits: scheduler.poolWaits,
  preemptingUpdates: scheduler.preemptingUpdates,
  rejectionOf: (key) => scheduler.rejectionOf(key),
  waiting: () => scheduler.waiting(workloads.waiting()),
  front: () => scheduler.front(workloads.waiting()),
  backlogs: scheduler.backlogs,
  reviewBacklogs: () => scheduler.reviewBacklogs(),
  nudge: (role) => (workloads.demands.size > 0 ? trigger() : scheduler.nudge(role)),
  // A framework's Pods are unknown until it launches them, so there is no dry run.
  admittedCount: async (workload, tasks, planned) =>
    workload.framework ? tasks.length : await scheduler.admittedCount(workload, tasks, planned),
});

/** Tells frameworks what a preemption pass has decided: by inverse offers, and by offers of held room. */
export class FrameworkPasses {
  readonly #tools: PlanTools;
  readonly #parts: FrameworkParts;
  #requestsAtMs = Number.NEGATIVE_INFINITY;
  #inverseOffers: readonly InverseRequest[] = [];

  constructor(tools: PlanTools, parts: FrameworkParts) {
    this.#tools = tools;
    this.#parts = parts;
  }

  run(): void {
    this.#refreshInverseOffers();
    const { holds, allocation, rescind } = this.#tools;
    const usable = holds.list().filter((hold) => hold.framework !== undefined && isUsable(hold));
    if (usable.length > 0) rescind(splittingOffers(usable, allocation.offers()));
  }

  /** If the list of inverse offers has changed, requests a cycle to send or rescind them. */
  #refreshInverseOffers(): void {
    const { warnings, trigger } = this.#parts;
    const nowMs = this.#tools.clock.monotonicMs();
    if (nowMs - this.#requestsAtMs >= REQUESTS_MS) {
      this.#requestsAtMs = nowMs;
      warnings.requests = gatherRequests(this.#tools);
    }
    const inverseOffers = warnings.list();
    if (!equalJson(inverseOffers, this.#inverseOffers)) trigger();
    this.#inverseOffers = inverseOffers;
  }
}

/**
 * Held room may overlap an older offer, and is then offered only in part. Returns the offers to
 * rescind, so that the framework gets the room in one piece.
 */
function splittingOffers(holds: readonly Hold[], offers: readonly Offer[]): readonly OfferId[] {
  const holdsOn = Map.groupBy(holds, ({ agent }) => agent);
  const isWholeFor = ({ framework, agent, resources }: Offer): boolean =>
    holdsOn
      .get(agent)
      ?.some((hold) => hold.framework === framework && fits(hold.resources, resources)) === true;
  const served = new Set(offers.filter(isWholeFor).map(({ agent }) => agent));
  return offers
    .filter((offer) => holdsOn.has(offer.agent) && !served.has(offer.agent))
    .map(({ id }) => id);
}
