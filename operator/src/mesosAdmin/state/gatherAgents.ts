import type { Resources } from '../../../../common/model/resources.ts';
import type { ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { DEFAULT_AGENT_PORT, hostnameOf, ipOf } from '../../mesos/frameworks/accept/wireOffer.ts';
import type { PortRange } from '../../mesos/frameworks/pod/podConfig.ts';
import { reservesResources } from '../../reservations/operationRecords.ts';
import { isOnOneAgent } from '../../reservations/planOperation.ts';
import { mapInSteps } from '../../runtime/inSlices.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { portsField, sumOfHoldings } from './holdings.ts';
import { taskIndexOf } from './taskIndex.ts';
import { BUCKETS, type ClusterView, type ViewedAgent, type ViewedReservation } from './types.ts';

export interface AgentSources {
  readonly world: World;
  /** Port of the agents' HTTP endpoints for legacy clients. Default: 5051. */
  readonly agentPort?: number | undefined;
  /** Ports offered on every agent. Default: none. */
  readonly agentPorts?: PortRange | undefined;
}

export function* viewedAgents(
  { world, agentPort = DEFAULT_AGENT_PORT, agentPorts }: AgentSources,
  all: readonly AllocatorAgent[],
  { tasks, windows, frameworks }: Pick<ClusterView, 'tasks' | 'windows' | 'frameworks'>,
): Generator<void, readonly ViewedAgent[]> {
  const madeOn = Map.groupBy(
    frameworks.flatMap((framework) => framework.offers),
    (offer) => offer.agent,
  );
  const index = taskIndexOf(tasks);
  const listed = world.reservations.list();
  const reservations = new Map(listed.map((object) => [object.metadata.name, object] as const));
  const pending = Map.groupBy(
    listed
      .filter(reservesResources)
      .filter(
        (reservation) =>
          reservation.status?.observedGeneration === -1 || reservation.status?.agents === undefined,
      ),
    (reservation) => reservation.spec.agent ?? '',
  );
  const drained = new Set(
    windows
      .filter(({ active, mode }) => active && mode === 'Drain')
      .flatMap(({ agents }) => agents),
  );
  return yield* mapInSteps(all, (agent) => {
    const node = world.nodes.get({ name: agent.id });
    const here = index.on(agent.id).filter((task) => BUCKETS[task.state] !== 'completed');
    const ready = node?.status?.conditions?.some(
      (condition) => condition.type === 'Ready' && condition.status === 'True',
    );
    const draining = drained.has(agent.id);
    return {
      id: agent.id,
      hostname: hostnameOf(agent.id, node),
      ip: ipOf(node),
      port: agentPort,
      attributes: agent.attributes,
      active: agent.schedulable,
      deactivated: draining || world.agents.get({ name: agent.id })?.spec?.freeze === true,
      unreachable: ready !== true,
      reason: agent.unschedulableReason,
      registeredMs: timeOf(node?.metadata.creationTimestamp),
      total: {
        resources: agent.total,
        revocable: agent.revocable,
        ...portsField(agentPorts === undefined ? [] : [agentPorts]),
      },
      allocated: sumOfHoldings(here),
      offered: sumOfHoldings(madeOn.get(agent.id) ?? []),
      reservations: boundOn(agent).map((reservation) =>
        viewedReservation(
          reservation.role,
          reservation.resources,
          reservation.reservationId,
          reservations,
        ),
      ),
      pendingReservations: (pending.get(agent.id) ?? []).map((reservation) =>
        viewedReservation(
          reservation.spec.role,
          parseResources(reservation.spec.resources),
          reservation.metadata.name,
          reservations,
        ),
      ),
      drain: draining ? (here.every(({ isGuest }) => isGuest) ? 'DRAINED' : 'DRAINING') : undefined,
      hasObject: world.agents.get({ name: agent.id }) !== undefined,
    };
  });
}

/** Lists a reservation once and in full, also if only a part of it is in effect. */
const boundOn = ({ reservations, suspendedReservations: suspended = [] }: AllocatorAgent) => [
  ...new Map([...reservations, ...suspended].map((each) => [each.reservationId, each])).values(),
];

function viewedReservation(
  role: string,
  resources: Resources,
  name: string,
  objects: ReadonlyMap<string, ReservationObject>,
): ViewedReservation {
  const object = objects.get(name);
  const spec = object?.spec;
  return {
    role,
    resources,
    name,
    principal: spec?.principal,
    labels: spec?.labels ?? {},
    wanted: parseResources(spec?.resources),
    volume: spec?.volume?.id,
    hereOnly: object !== undefined && isOnOneAgent(object),
  };
}
