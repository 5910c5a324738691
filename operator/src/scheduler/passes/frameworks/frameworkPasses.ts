import { equalJson } from '../../../../../common/model/hash.ts';
import type { OfferId } from '../../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../../common/model/job.ts';
import { fits } from '../../../../../common/model/resources.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { hasGuarantees } from '../../../allocator/poolRoles.ts';
import { hasReclaim } from '../../../allocator/sharingAt.ts';
import { type Hold, isUsable } from '../../../capacity/hold.ts';
import type { Offer } from '../../../offers/types.ts';
import type { FrameworkWorkloads } from '../../frameworks/frameworkWorkloads.ts';
import { gatherPreemption } from '../gatherPreemption.ts';
import type { PlanTools } from '../planTools.ts';
import { decideRequests, guarantorsOf } from './decideRequests.ts';
import type { EvictionWarnings } from './evictionWarnings.ts';

/** The dependencies that a pass for frameworks needs in addition to `PlanTools`. */
export interface FrameworkParts {
  readonly workloads: FrameworkWorkloads;
  readonly warnings: EvictionWarnings;
  /** Asks for an allocation cycle. */
  readonly trigger: () => void;
}

/** How often Mezzo decides which production tasks to ask frameworks to stop. */
const ASK_TO_STOP_MS = 10_000;

/**
 * Runs after a preemption pass, and tells frameworks what it has decided. An *inverse offer* asks a
 * framework to give resources back. Room that is held for a framework is offered in one piece.
 */
export class FrameworkPasses {
  readonly #tools: PlanTools;
  readonly #parts: FrameworkParts;
  #askedToStopAtMs = Number.NEGATIVE_INFINITY;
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

  /** If the list of inverse offers has changed, asks for a cycle to send or rescind them. */
  #refreshInverseOffers(): void {
    const { warnings, trigger } = this.#parts;
    const nowMs = this.#tools.clock.monotonicMs();
    if (nowMs - this.#askedToStopAtMs >= ASK_TO_STOP_MS) {
      this.#askedToStopAtMs = nowMs;
      warnings.requests = gatherRequestsToStop(this.#tools);
    }
    const inverseOffers = warnings.list();
    if (!equalJson(inverseOffers, this.#inverseOffers)) trigger();
    this.#inverseOffers = inverseOffers;
  }
}

/**
 * Held room may overlap an older offer, and is then offered only in part. So all offers of an
 * agent with a hold are to be rescinded, unless one of them gives a holder its room in one piece.
 */
function splittingOffers(holds: readonly Hold[], offers: readonly Offer[]): readonly OfferId[] {
  const holdsOn = Map.groupBy(holds, ({ agent }) => agent);
  const coversHeldRoom = ({ framework, agent, resources }: Offer): boolean =>
    holdsOn
      .get(agent)
      ?.some((hold) => hold.framework === framework && fits(hold.resources, resources)) === true;
  const agentsOfferedWhole = new Set(offers.filter(coversHeldRoom).map(({ agent }) => agent));
  return offers
    .filter((offer) => holdsOn.has(offer.agent) && !agentsOfferedWhole.has(offer.agent))
    .map(({ id }) => id);
}

/** Frameworks are asked to make room for at most this many roles at a time. */
const MAX_ROLES = 8;

/**
 * Returns the inverse offers that ask frameworks to stop production tasks voluntarily. The aim is
 * to make room for the oldest waiting task of each role that is below its guarantee.
 */
function gatherRequestsToStop(tools: PlanTools): readonly InverseRequest[] {
  const { world, front, shares, clock, holds, allocation } = tools;
  if (world.frameworks.list().length === 0) return [];
  // `front` lists the waiting tasks, but only the first few of many equal workloads.
  const waiting = front();
  if (waiting.length === 0) return [];
  const roles = allocation.roles();
  if (!hasReclaim(roles) || !hasGuarantees(roles)) return [];
  const jobsWithHold = new Set(holds.requests().map(({ jobKey }) => jobKey));
  const isGuaranteed = (group: TaskGroup): boolean => {
    const books = shares.now();
    return books.poolsOf(group).some((pool) => guarantorsOf(books, group, pool).length > 0);
  };
  // `runnable` leaves out a task that could not run even in an empty cluster.
  const owed = [...Map.groupBy(waiting, ({ group }) => group)]
    .filter(
      ([group]) => !jobsWithHold.has(group.jobKey) && !group.gang && group.tier !== 'revocable',
    )
    .filter(([group]) => isGuaranteed(group) && shares.runnable(group, 1) > 0)
    .map(([, tasks]) => tasks[0] as PendingTask)
    .sort((left, right) => left.sinceMs - right.sinceMs);
  if (owed.length === 0) return [];
  const { forecast } = gatherPreemption(tools);
  return [...Map.groupBy(owed, ({ group }) => group.role).values()]
    .slice(0, MAX_ROLES)
    .flatMap(([oldest]) => decideRequests(forecast, oldest as PendingTask, clock.nowMs()));
}
