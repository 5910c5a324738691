import type { OfferId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import {
  amountOf,
  fits,
  min,
  type Resources,
  shortfall,
  sumOf,
} from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { type ChargedTask, quotaVeto, requestOn, withTask } from '../quotaChecks.ts';
import { unreserved } from '../quotaUse.ts';
import { obstacleOn } from './agentObstacle.ts';
import type { Forecast, RescindableOffer } from './forecast.ts';

/** The events that a task must wait for before it can use the room that the forecast shows. */
export interface Delay {
  /** The offers that must be rescinded. */
  readonly rescind: readonly OfferId[];
  /** True if the task must wait for the end of other tasks. */
  readonly awaitsTasks: boolean;
  /** True if the task would exceed a quota until victims and terminating tasks have ended. */
  readonly awaitsQuota: boolean;
}

/**
 * Returns what a task must wait for, and leaves the forecast as it was. `isDoubleCount` says if
 * a lack of quota only comes from charging room both to a leaving task and to its next holder.
 * Assumes: in the forecast, the task fits on the agent.
 */
export function delayOn(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  isDoubleCount = () => false,
): Delay {
  const leaving = forecast.leavingFrom(agent.id);
  // Put the leaving tasks back for a moment, to see whether the task fits beside them.
  for (const task of leaving) forecast.toggle(task);
  // Resources come first: they usually decide, and `obstacleOn` must read all holds placed so far.
  const awaitsRoom =
    leaving.length > 0 &&
    (!fits(group.resources, forecast.hostFor(agent, group).resources) ||
      obstacleOn(forecast, group, agent) !== undefined);
  // Each `undo` takes one leaving task out again. The offers are judged as of the task's start: so
  // without the leaving tasks if it waits for them, and otherwise beside them.
  if (awaitsRoom) for (const _task of leaving) forecast.undo();
  const rescind = offersInTheWay(forecast, group, agent);
  if (!awaitsRoom) for (const _task of leaving) forecast.undo();
  const awaitsQuota = forecast.awaitsQuota(agent, group) && !isDoubleCount();
  return { rescind, awaitsTasks: awaitsRoom || awaitsQuota, awaitsQuota };
}

/** Places a task in the forecast, and rescinds the offers that have its room or quota. */
export function occupy(forecast: Forecast, group: TaskGroup, agent: AllocatorAgent): Delay {
  const delay = delayOn(forecast, group, agent);
  const rescind = [...delay.rescind, ...offersUnderQuota(forecast, group, agent, delay.rescind)];
  forecast.rescind(rescind);
  forecast.place(group, agent);
  return { ...delay, rescind };
}

/**
 * Returns the agent's offers that have room which the task needs. That includes the reserved room
 * which the task would use: the forecast has charged no quota for it, so other room cannot replace it.
 */
function offersInTheWay(forecast: Forecast, group: TaskGroup, agent: AllocatorAgent): OfferId[] {
  const spared: RescindableOffer[] = [];
  const rescind: OfferId[] = [];
  const offers = forecast.offersOn(agent.id);
  const host = offers.length > 0 && forecast.quota ? forecast.hostFor(agent, group) : undefined;
  const neededReserved = min(group.resources, host?.reserved ?? {});
  for (const offer of offers) {
    const { resources, reserved = {} } = forecast.hostFor(agent, group, [...spared, offer]);
    if (fits(group.resources, resources) && fits(neededReserved, reserved)) spared.push(offer);
    else rescind.push(offer.id);
  }
  return rescind;
}

/**
 * Outstanding offers count against quota. Returns the offers, on any agent, that must be rescinded
 * to leave enough quota for one task of the group.
 */
function offersUnderQuota(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  rescinded: readonly OfferId[],
): readonly OfferId[] {
  if (forecast.quota === undefined || !forecast.hasOffers) return [];
  const offers = forecast.offers().filter(({ id }) => !rescinded.includes(id));
  const poolOfOffer = (offer: RescindableOffer) => poolOf(forecast.agents.get(offer.agent)).name;
  // The quota checks need a tier, which offers lack. `revocable` is safe: no preempting task has it.
  const charged = (offer: RescindableOffer, resources: Resources): ChargedTask => ({
    role: offer.role,
    tier: 'revocable',
    resources,
    revocable: {},
    jobUid: undefined,
    pool: poolOfOffer(offer),
  });
  // Charge the offers, summed by role and pool, and see whether the task then exceeds a quota.
  let withOffers = forecast.quota;
  for (const alike of Map.groupBy(offers, (each) => `${each.role} ${poolOfOffer(each)}`).values()) {
    const sum = charged(alike[0] as RescindableOffer, sumOf(alike.map(unreserved)));
    withOffers = withTask(withOffers, sum, 1);
  }
  const veto = quotaVeto(withOffers, requestOn(forecast.hostFor(agent, group), group));
  // Offers do not count against the limit of the task's tier, so rescinding them would not help.
  if (veto === undefined || veto.code === 'TierLimit') return [];

  // Rescind offers under that quota until they add up to the task's need of the scarce resource.
  const rescind: OfferId[] = [];
  let lacks = group.resources;
  for (const offer of offers) {
    const resources = unreserved(offer);
    if (amountOf(lacks, veto.resource) === 0) break;
    if (!veto.isEasedBy(charged(offer, resources))) continue;
    rescind.push(offer.id);
    lacks = shortfall(lacks, resources);
  }
  return rescind;
}
