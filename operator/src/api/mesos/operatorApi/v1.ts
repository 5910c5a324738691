import { ipFamily, joinHostPort } from '../../../../../common/model/addresses.ts';
import { LongList } from '../../../../../common/model/longList.ts';
import { sumOf } from '../../../../../common/model/resources.ts';
import { ipToMesosInt } from '../../../../../common/schema/mesos/event.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import { MESOS_VERSION } from '../../../../../common/schema/mesos/version.ts';
import type {
  ClusterView,
  TaskBucket,
  ViewedAgent,
  ViewedFramework,
  ViewedStatus,
  ViewedTask,
} from '../../../mesosAdmin/state/types.ts';
import { indexOf } from '../../../mesosAdmin/state/viewIndex.ts';
import { scalars } from './legacyResources.ts';
import { AGENT_CAPABILITIES, type MasterFacts } from './masterFacts.ts';
import { heldResources, heldTogether, inBothForms, totalResources } from './wireResources.ts';

/**
 * Messages of the v1 operator API, for both JSON and protobuf. Empty lists are omitted, as in
 * Mesos.
 */

const id = (value: string): WireObject => ({ value });
const timeInfo = (ms: number): WireObject => ({ nanoseconds: ms * 1_000_000 });

/** Returns `{ [field]: list }`, or an empty object if the list is empty. */
function listed(field: string, list: Iterable<unknown>): WireObject {
  const [first] = list;
  return first === undefined ? {} : { [field]: list };
}

function timed(field: string, ms: number | undefined): WireObject {
  return ms === undefined ? {} : { [field]: timeInfo(ms) };
}

export function v1Task(task: ViewedTask): WireObject {
  return {
    name: task.name,
    task_id: id(task.id),
    framework_id: id(task.framework),
    ...(task.executor === undefined ? {} : { executor_id: id(task.executor) }),
    agent_id: id(task.agent),
    state: task.state,
    ...listed('resources', heldResources(task)),
    ...listed(
      'statuses',
      task.statuses.map((status) => v1Status(task, status)),
    ),
    ...(task.labels === undefined ? {} : { labels: { labels: task.labels } }),
    ...(task.discovery === undefined ? {} : { discovery: task.discovery }),
    ...(task.image === undefined
      ? {}
      : { container: { type: 'DOCKER', docker: { image: task.image } } }),
  };
}

function v1Status(task: ViewedTask, { state, atMs, healthy }: ViewedStatus): WireObject {
  return {
    task_id: id(task.id),
    state,
    agent_id: id(task.agent),
    timestamp: atMs / 1000,
    ...(healthy === undefined ? {} : { healthy }),
    container_status: {
      container_id: id(task.containerId ?? task.podUid),
      ...(task.podIp === undefined
        ? {}
        : {
            network_infos: [
              { ip_addresses: [{ protocol: ipFamily(task.podIp), ip_address: task.podIp }] },
            ],
          }),
    },
  };
}

/** The status of a task's current state. */
export function v1NewestStatus(task: ViewedTask, nowMs: number): WireObject {
  const { state, message } = task;
  const newest = task.statuses.findLast((status) => status.state === state) ?? {
    state,
    atMs: nowMs,
  };
  return { ...v1Status(task, newest), ...(message === '' ? {} : { message }) };
}

export function v1FrameworkInfo(framework: ViewedFramework): WireObject {
  const { capabilities, roles, principal } = framework;
  return {
    user: framework.user,
    name: framework.name,
    id: id(framework.id),
    failover_timeout: framework.failoverTimeoutMs / 1000,
    checkpoint: true,
    ...(framework.hostname === '' ? {} : { hostname: framework.hostname }),
    ...(framework.webuiUrl === '' ? {} : { webui_url: framework.webuiUrl }),
    ...(capabilities.includes('MULTI_ROLE') ? listed('roles', roles) : { role: roles[0] ?? '*' }),
    ...(principal === undefined ? {} : { principal }),
    ...listed(
      'capabilities',
      capabilities.map((type) => ({ type })),
    ),
  };
}

export function v1Framework(framework: ViewedFramework, view: ClusterView): WireObject {
  const { registeredMs, reregisteredMs, unregisteredMs } = framework;
  const byRole = [...indexOf(view).tasks.of(framework.id).liveByRole.values()];
  return {
    framework_info: v1FrameworkInfo(framework),
    active: framework.connected && !framework.completed,
    connected: framework.connected,
    recovered: false,
    ...timed('registered_time', registeredMs),
    ...(reregisteredMs === registeredMs ? {} : timed('reregistered_time', reregisteredMs)),
    ...timed('unregistered_time', unregisteredMs),
    ...listed(
      'offers',
      LongList.map(framework.offers, (offer) => ({
        id: id(offer.id),
        framework_id: id(framework.id),
        agent_id: id(offer.agent),
        hostname: indexOf(view).hostnameOf(offer.agent),
        allocation_info: { role: offer.role },
        ...listed('resources', heldResources(offer)),
      })),
    ),
    ...listed('allocated_resources', LongList.flatMap(byRole, heldTogether)),
    ...listed('offered_resources', heldTogether(framework.offers)),
  };
}

export function v1Agent(agent: ViewedAgent, view: ClusterView): WireObject {
  const held = indexOf(view).tasks.liveOn(agent.id);
  const offers = indexOf(view).offersOn(agent.id);
  const total = totalResources(agent);
  return {
    agent_info: {
      id: id(agent.id),
      hostname: agent.hostname,
      port: agent.port,
      ...listed('resources', total),
      ...listed(
        'attributes',
        Object.entries(agent.attributes).map(([name, value]) => ({
          name,
          type: 'TEXT',
          text: { value },
        })),
      ),
    },
    active: agent.active,
    deactivated: agent.deactivated,
    version: MESOS_VERSION,
    pid: `slave(1)@${joinHostPort(agent.ip, agent.port)}`,
    ...timed('registered_time', agent.registeredMs),
    ...listed('total_resources', total.map(inBothForms)),
    ...listed('allocated_resources', heldTogether(held)),
    ...listed('offered_resources', heldTogether(offers)),
    capabilities: AGENT_CAPABILITIES.map((type) => ({ type })),
    ...(agent.drain === undefined
      ? {}
      : { drain_info: { state: agent.drain, config: { mark_gone: false } } }),
  };
}

export const getAgents = (view: ClusterView): WireObject =>
  listed(
    'agents',
    LongList.map(view.agents, (agent) => v1Agent(agent, view)),
  );

export function getFrameworks(view: ClusterView): WireObject {
  const written = (completed: boolean): LongList =>
    LongList.map(
      view.frameworks.filter((framework) => framework.completed === completed),
      (framework) => v1Framework(framework, view),
    );
  return {
    ...listed('frameworks', written(false)),
    ...listed('completed_frameworks', written(true)),
  };
}

export function getTasks(view: ClusterView): WireObject {
  const inBucket = (bucket: TaskBucket): LongList =>
    LongList.map(indexOf(view).tasks.byBucket[bucket], v1Task);
  return {
    ...listed('tasks', inBucket('live')),
    ...listed('unreachable_tasks', inBucket('unreachable')),
    ...listed('completed_tasks', inBucket('completed')),
  };
}

export const getExecutors = ({ executors = [] }: ClusterView): WireObject =>
  listed(
    'executors',
    LongList.map(executors, (executor) => ({
      agent_id: id(executor.agent),
      executor_info: {
        executor_id: id(executor.id),
        framework_id: id(executor.framework),
        type: executor.type,
      },
    })),
  );

export const getState = (view: ClusterView): WireObject => ({
  get_tasks: getTasks(view),
  get_executors: getExecutors(view),
  get_frameworks: getFrameworks(view),
  get_agents: getAgents(view),
});

/** Renders the roles. `resources` is the sum of a role's tasks and offers. */
export const getRoles = (view: ClusterView): WireObject =>
  listed(
    'roles',
    LongList.map(view.roles, (viewedRole) => ({
      name: viewedRole.role,
      weight: viewedRole.weight,
      ...listed('frameworks', viewedRole.frameworks.map(id)),
      ...listed(
        'resources',
        Object.entries(scalars(sumOf([viewedRole.allocated, viewedRole.offered])))
          .filter(([, value]) => value > 0)
          .map(([name, value]) => ({
            name,
            type: 'SCALAR',
            scalar: { value },
            allocation_info: { role: viewedRole.role },
          })),
      ),
    })),
  );

export const getMaster = (facts: MasterFacts): WireObject => ({
  master_info: {
    id: facts.id,
    ip: ipToMesosInt(facts.ip),
    port: facts.port,
    pid: facts.pid,
    hostname: facts.hostname,
    version: MESOS_VERSION,
    address: { hostname: facts.hostname, ip: facts.ip, port: facts.port },
    ...listed(
      'capabilities',
      facts.capabilities.map((type) => ({ type })),
    ),
  },
  start_time: facts.startMs / 1000,
  ...(facts.electedMs === undefined ? {} : { elected_time: facts.electedMs / 1000 }),
});
