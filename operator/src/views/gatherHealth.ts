import { rolePath } from '../../../common/model/ids.ts';
import { parseKey } from '../../../common/model/keys.ts';
import { TASK_FINALIZER } from '../../../common/model/labels.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { isEmpty, type Resources } from '../../../common/model/resources.ts';
import type { CronJobObject } from '../../../common/schema/mezzoKinds.ts';
import { podRequests, requestsAsked } from '../../../common/schema/podRequests.ts';
import { wouldExceed } from '../allocator/quotaCheck.ts';
import type { AllocatorSnapshot, RoleConsumption } from '../allocator/types.ts';
import { liveCapacity, SILENT_REASONS } from '../capacity/agents.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { decideUnstarted, type Unstarted } from '../jobs/cron/decideUnstarted.ts';
import { agentsInMaintenance } from '../platform/maintenance/windows.ts';
import { GuaranteeTrees } from '../platform/role/guaranteeTrees.ts';
import { atOnce } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import type { WaitingLine } from '../scheduler/frameworks/waitingTasks.ts';
import { podTemplateOf } from '../tasks/podTemplateOf.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { needsOf } from '../tasks/shortTemplate.ts';
import { TERMINATING } from '../tasks/terminating.ts';
import { decideIdleReserved } from './decideIdleReserved.ts';
import { decideOwedTasks, type WaitingInstances } from './decideOwedTasks.ts';
import { type GatedGuest, gatedGuests } from './gatedGuests.ts';
import type { PoolView } from './poolViews.ts';

/** Pending instances of a role. */
export interface WaitingTasks {
  readonly role: string;
  readonly tier: string;
  readonly tasks: number;
  /** The longest time that any of these jobs has been pending. */
  readonly oldestSeconds: number;
}

/** Values for the platform team's alerts, read from the cluster's objects. */
export interface ClusterHealth {
  readonly waiting: readonly WaitingTasks[];
  /** Guests that stay gated because of a fault. `waiting` does not count them. */
  readonly refusedPods: readonly {
    readonly namespace: string;
    readonly reason: string;
    readonly pods: number;
  }[];
  /** Quotas whose condition `Ready` is False. */
  readonly unreadyQuotas: readonly { readonly quota: string; readonly reason: string }[];
  /**
   * For each role with a guarantee, the number of pending instances that fit in that guarantee.
   * Includes instances of descendant roles.
   */
  readonly owedTasks: ReadonlyMap<string, number>;
  /** For each role with a Reservation, the reserved room that no task occupies. */
  readonly idleReserved: ReadonlyMap<string, Resources>;
  /**
   * Sum of all roles' guarantees. A child role's guarantee is not counted twice if its parent's
   * guarantee covers it.
   */
  readonly guaranteed: Resources;
  /** Allocatable capacity of the agents that back guarantees. */
  readonly liveCapacity: Resources;
  /** The runs of every CronJob that were due and have not started. */
  readonly missedRuns: readonly (Unstarted & {
    readonly namespace: string;
    readonly cronJob: string;
    readonly runs: number;
  })[];
  /**
   * Number of deleted tasks whose Pods still exist, even though the tasks can no longer be running.
   */
  readonly heldTasks: number;
  /** Number of agents whose node agent does not report at all, or reports no usage. */
  readonly silentAgents: number;
  /** Agents that get no new tasks, since their node agent has just stopped reporting. */
  readonly suspectAgents: number;
  /** Agents whose devices are paused, since their kubelet has rejected Pods. */
  readonly rejectingAgents: number;
  /** Absent while no agent is in a Pool. */
  readonly pools?: readonly PoolView[];
}

const SILENT: ReadonlySet<string> = new Set(SILENT_REASONS);
const REJECTING: ReadonlySet<string> = new Set(['DevicesPaused']);
const SUSPECT: ReadonlySet<string> = new Set(['AgentSuspect']);

/** A Pod counts as stuck if it still exists this long after it should have been removed. */
const HELD_MS = 10 * 60_000;

interface SchedulerFacts {
  readonly poolSteps?: Generator<void, readonly PoolView[]> | undefined;
  /** The tasks that frameworks have requested. */
  readonly requested?: readonly WaitingLine[];
  /** Needed only while something is reserved. */
  readonly snapshot?: AllocatorSnapshot | undefined;
}

/** Runs all steps without a break. */
export const clusterHealth = (...input: Parameters<typeof clusterHealthSteps>): ClusterHealth =>
  atOnce(clusterHealthSteps(...input));

export function* clusterHealthSteps(
  world: World,
  consumption: RoleConsumption,
  nowMs: number,
  { poolSteps, requested = [], snapshot }: SchedulerFacts = {},
): Generator<void, ClusterHealth> {
  const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
  const values = new Map(specs.map((spec) => [spec.path, spec]));
  const gated = gatedGuests(world);
  yield;
  const demands = [
    ...demandsOfJobs(world),
    ...gated.filter(({ needsRoom }) => needsRoom).map(demandOfGuest),
    ...requested.map(demandOfLine),
  ];
  yield;
  const capacity = liveCapacity(world, agentsInMaintenance(world, nowMs));
  yield;
  const agents = {
    silentAgents: agentsWith(world, SILENT),
    suspectAgents: agentsWith(world, SUSPECT),
    rejectingAgents: agentsWith(world, REJECTING),
  };
  yield;
  const idleReserved = snapshot === undefined ? new Map() : decideIdleReserved(snapshot);
  yield;
  const pools = poolSteps === undefined ? [] : yield* poolSteps;
  const isLive = (name: string) =>
    pools.some((view) => view.pool === name && !isEmpty(view.liveCapacity));
  return {
    ...agents,
    ...(pools.length > 0 && { pools }),
    waiting: waitingTasks(demands, nowMs),
    refusedPods: refusedPods(gated),
    unreadyQuotas: unreadyQuotas(world),
    // Guarantees do not cover revocable tasks.
    owedTasks: decideOwedTasks(
      consumption,
      demands.filter(
        (demand) => demand.tier !== 'revocable' && !isAtPoolLimit(demand, consumption, pools),
      ),
    ),
    idleReserved,
    guaranteed: new GuaranteeTrees(values, isLive).ofAll(),
    liveCapacity: capacity,
    missedRuns: world.cronJobs.list().map((cron) => missedRunsOf(world, cron, nowMs)),
    heldTasks: world.pods
      .byIndex(TERMINATING, TERMINATING)
      .filter(
        ({ metadata: { deletionTimestamp, finalizers } }) =>
          deletionTimestamp !== undefined &&
          finalizers?.includes(TASK_FINALIZER) === true &&
          nowMs - (timeOf(deletionTimestamp) ?? nowMs) > HELD_MS,
      ).length,
  };
}

/** Whether the limit of a pool refuses the instances, and their role waits for no other pool. */
const isAtPoolLimit = (
  { role, resources }: Demand,
  consumption: RoleConsumption,
  pools: readonly PoolView[],
): boolean =>
  !pools.some(({ pendingTasks }) => pendingTasks.has(role)) &&
  pools.some(({ pool }) => wouldExceed(consumption, role, resources, pool) !== null);

const unreadyQuotas = ({ quotas }: World): ClusterHealth['unreadyQuotas'] =>
  quotas.list().flatMap(({ metadata, status }) => {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    return ready?.status === 'False' ? { quota: metadata.name, reason: ready.reason } : [];
  });

const agentsWith = ({ agents }: World, reasons: ReadonlySet<string>): number =>
  agents
    .list()
    .filter(({ status }) => status?.conditions?.some(({ reason }) => reasons.has(reason))).length;

/** The pending instances of one job, equal tasks of a framework, or one gated guest. */
interface Demand extends WaitingInstances {
  readonly tier: string;
  readonly sinceMs: number | undefined;
}

const demandsOfJobs = ({ serviceJobs, adhocJobs }: World): readonly Demand[] =>
  [...serviceJobs.list(), ...adhocJobs.list()].flatMap(({ spec, status }) => {
    const tasks = status?.counts?.pending ?? 0;
    if (tasks === 0) return [];
    const resources =
      spec.template === undefined
        ? requestsAsked(podTemplateOf(spec).spec)
        : needsOf(spec.template, spec.tier).resources;
    const { tier = 'preemptible' } = spec;
    const role = reportedRoleOf({ spec, status });
    return [
      { role: rolePath(role), tier, tasks, resources, sinceMs: timeOf(status?.pending?.since) },
    ];
  });

const demandOfGuest = ({ pod, guest: { role, tier }, sinceMs }: GatedGuest): Demand => ({
  role,
  tier,
  tasks: 1,
  resources: podRequests(pod),
  sinceMs,
});

const demandOfLine = ({
  group: { role, tier, resources },
  tasks,
  sinceMs,
}: WaitingLine): Demand => ({ role, tier, tasks: tasks.length, resources, sinceMs });

function refusedPods(gated: readonly GatedGuest[]): ClusterHealth['refusedPods'] {
  const refused = gated.filter(({ fault }) => fault !== undefined);
  const groups = Map.groupBy(refused, ({ pod, fault }) => `${pod.metadata.namespace}/${fault}`);
  return [...groups].map(([key, { length }]) => {
    const { namespace, name: reason } = parseKey(key);
    return { namespace, reason, pods: length };
  });
}

function waitingTasks(demands: readonly Demand[], nowMs: number): readonly WaitingTasks[] {
  const found = new Map<string, WaitingTasks>();
  for (const { role, tier, tasks, sinceMs = nowMs } of demands) {
    const key = `${tier} ${role}`;
    const before = found.get(key);
    found.set(key, {
      role,
      tier,
      tasks: tasks + (before?.tasks ?? 0),
      oldestSeconds: Math.max((nowMs - sinceMs) / 1000, before?.oldestSeconds ?? 0),
    });
  }
  return [...found.values()];
}

function missedRunsOf({ adhocJobs }: World, cron: CronJobObject, nowMs: number) {
  const { namespace = '', name: cronJob } = cron.metadata;
  const { active = [], skipped: runs = 0 } = cron.status ?? {};
  const live = active.flatMap((name) => adhocJobs.get({ namespace, name }) ?? []);
  return { namespace, cronJob, runs, ...decideUnstarted(cron, live, nowMs) };
}
