import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import { resourcesOf, subtract } from '../../../common/model/resources.ts';
import type { AllocatorAgent, RoleSpec } from '../../../operator/src/allocator/types.ts';
import { limitsOn } from '../../../operator/src/capacity/limits.ts';
import type { LedgerEntry } from '../../../operator/src/capacity/quotaLedger.ts';
import { taskAllocation } from '../../../operator/src/capacity/snapshot.ts';
import type { AgentHost } from '../../../operator/src/placement/fitChecks.ts';
import { type QuotaUse, quotaUseOf } from '../../../operator/src/placement/quotaChecks.ts';
import { Simulation, type SimulationInput } from '../../../operator/src/placement/simulation.ts';
import type { TaskView } from '../../../operator/src/tasks/taskView.ts';
import { cpuAgent } from './smallCluster.ts';

const WEB = rolePath('web');

/** By default the cluster has one agent `A` of 4 CPUs. */
export interface SmallSetting {
  readonly agents?: readonly AllocatorAgent[];
  readonly tasks?: readonly TaskView[];
  readonly roles?: readonly RoleSpec[];
  /** By default a promise is the hold of another job, and counts in each limit of role `web`. */
  readonly promises?: readonly Partial<LedgerEntry>[];
}

export const taintedAgent = (agent: AllocatorAgent): AllocatorAgent => ({
  ...agent,
  schedulable: false,
  unschedulableReason: 'NodeTainted',
  taints: [{ key: 'k', effect: 'NoSchedule' }],
});

export const closedAgent = (agent: AllocatorAgent, reason = 'NodeCordoned'): AllocatorAgent => ({
  ...agent,
  schedulable: false,
  unschedulableReason: reason,
});

export function useOf(setting: SmallSetting): QuotaUse {
  const { agents = [cpuAgent('A', 4)], tasks = [], roles = [], promises = [] } = setting;
  const entry = {
    kind: 'hold',
    jobKey: 'Job/apps/other',
    promised: {},
    held: {},
    inherited: {},
  } as const;
  const kept = limitsOn(roles, { role: WEB, tier: 'production', pool: 'a' }).flatMap((limit) =>
    promises.map((promise) => ({ ...entry, limit, ...promise })),
  );
  const allocations = tasks.map(taskAllocation);
  // The copy keeps one test from answering the next from the caches that are keyed by the roles.
  return quotaUseOf({ agents, roles: [...roles], allocations, frameworks: [], filters: [] }, kept);
}

/** Simulates the cluster for role `web`, which may use all reservations. */
export function simulate(setting: SmallSetting & Partial<SimulationInput<AgentHost>>): Simulation {
  const { agents = [cpuAgent('A', 4)], tasks = [] } = setting;
  const on = (id: AgentId) => tasks.filter(({ agent }) => agent === id);
  return new Simulation({
    hosts: agents.map((agent) => ({
      agent,
      role: WEB,
      resources: subtract(agent.total, resourcesOf(on(agent.id))),
      revocable: agent.revocable,
      ...(agent.reservations.length > 0 && { reserved: resourcesOf(agent.reservations) }),
    })),
    attributesOf: (id) => agents.find((agent) => agent.id === id)?.attributes ?? {},
    agentsOfJob: (uid) =>
      tasks.flatMap(({ jobUid, agent }) => (jobUid === uid ? agentId(agent) : [])),
    quota: useOf(setting),
    ...setting,
  });
}
