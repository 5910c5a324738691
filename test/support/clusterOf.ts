import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import {
  DISRUPTION_BUDGETS,
  NAMESPACES,
  NODES,
  POD_AUTOSCALERS,
  PODS,
  SERVICES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import * as kinds from '../../common/schema/mezzoKinds.ts';
import type { AgentFacts, AllocatorSnapshot } from '../../operator/src/allocator/types.ts';
import { countTotals } from '../../operator/src/capacity/clusterTotals.ts';
import { UsageBoard } from '../../operator/src/capacity/usage.ts';
import type { PortRange } from '../../operator/src/mesos/frameworks/pod/podConfig.ts';
import { gatherClusterView } from '../../operator/src/mesosAdmin/state/gatherClusterView.ts';
import type {
  ClusterView,
  ClusterViewer,
  ViewedAgent,
  ViewScope,
} from '../../operator/src/mesosAdmin/state/types.ts';
import { reservedByAgent } from '../../operator/src/reservations/reservedByAgent.ts';
import type { Tracker } from '../../operator/src/runtime/cache.ts';
import { Cache } from '../../operator/src/runtime/cache.ts';
import { atOnce } from '../../operator/src/runtime/inSlices.ts';
import { OwnEvictions } from '../../operator/src/runtime/ownEvictions.ts';
import type { World } from '../../operator/src/runtime/world.ts';
import { agentOfPod } from '../../operator/src/tasks/agentOfPod.ts';
import { judgedLog } from './failures/judgedLog.ts';
import type { FrameworkHarness } from './frameworkHarness.ts';
import { gatherSnapshot } from './gatherSnapshot.ts';

/**
 * Builds the master's view of the cluster from the harness's fake API server, without an allocator.
 */
export function clusterOf(
  { api, hub, scheduling, clock }: FrameworkHarness,
  agentPorts?: PortRange,
  scope?: ViewScope,
): ClusterView {
  const reader = (ref: ResourceRef): never => {
    const list = (): readonly KubeObject[] => api.list(ref, {}).items;
    return {
      list,
      get: (key: { readonly name: string }) =>
        list().find((object) => object.metadata.name === key.name),
      byIndex: (index: string, value: string) =>
        index === 'node' ? list().filter((pod) => agentOfPod(pod as Pod) === value) : [],
      subscribe: () => () => undefined,
      track(tracker: Tracker<KubeObject>) {
        for (const object of list()) tracker(undefined, object);
      },
    } as never;
  };
  const world: World = {
    nodes: reader(NODES),
    namespaces: reader(NAMESPACES),
    budgets: reader(DISRUPTION_BUDGETS),
    autoscalers: reader(POD_AUTOSCALERS),
    services: reader(SERVICES),
    pods: reader(PODS),
    keptPods: new Cache<Pod>({ log: judgedLog(clock) }),
    evictions: new OwnEvictions(),
    roles: reader(kinds.ROLES),
    quotas: reader(kinds.QUOTAS),
    reservations: reader(kinds.RESERVATIONS),
    serviceJobs: reader(kinds.SERVICE_JOBS),
    adhocJobs: reader(kinds.ADHOC_JOBS),
    cronJobs: reader(kinds.CRON_JOBS),
    frameworks: reader(kinds.FRAMEWORKS),
    agents: reader(kinds.AGENTS),
    podSets: reader(kinds.POD_SETS),
    pools: reader(kinds.POOLS),
    stages: reader(kinds.STAGES),
    maintenanceWindows: reader(kinds.MAINTENANCE_WINDOWS),
  };
  const gathered = gatherSnapshot({
    world,
    assumed: [],
    offers: [],
    holds: [],
    reservations: boundToNamedAgents(world),
    inMaintenance: new Set(),
    frameworks: [],
    filters: [],
    counts: [],
    nowMs: clock.nowMs(),
  });
  const steps = gatherClusterView(
    {
      world,
      gathered,
      plan: undefined,
      usage: new UsageBoard(world, clock),
      totals: countTotals(factsIn(gathered.snapshot), gathered.snapshot.roles),
      offers: [],
      summaries: hub.frameworks(),
      outstanding: (framework) => scheduling.outstanding(framework),
      nowMs: clock.nowMs(),
      agentPorts,
      portsIn: (offer) => hub.portsIn(offer),
      inverseAnswers: [],
    },
    scope,
  );
  return atOnce(steps);
}

const factsIn = ({ agents, allocations }: AllocatorSnapshot): readonly AgentFacts[] =>
  [...new Set([...agents.map(({ id }) => id), ...allocations.map(({ agent }) => agent)])].map(
    (id) => ({
      agent: agents.find((agent) => agent.id === id),
      allocations: allocations.filter(({ agent }) => agent === id),
    }),
  );

/** A viewer that takes its view in the first of two steps. */
export const viewerOf = (viewOf: (scope?: ViewScope) => ClusterView): ClusterViewer =>
  function* (scope) {
    const view = viewOf(scope);
    yield;
    return view;
  };

/** Treats every reservation that names an agent as bound to that agent. */
function boundToNamedAgents(world: World): ReturnType<typeof reservedByAgent> {
  return reservedByAgent(
    world.reservations.list().map((reservation) => ({
      ...reservation,
      status: {
        ...reservation.status,
        agents: reservation.spec.agent === undefined ? [] : [reservation.spec.agent],
      },
    })),
  );
}

/** An agent with 4 CPUs and 2 GiB of memory. 1.5 CPUs are allocated. */
export const AN_AGENT: ViewedAgent = {
  id: 'node-1',
  hostname: 'node-1',
  ip: '10.0.0.1',
  port: 5055,
  attributes: { hostname: 'node-1' },
  active: true,
  deactivated: false,
  unreachable: false,
  reason: undefined,
  registeredMs: 1_000,
  total: { resources: { cpus: 4000, mem: 2 ** 31 }, revocable: {} },
  allocated: { resources: { cpus: 1500 }, revocable: {} },
  offered: { resources: {}, revocable: {} },
  reservations: [],
  pendingReservations: [],
  drain: undefined,
  hasObject: true,
};
