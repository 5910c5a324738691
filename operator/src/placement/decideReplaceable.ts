import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { lazy, memoize } from '../../../common/model/memo.ts';
import { poolOf, poolsToTry } from '../../../common/model/pools.ts';
import { fits, type Resources } from '../../../common/model/resources.ts';
import { poolsAmong } from '../allocator/poolRoles.ts';
import { chargedNow } from './chargedNow.ts';
import { exceedsAllowedAgents } from './countAgents.ts';
import { decidePendingReport } from './decidePendingReport.ts';
import { type AgentHost, checksReading, failedCheck } from './fitChecks.ts';
import { limitCauses, usablePools } from './limitCauses.ts';
import { quotaVeto, replacedBy, requestOn } from './quotaChecks.ts';
import { poolAt } from './quotaUse.ts';
import type { ExistingTask, Simulation } from './simulation.ts';

export interface ReplaceableInput<Task extends ExistingTask> {
  /** The old tasks that may be stopped, in the order in which to replace them. */
  readonly candidates: readonly Task[];
  /** The maximum number of candidates to choose. */
  readonly count: number;
  /**
   * Tasks that are already being stopped. The capacity that they free is set aside for their own
   * successors.
   */
  readonly leaving: readonly Task[];
  /** Tasks to treat as already stopped. They get no successor, so their room counts as free. */
  readonly dropped?: readonly Task[] | undefined;
  /** The instances whose victims have ended. If set, nothing more is preempted. */
  readonly served?: ReadonlySet<number>;
  /** The number of instances whose old task has ended and whose successor still needs room. */
  readonly owed: number;
  /** Returns the task group of the successor of `old`. Set only if the instances' needs differ. */
  readonly groupOf?: (old: Task) => TaskGroup;
}

export interface Replaceable<Task> {
  /** Up to `count` candidates whose successors all fit at the same time. */
  readonly tasks: readonly Task[];
  /** Maps each task in `tasks` to the agent on which its successor fits. */
  readonly agents?: ReadonlyMap<Task, AgentId>;
  /** The candidates that keep running while their successors preempt. */
  readonly preempting?: readonly Task[];
  /**
   * Explains why the update must wait, if fewer than `count` candidates have room for a successor.
   */
  readonly held?: string;
  /**
   * The successors that the update would start next, but that fit on no agent. A new node could
   * make room for them.
   */
  readonly unplaced?: readonly UnplacedSuccessor[];
}

export interface UnplacedSuccessor {
  readonly group: TaskGroup;
  /** The resources of the old task. */
  readonly replaced: Resources;
  readonly replacedOn: AgentId;
}

/**
 * Decides which old tasks an update may stop.
 * 1. Place the successors of the tasks that were stopped earlier. A successor that finds no room is
 *    still charged to the quota, because it may get room by preemption.
 * 2. Remove the candidates from the simulation one by one. Choose a candidate if its successor fits
 *    on some agent.
 * `scheduler/answers/roomForUpdate.ts` has the overview.
 * Does not: protect the successor's room from other jobs; `SuccessorHolds` does that.
 */
export function decideReplaceable<Task extends ExistingTask>(
  simulation: Simulation,
  group: TaskGroup,
  { candidates, count, leaving, dropped = [], owed, groupOf, served }: ReplaceableInput<Task>,
): Replaceable<Task> {
  const agents = new Map<Task, AgentId>();
  const successorOf = (old: Task): TaskGroup => groupOf?.(old) ?? group;
  const unplaced = () =>
    candidates
      .filter((old) => !agents.has(old))
      .slice(0, count - agents.size)
      .map((old) => ({ group: successorOf(old), replaced: old.resources, replacedOn: old.agent }));
  if (exceedsAllowedAgents(simulation, group))
    return {
      tasks: [],
      held: describeWait(decidePendingReport(simulation, group).causes),
      unplaced: unplaced(),
    };
  const hasEvicted = served !== undefined || simulation.isAfterEvictions;
  const placer = (needs: TaskGroup) => successorPlacer(simulation, needs, hasEvicted);
  const placeAny = placer(group);
  const charged = memoize((task: Task) => {
    const host = simulation.hostOn(task.agent);
    return host ? chargedNow(task, host.agent) : task;
  });
  const placeSuccessor = (old: Task): AgentId | undefined =>
    (groupOf === undefined ? placeAny : placer(groupOf(old)))(charged(old));
  const poolsOf = memoize((successor: TaskGroup) => usablePools(simulation, successor));
  for (const task of dropped) simulation.remove(charged(task));
  for (const old of leaving) {
    simulation.remove(charged(old));
    if (placeSuccessor(old) !== undefined) continue;
    simulation.undo();
    const successor = successorOf(old);
    simulation.setQuotaAside(successor, poolsOf(successor), charged(old));
  }
  let isQuotaOwed = false;
  for (let successor = 0; successor < owed; successor++)
    if (placeAny() === undefined && !simulation.setQuotaAside(group, poolsOf(group)))
      isQuotaOwed = true;
  const reasons: { onOpenAgent?: string; onClosedAgent?: string } = {};
  for (const old of candidates) {
    if (agents.size >= count) break;
    simulation.remove(charged(old));
    const agent = placeSuccessor(old);
    const takesQuota =
      group.role !== old.role ||
      !fits(group.resources, old.resources) ||
      leftPool(simulation, old, agent);
    if (agent !== undefined && isQuotaOwed && takesQuota) {
      reasons.onOpenAgent ??= QUOTA_IS_OWED;
      simulation.undo();
      simulation.undo();
    } else if (agent !== undefined) agents.set(old, agent);
    else {
      if (reasons.onOpenAgent === undefined) {
        const successor = successorOf(old);
        const place = isOpenTo(simulation, old.agent, successor) ? 'onOpenAgent' : 'onClosedAgent';
        reasons[place] ??= whyNoRoom(simulation, {
          ...successor,
          replaces: replacedBy(successor, charged(old)),
        });
      }
      simulation.undo();
    }
  }
  // Prefer an explanation from an open agent. An agent is closed if it would refuse the successor
  // anyway, for example because it is cordoned. Stopping an old task there frees no usable room, so
  // an explanation from a closed agent would overstate the shortage.
  const held = reasons.onOpenAgent ?? reasons.onClosedAgent;
  const found = { tasks: [...agents.keys()], agents };
  return agents.size >= count || held === undefined
    ? found
    : { ...found, held, unplaced: unplaced() };
}

/**
 * Explains why an update waits: an instance was stopped earlier, and its successor still lacks
 * quota. A hold may protect only part of the quota for that successor. So the update replaces no
 * other task with a larger one, or with one in another pool, which would take the remaining quota.
 */
const QUOTA_IS_OWED = 'the quota that is left is kept for an instance that was stopped earlier';

const AGENT_CHECKS = checksReading('agent');

function isOpenTo(simulation: Simulation, agent: AgentId, group: TaskGroup): boolean {
  const host = simulation.hostOn(agent);
  return host !== undefined && !failedCheck(host, simulation.contextOf(group), AGENT_CHECKS);
}

/**
 * Explains why a successor does not fit. If the cause is a limit, the message adds that its figures
 * leave out the old task. The simulation has removed that task, so the figures are lower than those
 * in the Quota's status.
 */
function whyNoRoom(simulation: Simulation, group: TaskGroup): string {
  const summary = describeWait(decidePendingReport(simulation, group).causes);
  const isAtLimit =
    quotaVeto(simulation.quota, group)?.causes !== undefined ||
    limitCauses(simulation, group, usablePools(simulation, group)) !== undefined;
  return isAtLimit
    ? `${summary}; these figures leave out the instance that would be stopped`
    : summary;
}

/**
 * Returns a function that places one successor in the simulation, preferably on the agent of its
 * old task. That function returns the chosen agent, or undefined if the successor fits nowhere.
 */
function successorPlacer(simulation: Simulation, group: TaskGroup, hasEvicted: boolean) {
  const context = simulation.contextOf(group);
  const hasMaxPerValue = group.constraints.some(({ operator }) => operator === 'MaxPerValue');
  // True if the last successor had enough quota but fit on no agent. The next successor then tries
  // only the agent of its old task.
  let isFull = false;
  const hosts = lazy(() => inOrderOfPools(simulation.hosts, group));
  return (old?: ExistingTask): AgentId | undefined => {
    const successor = { ...group, replaces: old && replacedBy(group, old) };
    let isRefusedByPool = false;
    const accepts = (host: AgentHost): boolean => {
      if (failedCheck(host, context) !== undefined) return false;
      const veto = quotaVeto(simulation.quota, requestOn(host, successor));
      isRefusedByPool ||= veto?.pool !== undefined;
      return veto === undefined || (hasEvicted && veto.code === 'HeldForGuarantee');
    };
    const own = old && simulation.hostOn(old.agent);
    // Some placement rules depend on where other tasks or Pods run. With such a rule, removing an
    // old task can make any agent eligible. So search all agents even if `isFull` is true.
    const maySearch = !isFull || hasMaxPerValue || context.rules?.dependOnPods === true;
    const host = own && accepts(own) ? own : maySearch ? hosts().find(accepts) : undefined;
    isFull =
      host === undefined &&
      !isRefusedByPool &&
      quotaVeto(simulation.quota, successor) === undefined;
    if (host !== undefined) simulation.place(group, host);
    // No successor waits for the end of a task that leaves its pool, so its quota there stays used.
    if (old && leftPool(simulation, old, host?.agent.id)) simulation.keepInPool(old);
    return host?.agent.id;
  };
}

/** Returns the pool of an old task if its successor on `agent` is charged in another pool. */
function leftPool({ quota }: Simulation, old: ExistingTask, agent: AgentId | undefined) {
  if (quota === undefined || agent === undefined) return undefined;
  const pool = poolAt(quota, old);
  return pool === poolAt(quota, { agent }) ? undefined : pool;
}

function inOrderOfPools(
  hosts: readonly AgentHost[],
  { constraints }: TaskGroup,
): readonly AgentHost[] {
  if (hosts.every(({ agent }) => agent.pool === undefined)) return hosts;
  const byPool = Map.groupBy(hosts, ({ agent }) => poolOf(agent).name);
  const pools = poolsToTry(poolsAmong(hosts.map(({ agent }) => agent)), constraints);
  return pools.flatMap(({ name }) => byPool.get(name) ?? []);
}
