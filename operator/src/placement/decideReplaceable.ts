// An update must not stop an old task unless its successor will have room and quota. This file tries
// the replacements in a `Simulation`, a model of the cluster whose `undo` reverts the last step.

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
  /** Tasks that are already being stopped. Their room is set aside for their own successors. */
  readonly leaving: readonly Task[];
  /** Tasks to treat as already stopped. They get no successor, so their room counts as free. */
  readonly dropped?: readonly Task[] | undefined;
  /** Set if the update has preempted already: the instances whose victims have ended. */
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
  /** Explains why the update must wait, if fewer than `count` candidates have room for a successor. */
  readonly held?: string;
  /** The next successors, if they fit on no agent. A new node could make room for them. */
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
  input: ReplaceableInput<Task>,
): Replaceable<Task> {
  const { candidates, count, dropped = [] } = input;
  const update = simulateUpdate(simulation, group, input);
  const unplacedBeside = (chosen: ReadonlyMap<Task, AgentId>) =>
    candidates
      .filter((old) => !chosen.has(old))
      .slice(0, count - chosen.size)
      .map((old) => ({
        group: update.successorOf(old),
        replaced: old.resources,
        replacedOn: old.agent,
      }));
  // Stop nothing if the successor would not fit even on an empty agent.
  if (exceedsAllowedAgents(simulation, group))
    return {
      tasks: [],
      held: describeWait(decidePendingReport(simulation, group).causes),
      unplaced: unplacedBeside(new Map()),
    };
  for (const task of dropped) simulation.remove(update.charged(task));
  const { isQuotaOwed } = placeEarlierSuccessors(update, input);
  const { agents, held } = chooseCandidates(update, input, isQuotaOwed);
  const found = { tasks: [...agents.keys()], agents };
  if (agents.size >= count || held === undefined) return found;
  return { ...found, held, unplaced: unplacedBeside(agents) };
}

/** What the steps of `decideReplaceable` share. */
interface SimulatedUpdate<Task> {
  readonly simulation: Simulation;
  readonly group: TaskGroup;
  readonly successorOf: (old: Task) => TaskGroup;
  /** Returns the task with the part of it that Reservations cover now. */
  readonly charged: (task: Task) => ExistingTask;
  /** Places the successor of `old`, or of a task that has ended. Returns its agent, if it fits. */
  readonly placeSuccessor: (old?: Task) => AgentId | undefined;
}

function simulateUpdate<Task extends ExistingTask>(
  simulation: Simulation,
  group: TaskGroup,
  { groupOf, served }: ReplaceableInput<Task>,
): SimulatedUpdate<Task> {
  const hasEvicted = served !== undefined || simulation.isAfterEvictions;
  const commonPlacer = successorPlacer(simulation, group, hasEvicted);
  const charged = memoize((task: Task) => {
    const host = simulation.hostOn(task.agent);
    return host ? chargedNow(task, host.agent) : task;
  });
  const placeSuccessor = (old?: Task): AgentId | undefined => {
    if (old === undefined) return commonPlacer();
    const placer = groupOf ? successorPlacer(simulation, groupOf(old), hasEvicted) : commonPlacer;
    return placer(charged(old));
  };
  const successorOf = (old: Task): TaskGroup => groupOf?.(old) ?? group;
  return { simulation, group, successorOf, charged, placeSuccessor };
}

/**
 * Step 1. `setQuotaAside` charges a successor without giving it an agent, if the quota allows that.
 * `isQuotaOwed` is true if the successor of an ended task gets neither room nor quota.
 */
function placeEarlierSuccessors<Task extends ExistingTask>(
  { simulation, group, successorOf, charged, placeSuccessor }: SimulatedUpdate<Task>,
  { leaving, owed }: ReplaceableInput<Task>,
): { readonly isQuotaOwed: boolean } {
  const poolsOf = memoize((successor: TaskGroup) => usablePools(simulation, successor));
  for (const old of leaving) {
    simulation.remove(charged(old));
    if (placeSuccessor(old) !== undefined) continue;
    simulation.undo(); // Puts the old task back.
    const successor = successorOf(old);
    simulation.setQuotaAside(successor, poolsOf(successor), charged(old));
  }
  let isQuotaOwed = false;
  for (let successor = 0; successor < owed; successor++) {
    if (placeSuccessor() !== undefined) continue;
    const hasQuota = simulation.setQuotaAside(group, poolsOf(group));
    if (!hasQuota) isQuotaOwed = true;
  }
  return { isQuotaOwed };
}

/**
 * Step 2. `held` says why a candidate was passed over, preferably one on an open agent. An agent is
 * closed if it would refuse the successor anyway, for example because it is cordoned. Stopping an old
 * task there frees no usable room, so its explanation would overstate the shortage.
 */
function chooseCandidates<Task extends ExistingTask>(
  { simulation, group, successorOf, charged, placeSuccessor }: SimulatedUpdate<Task>,
  { candidates, count }: ReplaceableInput<Task>,
  isQuotaOwed: boolean,
) {
  const agents = new Map<Task, AgentId>();
  const reasons: { onOpenAgent?: string; onClosedAgent?: string } = {};
  for (const old of candidates) {
    if (agents.size >= count) break;
    simulation.remove(charged(old));
    const agent = placeSuccessor(old);
    const takesMoreQuota =
      group.role !== old.role ||
      !fits(group.resources, old.resources) ||
      changesPool(simulation, old, agent);
    if (agent !== undefined && !(isQuotaOwed && takesMoreQuota)) {
      agents.set(old, agent);
      continue;
    }
    if (agent !== undefined) {
      reasons.onOpenAgent ??= QUOTA_IS_OWED;
      simulation.undo(); // Takes back the successor.
    } else if (reasons.onOpenAgent === undefined) {
      const successor = successorOf(old);
      const where = isOpenTo(simulation, old.agent, successor) ? 'onOpenAgent' : 'onClosedAgent';
      reasons[where] ??= whyNoRoom(simulation, {
        ...successor,
        replaces: replacedBy(successor, charged(old)),
      });
    }
    simulation.undo(); // Puts the old task back.
  }
  return { agents, held: reasons.onOpenAgent ?? reasons.onClosedAgent };
}

/**
 * The successor of a task that was stopped earlier still lacks quota, and its hold may protect only
 * a part. A larger successor, or one in another role or pool, would take the rest, so it waits.
 */
const QUOTA_IS_OWED = 'the quota that is left is kept for an instance that was stopped earlier';

const AGENT_CHECKS = checksReading('agent');

function isOpenTo(simulation: Simulation, agent: AgentId, group: TaskGroup): boolean {
  const host = simulation.hostOn(agent);
  return host !== undefined && !failedCheck(host, simulation.contextOf(group), AGENT_CHECKS);
}

/**
 * Explains why a successor does not fit. At a limit (only such a veto has `causes`), it adds that
 * the figures leave out the old task, which makes them lower than those in the Quota's status.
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
  let allAgentsAreFull = false;
  const hosts = lazy(() => inOrderOfPools(simulation.hosts, group));
  return (old?: ExistingTask): AgentId | undefined => {
    const successor = { ...group, replaces: old && replacedBy(group, old) };
    let isRefusedByPool = false;
    const accepts = (host: AgentHost): boolean => {
      if (failedCheck(host, context) !== undefined) return false;
      const veto = quotaVeto(simulation.quota, requestOn(host, successor));
      isRefusedByPool ||= veto?.pool !== undefined;
      // If the update has preempted, the search for its victims has checked the guarantees.
      return veto === undefined || (hasEvicted && veto.code === 'HeldForGuarantee');
    };
    const own = old && simulation.hostOn(old.agent);
    // Some placement rules depend on where other tasks or Pods run. With such a rule, removing an
    // old task can make any agent eligible. So search all agents even if `allAgentsAreFull` is true.
    const maySearch = !allAgentsAreFull || hasMaxPerValue || context.rules?.dependOnPods === true;
    let host = own && accepts(own) ? own : undefined;
    if (host === undefined && maySearch) host = hosts().find(accepts);
    allAgentsAreFull =
      host === undefined &&
      !isRefusedByPool &&
      quotaVeto(simulation.quota, successor) === undefined;
    if (host !== undefined) simulation.place(group, host);
    // A successor in another pool may start while the old task still runs. So the old task's quota
    // in its own pool is not free for the next successor.
    if (old && changesPool(simulation, old, host?.agent.id)) simulation.keepInPool(old);
    return host?.agent.id;
  };
}

/** True if a successor on `agent` is charged in another pool than the old task. */
function changesPool(
  { quota }: Simulation,
  old: ExistingTask,
  agent: AgentId | undefined,
): boolean {
  if (quota === undefined || agent === undefined) return false;
  return poolAt(quota, old) !== poolAt(quota, { agent });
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
