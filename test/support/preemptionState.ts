import { agentId, frameworkId, rolePath } from '../../common/model/ids.ts';
import type { TaskGroup } from '../../common/model/job.ts';
import { poolOf } from '../../common/model/pools.ts';
import type { Resources } from '../../common/model/resources.ts';
import type { DisruptionBudget, Pod } from '../../common/schema/kubeObjects.ts';
import type { AllocatorAgent, RoleSpec } from '../../operator/src/allocator/types.ts';
import type { SeenCluster } from '../../operator/src/placement/podRules/seen.ts';
import { Budgets } from '../../operator/src/placement/preemption/budgets.ts';
import type { BurstOwner } from '../../operator/src/placement/preemption/burstCover.ts';
import {
  Forecast,
  type ForecastInput,
  type RescindableOffer,
} from '../../operator/src/placement/preemption/forecast.ts';
import { expectEnd, type PreemptionState } from '../../operator/src/placement/preemption/state.ts';
import { TaskIndex } from '../../operator/src/placement/preemption/taskIndex.ts';
import { VictimOrder } from '../../operator/src/placement/preemption/victimOrder.ts';
import { quotaUseOf } from '../../operator/src/placement/quotaChecks.ts';
import { seenPodOf } from '../../operator/src/placement/seenPod.ts';
import type { ShareBooks } from '../../operator/src/sharing/shareBooks.ts';
import type { TaskView } from '../../operator/src/tasks/taskView.ts';
import { recountingCluster } from './placement/handCluster.ts';

/** An agent whose attributes are also the labels of its node. */
export const agentWith = (
  id: string,
  total: Resources,
  more: Partial<AllocatorAgent> = {},
): AllocatorAgent => ({
  id: agentId(id),
  total,
  revocable: {},
  reservations: [],
  attributes: { hostname: id },
  schedulable: true,
  hasGpus: false,
  ...more,
});

export interface TaskSetting extends Partial<Omit<TaskView, 'agent' | 'role'>> {
  readonly agent?: string;
  readonly role?: string;
  /** The task's job, which is also its Pod's label `app`. Default: a job of its own. */
  readonly job?: string;
  readonly isService?: boolean;
  readonly spec?: Partial<Pod['spec']>;
}

/** A ready preemptible task of role `batch` on agent `A`. */
export function runningTask(name: string, resources: Resources, more: TaskSetting = {}): TaskView {
  const { agent = 'A', role = 'batch', job = name, isService, spec, ...rest } = more;
  const pod = {
    metadata: { name, namespace: 'apps', uid: name, labels: { app: job } },
    spec: { nodeName: agent, containers: [], ...spec },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  };
  return {
    pod,
    key: name,
    agent: agentId(agent),
    framework: frameworkId('jobs'),
    role: rolePath(role),
    tier: 'preemptible',
    priority: 0,
    resources,
    revocable: {},
    reserved: {},
    volumes: [],
    jobKey: `${isService ? 'ServiceJob' : 'Job'}/apps/${job}`,
    jobUid: job,
    state: { state: 'TASK_RUNNING' },
    createdAtMs: 0,
    readySinceMs: 0,
    deleting: false,
    terminal: false,
    ...rest,
  } as TaskView;
}

/** The waiting production tasks of role `web`. */
export const waitingGroup = (resources: Resources, more: Partial<TaskGroup> = {}): TaskGroup => ({
  jobKey: 'Job/apps/vip',
  jobUid: 'vip',
  role: rolePath('web'),
  tier: 'production',
  priority: 0,
  resources,
  revocable: {},
  constraints: [],
  ...more,
});

export const roleWith = (path: string, more: Partial<RoleSpec> = {}): RoleSpec => ({
  path: rolePath(path),
  weightMilli: 1000,
  guarantees: {},
  limits: {},
  ...more,
});

export interface ClusterSetting {
  readonly agents: readonly AllocatorAgent[];
  readonly tasks: readonly TaskView[];
  readonly roles?: readonly RoleSpec[];
  /** Enables reclaim. */
  readonly sharesOf?: (index: TaskIndex) => ShareBooks;
  readonly bursts?: readonly BurstOwner[];
  readonly offers?: readonly RescindableOffer[];
  readonly budgets?: readonly DisruptionBudget[];
  readonly refused?: ReadonlyMap<string, string>;
  readonly refusedBefore?: readonly string[];
  /** The `sla.minAvailable` of each service. */
  readonly minAvailable?: Readonly<Record<string, number>>;
  /** What else the cluster knows, such as scarce devices or failures. */
  readonly seen?: Partial<SeenCluster>;
  readonly input?: Partial<ForecastInput>;
}

/** The state of a preemption pass, in which the tasks that are being deleted will end. */
export function preemptionState(cluster: ClusterSetting): PreemptionState {
  const { agents, tasks, roles = [], offers = [], budgets = [], refused = new Map() } = cluster;
  const standingOf = (task: TaskView) => ({
    ...task,
    minAvailable: cluster.minAvailable?.[task.jobUid ?? ''],
  });
  const index = new TaskIndex();
  if (agents.some(({ pool }) => pool))
    index.setPools(new Map(agents.map((agent) => [agent.id, poolOf(agent).name])));
  index.update(
    Map.groupBy(tasks, ({ agent }) => agent),
    standingOf,
    0,
  );
  const allocations = index.condensed(agents);
  const books = cluster.sharesOf?.(index);
  const forecast = new Forecast({
    agents,
    index,
    offers,
    keepingRoom: cluster.bursts ?? [],
    books: books && (() => books),
    hasReclaim: books !== undefined,
    hasGuarantees: books !== undefined,
    quota: quotaUseOf({ agents, roles, allocations, frameworks: [], filters: [] }, []),
    cluster: { ...seenCluster(cluster), ...cluster.seen },
    ...cluster.input,
  });
  const wasRefused = (uid: string): boolean => cluster.refusedBefore?.includes(uid) === true;
  const order = new VictimOrder(forecast, roles, standingOf, wasRefused);
  const state = { forecast, order, budgets: new Budgets(budgets, refused) };
  for (const task of tasks) if (task.deleting) expectEnd(state, task);
  return state;
}

function seenCluster({ agents, tasks }: ClusterSetting): SeenCluster {
  const nodes = agents.map(({ id, attributes }) => ({ name: id, labels: attributes, taints: [] }));
  const pods = tasks.map(({ pod }) => seenPodOf(pod));
  return recountingCluster(nodes, pods);
}
