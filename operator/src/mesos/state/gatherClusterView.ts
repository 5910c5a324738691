import { frameworkId, JOBS_FRAMEWORK, type OfferId } from '../../../../common/model/ids.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { FrameworkObject, ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { frameworkIdOf } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { AllocationPlan } from '../../allocator/types.ts';
import { attributesOf } from '../../capacity/agents.ts';
import type { Offer } from '../../offers/types.ts';
import { reservesResources } from '../../reservations/operationRecords.ts';
import { isOnOneAgent } from '../../reservations/planOperation.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { ViewInput } from '../../views/gatherViews.ts';
import { DEFAULT_AGENT_PORT, hostnameOf, ipOf } from '../frameworks/accept/wireOffer.ts';
import type { PortRange } from '../frameworks/pod/podConfig.ts';
import { joined } from '../frameworks/pod/portRanges.ts';
import type { FrameworkSummary } from '../frameworks/types.ts';
import { viewedExecutors } from './gatherExecutors.ts';
import { viewedRoles } from './gatherRoles.ts';
import { sentStates, viewedTasks } from './gatherTasks.ts';
import {
  BUCKETS,
  type ClusterView,
  type Holding,
  type ViewedAgent,
  type ViewedFramework,
  type ViewedInverseAnswer,
  type ViewedReservation,
  type ViewedTask,
  type ViewedWindow,
} from './types.ts';

export interface ClusterViewInput extends ViewInput {
  /** The hub's frameworks; empty while this process is not the leader. */
  readonly summaries: readonly FrameworkSummary[];
  readonly outstanding: (framework: ReturnType<typeof frameworkId>) => readonly Offer[];
  /** The allocator's last plan; undefined before its first cycle. */
  readonly plan: AllocationPlan | undefined;
  readonly nowMs: number;
  /** Port of the agents' HTTP endpoints for legacy clients. Default: 5051. */
  readonly agentPort?: number | undefined;
  /** Ports offered on every agent. Default: none. */
  readonly agentPorts?: PortRange | undefined;
  /** The ports in one offer. */
  readonly portsIn: (offer: OfferId) => readonly PortRange[];
  readonly counts?: ClusterView['counts'];
  /** Answers of frameworks to inverse offers. */
  readonly inverseAnswers: readonly ViewedInverseAnswer[];
}

/** Builds the view of the cluster in Mesos's terms from the caches and the state in memory. */
export function gatherClusterView(input: ClusterViewInput): ClusterView {
  const { world, summaries, usage, nowMs } = input;
  const tasks = viewedTasks(world.pods.list(), sentStates(summaries), usage);
  const windows = world.maintenanceWindows
    .list()
    .map((windowObject) => viewedWindow(world, windowObject, nowMs))
    .filter((window) => nowMs < window.startMs + window.durationMs);
  const tasksOf = Map.groupBy(tasks, (task) => task.framework);
  const summaryOf = new Map(summaries.map((summary) => [summary.id, summary]));
  const frameworks = [
    ...jobsFramework(input, tasksOf.get(JOBS_FRAMEWORK) ?? []),
    ...world.frameworks.list().flatMap((object) => {
      const id = frameworkIdOf(object);
      if (id === undefined) return [];
      return [viewedFramework(input, object, summaryOf.get(id), tasksOf.get(id) ?? [])];
    }),
  ];
  return {
    agents: viewedAgents(input, { tasks, windows, frameworks }),
    reservations: activeReservations(world),
    frameworks,
    tasks,
    executors: viewedExecutors(world.pods.list()),
    roles: viewedRoles(input, frameworks, input.plan?.shares ?? []),
    windows: windows.toSorted((left, right) => left.startMs - right.startMs),
    inverseAnswers: input.inverseAnswers,
    ...(input.counts === undefined ? {} : { counts: input.counts }),
  };
}

const activeReservations = (world: World): ReadonlyMap<string, ReservationObject> =>
  new Map(
    world.reservations
      .list()
      .filter(reservesResources)
      .map((reservation) => [reservation.metadata.name, reservation] as const),
  );

const isLive = (task: ViewedTask): boolean => BUCKETS[task.state] === 'live';

const holdingOf = (parts: readonly Holding[]): Holding => ({
  resources: sumOf(parts.map((part) => part.resources)),
  revocable: sumOf(parts.map((part) => part.revocable)),
  ...portsOf(portsOfAll(parts)),
});

const portsOfAll = (parts: readonly Holding[]): readonly PortRange[] =>
  joined(parts.flatMap((part) => part.ports ?? []));

const portsOf = (ports: readonly PortRange[]): Pick<Holding, 'ports'> =>
  ports.length === 0 ? {} : { ports };

function viewedAgents(
  { world, gathered, agentPort = DEFAULT_AGENT_PORT, agentPorts }: ClusterViewInput,
  { tasks, windows, frameworks }: Pick<ClusterView, 'tasks' | 'windows' | 'frameworks'>,
): readonly ViewedAgent[] {
  const madeOn = Map.groupBy(
    frameworks.flatMap((framework) => framework.offers),
    (offer) => offer.agent,
  );
  const tasksOn = Map.groupBy(tasks, (task) => task.agent);
  const offers = gathered.snapshot.allocations.filter((allocation) => allocation.kind === 'offer');
  const offersOn = Map.groupBy(offers, (offer) => offer.agent);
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
  return gathered.snapshot.agents.map((agent) => {
    const node = world.nodes.get({ name: agent.id });
    const here = (tasksOn.get(agent.id) ?? []).filter(
      (task) => BUCKETS[task.state] !== 'completed',
    );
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
        ...portsOf(agentPorts === undefined ? [] : [agentPorts]),
      },
      allocated: holdingOf(here),
      offered: {
        ...holdingOf(offersOn.get(agent.id) ?? []),
        ...portsOf(portsOfAll(madeOn.get(agent.id) ?? [])),
      },
      reservations: [...agent.reservations, ...(agent.suspendedReservations ?? [])].map(
        (reservation) =>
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

/**
 * Returns Mezzo's own job scheduler as a framework. It is listed while it has tasks or offers. It
 * has no Framework object and no stream.
 */
function jobsFramework(input: ClusterViewInput, own: readonly ViewedTask[]): ViewedFramework[] {
  const offers = input.outstanding(JOBS_FRAMEWORK);
  if (own.length === 0 && offers.length === 0) return [];
  const roles = new Set([...own, ...offers].map((taskOrOffer) => taskOrOffer.role));
  const framework: ViewedFramework = {
    id: JOBS_FRAMEWORK,
    name: JOBS_FRAMEWORK,
    user: '',
    hostname: '',
    webuiUrl: '',
    namespace: undefined,
    objectName: undefined,
    principal: undefined,
    roles: [...roles].toSorted(),
    capabilities: ['REVOCABLE_RESOURCES', 'GPU_RESOURCES', 'PARTITION_AWARE', 'MULTI_ROLE'],
    failoverTimeoutMs: 0,
    connected: true,
    completed: false,
    registeredMs: undefined,
    reregisteredMs: undefined,
    unregisteredMs: undefined,
    ...holdingsOf(input, own, offers),
    counts: undefined,
  };
  return [framework];
}

function viewedFramework(
  input: ClusterViewInput,
  object: FrameworkObject,
  summary: FrameworkSummary | undefined,
  tasks: readonly ViewedTask[],
): ViewedFramework {
  const { metadata, spec, status } = object;
  const id = frameworkIdOf(object) ?? metadata.name;
  const completed = summary?.completed ?? status?.completed === true;
  const { sent = 0, accepted = 0, declined = 0, rescinded = 0 } = status?.offers ?? {};
  const createdMs = timeOf(metadata.creationTimestamp);
  const subscribedMs = timeOf(status?.subscribedAt);
  return {
    id,
    name: spec.frameworkName ?? metadata.name,
    user: spec.user ?? '',
    hostname: spec.hostname ?? '',
    webuiUrl: spec.webuiUrl ?? '',
    namespace: metadata.namespace,
    objectName: metadata.name,
    principal: spec.principal,
    roles: spec.roles ?? [],
    capabilities: spec.capabilities ?? [],
    failoverTimeoutMs: (spec.failoverTimeoutSeconds ?? 0) * 1000,
    connected: summary?.connected ?? status?.connected === true,
    completed,
    registeredMs: createdMs,
    reregisteredMs: subscribedMs,
    unregisteredMs: completed ? timeOf(status?.disconnectedAt) : undefined,
    ...holdingsOf(
      input,
      tasks.filter((task) => task.namespace === metadata.namespace),
      completed ? [] : input.outstanding(frameworkId(id)),
    ),
    counts: { sent, accepted, declined, rescinded },
  };
}

function holdingsOf(
  { portsIn }: Pick<ClusterViewInput, 'portsIn'>,
  tasks: readonly ViewedTask[],
  offers: readonly Offer[],
): Pick<ViewedFramework, 'allocated' | 'offered' | 'offers'> {
  const viewed = offers.map(({ id, agent, role, resources, revocable, reserved }) => ({
    id,
    agent,
    role,
    resources,
    revocable,
    ...portsOf(portsIn(id)),
    reserved,
  }));
  return {
    allocated: holdingOf(tasks.filter(isLive)),
    offered: holdingOf(viewed),
    offers: viewed,
  };
}

function viewedWindow(
  world: World,
  window: ReturnType<World['maintenanceWindows']['list']>[number],
  nowMs: number,
): ViewedWindow {
  const { agents, selector, start, durationSeconds, mode } = window.spec;
  const startMs = Date.parse(start);
  const durationMs = durationSeconds * 1000;
  const selected =
    agents ??
    world.nodes
      .list()
      .filter((node) => {
        const has = attributesOf(node, world.agents.get({ name: node.metadata.name }));
        return Object.entries(selector ?? {}).every(([key, value]) => has[key] === value);
      })
      .map((node) => node.metadata.name);
  return {
    name: window.metadata.name,
    agents: selected.toSorted(),
    startMs,
    durationMs,
    mode: mode ?? 'Drain',
    active: nowMs >= startMs && nowMs < startMs + durationMs,
    bySelector: agents === undefined,
    isAgentDrain: window.metadata.labels?.[LABEL.agentDrain] !== undefined,
  };
}
