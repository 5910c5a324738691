import { memoize } from '../../../common/model/memo.ts';
import { fits, isEmpty, resourcesOf, subtract } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { AgentReservation } from '../allocator/types.ts';
import type { QuotaUse } from '../placement/quotaUse.ts';
import { amountsOf, type BindAgent, type BindReason, selects, wantedBy } from './binding.ts';
import { isPromised } from './bindReservations.ts';
import { isMadeByOperation } from './operationRecords.ts';
import { whyRefused } from './poolQuota.ts';
import { isVolume } from './volumeObjects.ts';

/** A reservation that lacks an agent, has not got its larger amounts, or waits for an agent's return. */
export interface Want {
  readonly reservation: ReservationObject;
  readonly lacksAgent: boolean;
  /** Changes whenever an agent that was of no use to the reservation may be now. */
  readonly key: string;
}

/** No capacity mends these faults. */
const HOPELESS: readonly string[] = ['Expired', 'ParentNotAbove'] satisfies BindReason[];

const reservedOn = memoize((reserved: readonly AgentReservation[]) => resourcesOf(reserved));

export function decideWant(
  reservation: ReservationObject,
  exists: (agent: string) => boolean,
): Want | undefined {
  const { metadata, status } = reservation;
  // A framework's reservation has its resources from the ACCEPT on, before it has a status.
  if (status === undefined && isMadeByOperation(reservation)) return undefined;
  const present = status?.agents?.filter(exists) ?? [];
  const lacksAgent = present.length < wantedBy(reservation);
  if (!lacksAgent && !status?.missing?.length && isEmpty(amountsOf(reservation).growth))
    return undefined;
  if (status?.conditions?.some(({ reason }) => HOPELESS.includes(reason))) return undefined;
  return { reservation, lacksAgent, key: [metadata.uid, metadata.generation, ...present].join() };
}

interface Place {
  readonly agent: BindAgent;
  readonly reserved: readonly AgentReservation[];
  readonly quota: () => QuotaUse | undefined;
}

/**
 * A quick test of one agent. It spares most calls of `bindReservations`, which reads all agents for
 * all reservations. It may say yes where that function then binds nothing.
 */
export function mayTake(
  { reservation, lacksAgent }: Want,
  { agent, reserved, quota }: Place,
): boolean {
  const { spec, status } = reservation;
  if (!selects(reservation, agent)) return false;
  const isHere = status?.agents?.includes(agent.name) === true;
  if (!isHere && status?.missing?.some(({ name }) => name === agent.name)) return true;
  if (!isHere && (!lacksAgent || agent.closed !== undefined)) return false;
  const { asked, least, growth } = amountsOf(reservation);
  const needed = isHere ? growth : least;
  if (isEmpty(needed) || isVolume(reservation)) return !isHere;
  if (spec.parent !== undefined)
    return fits(needed, resourcesOf(reserved.filter((each) => each.reservationId === spec.parent)));
  if (!fits(needed, subtract(subtract(agent.total, agent.taken), reservedOn(reserved))))
    return false;
  const use = isPromised(reservation) ? undefined : quota();
  const amounts = isHere ? asked : least;
  return (
    !use || !whyRefused(use, { reservation, parentRole: undefined, agent: agent.name, amounts })
  );
}
