import { ipFamily, joinHostPort } from '../../../../../common/model/addresses.ts';
import { LongList } from '../../../../../common/model/longList.ts';
import { entryOf } from '../../../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../../../common/model/resources.ts';
import type { MesosTaskState } from '../../../../../common/schema/mesos/event.ts';
import { MESOS_VERSION } from '../../../../../common/schema/mesos/version.ts';
import { sumOfHoldings } from '../../../mesosAdmin/state/holdings.ts';
import { TaskSet } from '../../../mesosAdmin/state/taskIndex.ts';
import type {
  ClusterView,
  TaskBucket,
  ViewedAgent,
  ViewedFramework,
  ViewedTask,
} from '../../../mesosAdmin/state/types.ts';
import { indexOf } from '../../../mesosAdmin/state/viewIndex.ts';
import { forEachInSteps, mapInSteps } from '../../../runtime/inSlices.ts';
import { quantities, scalars, written } from './legacyResources.ts';
import { AGENT_CAPABILITIES, type MasterFacts } from './masterFacts.ts';
import { agentResources, heldTogether, inBothForms } from './wireResources.ts';

/**
 * JSON of the read endpoints, in Mesos's format. Source: Mesos `src/master/readonly_handler.cpp`,
 * `src/common/http.cpp`.
 */

const seconds = (ms: number | undefined): number => (ms ?? 0) / 1000;

export function legacyTask(task: ViewedTask): object {
  return {
    id: task.id,
    name: task.name,
    framework_id: task.framework,
    executor_id: task.executor ?? '',
    slave_id: task.agent,
    state: task.state,
    resources: written(task),
    role: task.role,
    statuses: task.statuses.map(({ state, atMs, healthy }) => ({
      state,
      timestamp: atMs / 1000,
      ...(healthy === undefined ? {} : { healthy }),
      container_status: {
        container_id: { value: task.containerId ?? task.podUid },
        ...(task.podIp === undefined
          ? {}
          : {
              network_infos: [
                { ip_addresses: [{ protocol: ipFamily(task.podIp), ip_address: task.podIp }] },
              ],
            }),
      },
    })),
    ...(task.labels === undefined ? {} : { labels: task.labels }),
    ...(task.discovery === undefined ? {} : { discovery: task.discovery }),
    ...(task.image === undefined
      ? {}
      : { container: { type: 'DOCKER', docker: { image: task.image } } }),
  };
}

function summaryOf(framework: ViewedFramework): object {
  return {
    id: framework.id,
    name: framework.name,
    used_resources: written(framework.allocated),
    offered_resources: written(framework.offered),
    capabilities: framework.capabilities,
    hostname: framework.hostname,
    webui_url: framework.webuiUrl,
    active: framework.connected && !framework.completed,
    connected: framework.connected,
    recovered: false,
  };
}

/** Renders a framework. `tasks` must contain only that framework's tasks. */
export function legacyFramework(framework: ViewedFramework, tasks: TaskSet): object {
  const { id, roles, registeredMs, reregisteredMs } = framework;
  const inBucket = (bucket: TaskBucket): LongList =>
    LongList.map(tasks.byBucket[bucket], legacyTask);
  const wasBack = reregisteredMs !== undefined && reregisteredMs !== registeredMs;
  return {
    ...summaryOf(framework),
    user: framework.user,
    failover_timeout: framework.failoverTimeoutMs / 1000,
    checkpoint: true,
    registered_time: seconds(registeredMs),
    unregistered_time: seconds(framework.unregisteredMs),
    ...(framework.principal === undefined ? {} : { principal: framework.principal }),
    resources: written(sumOfHoldings([framework.allocated, framework.offered])),
    ...(wasBack ? { reregistered_time: seconds(reregisteredMs) } : {}),
    ...(framework.capabilities.includes('MULTI_ROLE') ? { roles } : { role: roles[0] ?? '*' }),
    tasks: inBucket('live'),
    unreachable_tasks: inBucket('unreachable'),
    completed_tasks: inBucket('completed'),
    offers: LongList.map(framework.offers, (offer) => ({
      id: offer.id,
      framework_id: id,
      allocation_info: { role: offer.role },
      slave_id: offer.agent,
      resources: written(offer),
    })),
    executors: [],
    offer_constraints: {},
  };
}

export function legacyAgent(agent: ViewedAgent): object {
  const reserved = Map.groupBy(agent.reservations, (reservation) => reservation.role);
  const allReserved = sumOf(agent.reservations.map((reservation) => reservation.resources));
  return {
    id: agent.id,
    hostname: agent.hostname,
    port: agent.port,
    attributes: agent.attributes,
    pid: `slave(1)@${joinHostPort(agent.ip, agent.port)}`,
    registered_time: seconds(agent.registeredMs),
    resources: written(agent.total),
    used_resources: written(agent.allocated),
    offered_resources: written(agent.offered),
    reserved_resources: Object.fromEntries(
      [...reserved].map(([role, parts]) => [
        role,
        scalars(sumOf(parts.map((part) => part.resources))),
      ]),
    ),
    unreserved_resources: written({
      ...agent.total,
      resources: subtract(agent.total.resources, allReserved),
    }),
    active: agent.active,
    deactivated: agent.deactivated,
    version: MESOS_VERSION,
    capabilities: AGENT_CAPABILITIES,
    ...(agent.drain === undefined
      ? {}
      : { drain_info: { state: agent.drain, config: { mark_gone: false } } }),
  };
}

/** Renders an agent for `/slaves`. That endpoint lists all resources in full detail. */
function legacyAgentInFull(agent: ViewedAgent, view: ClusterView): object {
  const here = indexOf(view).tasks.liveOn(agent.id);
  const offers = indexOf(view).offersOn(agent.id);
  const { reserved, unreserved } = agentResources(agent);
  return {
    ...legacyAgent(agent),
    reserved_resources_full: Object.fromEntries(
      [...Map.groupBy(reserved, (entry) => entry.role)].map(([role, parts]) => [
        role,
        parts.map((part) => inBothForms(part.resource)),
      ]),
    ),
    unreserved_resources_full: unreserved.map(inBothForms),
    used_resources_full: heldTogether(here),
    offered_resources_full: heldTogether(offers),
  };
}

export function legacyAgents(view: ClusterView, agentId: string | undefined): object {
  const wanted = view.agents.filter((agent) => agentId === undefined || agent.id === agentId);
  const slaves = LongList.map(wanted, (agent) => legacyAgentInFull(agent, view));
  return { slaves, recovered_slaves: [] };
}

export function legacyFrameworks(view: ClusterView, frameworkId: string | undefined): object {
  const { tasks } = indexOf(view);
  const wanted = view.frameworks.filter(
    (framework) => frameworkId === undefined || framework.id === frameworkId,
  );
  const render = (framework: ViewedFramework): object =>
    legacyFramework(framework, tasks.of(framework.id));
  return {
    frameworks: LongList.map(
      wanted.filter((framework) => !framework.completed),
      render,
    ),
    completed_frameworks: LongList.map(
      wanted.filter((framework) => framework.completed),
      render,
    ),
    unregistered_frameworks: [],
  };
}

/** Renders the `/state` response. `flags` is undefined if the caller may not see the flags. */
export function legacyState(
  view: ClusterView,
  facts: MasterFacts,
  flags: { readonly [name: string]: string } | undefined,
): object {
  return {
    version: MESOS_VERSION,
    build_user: facts.buildUser,
    start_time: facts.startMs / 1000,
    ...(facts.electedMs === undefined ? {} : { elected_time: facts.electedMs / 1000 }),
    id: facts.id,
    pid: facts.pid,
    hostname: facts.hostname,
    capabilities: facts.capabilities,
    ...agentCounts(view.agents),
    leader: facts.pid,
    leader_info: { id: facts.id, pid: facts.pid, port: facts.port, hostname: facts.hostname },
    ...(flags === undefined ? {} : { flags }),
    slaves: LongList.map(view.agents, legacyAgent),
    recovered_slaves: [],
    ...legacyFrameworks(view, undefined),
    orphan_tasks: [],
  };
}

function agentCounts(agents: readonly ViewedAgent[]): object {
  const count = (which: (agent: ViewedAgent) => boolean): number => agents.filter(which).length;
  return {
    activated_slaves: count((viewedAgent) => viewedAgent.active),
    deactivated_slaves: count((viewedAgent) => !viewedAgent.active && !viewedAgent.unreachable),
    unreachable_slaves: count((viewedAgent) => viewedAgent.unreachable),
  };
}

/**
 * States counted in `/state-summary`. Source: Mesos `src/master/readonly_handler.cpp`,
 * `stateSummary`.
 */
const SUMMARISED = [
  'TASK_STAGING',
  'TASK_STARTING',
  'TASK_RUNNING',
  'TASK_KILLING',
  'TASK_FINISHED',
  'TASK_KILLED',
  'TASK_FAILED',
  'TASK_LOST',
  'TASK_ERROR',
  'TASK_UNREACHABLE',
] as const satisfies readonly MesosTaskState[];

const stateCounts = ({ counts }: TaskSet): object =>
  Object.fromEntries(SUMMARISED.map((state) => [state, counts[state] ?? 0]));

export function* legacyStateSummary(
  view: ClusterView,
  facts: MasterFacts,
): Generator<void, object> {
  const { tasks } = indexOf(view);
  const frameworks = view.frameworks.filter((framework) => !framework.completed);
  const agentsOf = new Map(frameworks.map(({ id }) => [id, new Set<string>()]));
  yield* forEachInSteps(view.tasks, ({ framework, agent }) => agentsOf.get(framework)?.add(agent));
  return {
    hostname: facts.hostname,
    slaves: LongList.map(view.agents, (agent) => {
      const shown = tasks.on(agent.id).filter(({ framework }) => agentsOf.has(framework));
      const here = new TaskSet();
      for (const task of shown) here.add(task);
      return {
        ...legacyAgent(agent),
        ...stateCounts(here),
        framework_ids: [...new Set(shown.map((task) => task.framework))].toSorted(),
      };
    }),
    frameworks: LongList.map(frameworks, (framework) => ({
      ...summaryOf(framework),
      ...stateCounts(tasks.of(framework.id)),
      slave_ids: [...(agentsOf.get(framework.id) ?? [])].toSorted(),
    })),
  };
}

export interface TaskQuery {
  readonly limit: number;
  readonly offset: number;
  readonly ascending: boolean;
  readonly frameworkId: string | undefined;
  readonly taskId: string | undefined;
}

/**
 * Renders tasks sorted by the time of their first status. A task without a status counts as oldest.
 */
export function* legacyTasks(view: ClusterView, query: TaskQuery): Generator<void, object> {
  const { frameworkId, taskId, offset, limit } = query;
  const byStart = new Map<number, ViewedTask[]>();
  yield* forEachInSteps(view.tasks, (task) => {
    if (frameworkId !== undefined && task.framework !== frameworkId) return;
    if (taskId !== undefined && task.id !== taskId) return;
    entryOf(byStart, task.statuses[0]?.atMs ?? Number.NEGATIVE_INFINITY, () => []).push(task);
  });
  // A sort blocks the event loop, so only the distinct start times are sorted.
  const starts = Float64Array.from(byStart.keys()).sort();
  if (!query.ascending) starts.reverse();
  const groups = yield* mapInSteps(starts, (start) => byStart.get(start) ?? []);
  return { tasks: LongList.map(groups.flat().slice(offset, offset + limit), legacyTask) };
}

export function legacyRoles(view: ClusterView): object {
  return {
    roles: LongList.map(view.roles, (viewedRole) => ({
      name: viewedRole.role,
      weight: viewedRole.weight,
      quota: {
        role: viewedRole.role,
        guarantee: quantities(viewedRole.guarantees),
        limit: quantities(viewedRole.limits),
        consumed: quantities(viewedRole.consumed),
      },
      resources: quantities(sumOf([viewedRole.allocated, viewedRole.offered])),
      allocated: quantities(viewedRole.allocated),
      offered: quantities(viewedRole.offered),
      reserved: quantities(viewedRole.reserved),
      frameworks: viewedRole.frameworks,
    })),
  };
}
