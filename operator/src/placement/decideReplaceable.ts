import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { fits, type Resources } from '../../../common/model/resources.ts';
import { decidePendingReport, exceedsAllowedAgents } from './decidePendingReport.ts';
import { type AgentHost, checksReading, failedCheck } from './fitChecks.ts';
import { quotaVeto, replacedBy, requestOn } from './quotaChecks.ts';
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
  /** Tasks that would be stopped first, and would get no successor. */
  readonly dropped?: readonly Task[] | undefined;
  /** The number of instances whose old task has ended and whose successor still needs room. */
  readonly owed: number;
  /** Returns the task group of the successor of `old`. Set only if the instances' needs differ. */
  readonly groupOf?: (old: Task) => TaskGroup;
}

export interface Replaceable<Task> {
  /** Up to `count` candidates whose successors all fit at the same time. */
  readonly tasks: readonly Task[];
  /** The agent on which the successor of each of `tasks` fits. */
  readonly agents?: ReadonlyMap<Task, AgentId>;
  /** The tasks of other jobs that these successors must preempt first, if there are any. */
  readonly victims?: readonly Task[];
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
  { candidates, count, leaving, dropped = [], owed, groupOf }: ReplaceableInput<Task>,
): Replaceable<Task> {
  const agents = new Map<Task, AgentId>();
  const unplaced = () =>
    candidates
      .filter((old) => !agents.has(old))
      .slice(0, count - agents.size)
      .map((old) => ({ group: groupOf?.(old) ?? group, replaced: old.resources }));
  if (exceedsAllowedAgents(simulation, group))
    return {
      tasks: [],
      held: decidePendingReport(simulation, group).summary,
      unplaced: unplaced(),
    };
  const placeAny = successorPlacer(simulation, group);
  const placeSuccessor = (old: Task): AgentId | undefined =>
    groupOf === undefined ? placeAny(old) : successorPlacer(simulation, groupOf(old))(old);
  for (const task of dropped) simulation.remove(task);
  for (const old of leaving) {
    simulation.remove(old);
    if (placeSuccessor(old) !== undefined) continue;
    simulation.undo();
    simulation.setQuotaAside(groupOf?.(old) ?? group, old);
  }
  let isQuotaOwed = false;
  for (let successor = 0; successor < owed; successor++)
    if (placeAny() === undefined && !simulation.setQuotaAside(group)) isQuotaOwed = true;
  const reasons: { onOpenAgent?: string; onClosedAgent?: string } = {};
  for (const old of candidates) {
    if (agents.size >= count) break;
    simulation.remove(old);
    const agent = placeSuccessor(old);
    if (agent !== undefined && isQuotaOwed && !fits(group.resources, old.resources)) {
      reasons.onOpenAgent ??= QUOTA_IS_OWED;
      simulation.undo();
      simulation.undo();
    } else if (agent !== undefined) agents.set(old, agent);
    else {
      if (reasons.onOpenAgent === undefined) {
        const successor = groupOf?.(old) ?? group;
        const place = isOpenTo(simulation, old.agent, successor) ? 'onOpenAgent' : 'onClosedAgent';
        reasons[place] ??= whyNoRoom(simulation, {
          ...successor,
          replaces: replacedBy(successor, old),
        });
      }
      simulation.undo();
    }
  }
  // Prefer the explanation for an old task on an agent that allows the successor. Stopping a task
  // on a closed agent, such as a cordoned one, frees no usable room, so that explanation would
  // overstate the shortage.
  const held = reasons.onOpenAgent ?? reasons.onClosedAgent;
  const found = { tasks: [...agents.keys()], agents };
  return agents.size >= count || held === undefined
    ? found
    : { ...found, held, unplaced: unplaced() };
}

/**
 * The reason shown while an earlier successor does not fit in the quota. Its hold may cover only a
 * part of the quota that it needs. So no successor that is larger than its old task may take the
 * remaining quota.
 */
const QUOTA_IS_OWED = 'the quota that is left is kept for an instance that was stopped earlier';

const AGENT_CHECKS = checksReading('agent');

function isOpenTo(simulation: Simulation, agent: AgentId, group: TaskGroup): boolean {
  const host = simulation.hostOn(agent);
  return host !== undefined && !failedCheck(host, simulation.contextOf(group), AGENT_CHECKS);
}

/**
 * Explains why a successor does not fit. An explanation about a limit gets a note that its figures
 * omit the old task. That task was removed from the simulation, so the role consumes less here than
 * the Quota's status shows.
 */
function whyNoRoom(simulation: Simulation, group: TaskGroup): string {
  const { summary } = decidePendingReport(simulation, group);
  return 'summary' in (quotaVeto(simulation.quota, group) ?? {})
    ? `${summary}; these figures leave out the instance that would be stopped`
    : summary;
}

/**
 * Returns a function that places one successor in the simulation, preferably on the agent of its
 * old task. That function returns the chosen agent, or undefined if the successor fits nowhere.
 */
function successorPlacer(simulation: Simulation, group: TaskGroup) {
  const context = simulation.contextOf(group);
  const hasMaxPerValue = group.constraints.some(({ operator }) => operator === 'MaxPerValue');
  // After one search of all agents has failed, later successors try only their old task's agent.
  let isFull = false;
  return (old?: ExistingTask): AgentId | undefined => {
    const successor = { ...group, replaces: old && replacedBy(group, old) };
    const accepts = (host: AgentHost): boolean =>
      failedCheck(host, context) === undefined &&
      quotaVeto(simulation.quota, requestOn(host, successor)) === undefined;
    const own = old && simulation.hostOn(old.agent);
    // Even if `isFull`, search all agents if a placement rule depends on other tasks or Pods.
    // Removing an old task can then make other agents eligible too.
    const maySearch = !isFull || hasMaxPerValue || context.rules?.dependOnPods === true;
    const host = own && accepts(own) ? own : maySearch ? simulation.hosts.find(accepts) : undefined;
    isFull = host === undefined && quotaVeto(simulation.quota, successor) === undefined;
    if (host !== undefined) simulation.place(group, host);
    return host?.agent.id;
  };
}
