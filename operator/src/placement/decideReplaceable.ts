import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { decidePendingReport, exceedsAllowedAgents } from './decidePendingReport.ts';
import { type AgentHost, checksReading, failedCheck } from './fitChecks.ts';
import { quotaVeto, replacedBy, requestOn } from './quotaChecks.ts';
import type { ExistingTask, Simulation } from './simulation.ts';

export interface ReplaceableInput<Task extends ExistingTask> {
  /** Old tasks that are working, in the order in which to replace them. */
  readonly candidates: readonly Task[];
  readonly count: number;
  /**
   * Tasks that are already being stopped. The capacity that they free is set aside for their own
   * successors.
   */
  readonly leaving: readonly Task[];
  /** Number of successors that are not placed yet although their old tasks are gone. */
  readonly owed: number;
  /** Returns the needs of one task's successor, if they differ between the instances. */
  readonly groupOf?: (old: Task) => TaskGroup;
}

export interface Replaceable<Task> {
  /** Up to `count` candidates whose successors all fit at the same time. */
  readonly tasks: readonly Task[];
  /** The agent on which the successor of each of `tasks` fits. */
  readonly agents?: ReadonlyMap<Task, AgentId>;
  /** The tasks of other jobs that these successors must preempt first, if there are any. */
  readonly victims?: readonly Task[];
  /** Why fewer than `count` tasks were chosen although candidates remain. */
  readonly held?: string;
  /** The successors that would complete `count`, but fit nowhere. */
  readonly unplaced?: readonly UnplacedSuccessor[];
}

export interface UnplacedSuccessor {
  readonly group: TaskGroup;
  /** The resources of the old task. */
  readonly replaced: Resources;
}

/**
 * Decides which old tasks may be stopped. A task qualifies if its successor, a task of `group`,
 * fits somewhere, counting the capacity that the old tasks free.
 * Does not: keep this capacity from other jobs; `SuccessorHolds` does that.
 */
export function decideReplaceable<Task extends ExistingTask>(
  simulation: Simulation,
  group: TaskGroup,
  { candidates, count, leaving, owed, groupOf }: ReplaceableInput<Task>,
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
  for (const old of leaving) {
    simulation.remove(old);
    if (placeSuccessor(old) === undefined) simulation.undo();
  }
  for (let successor = 0; successor < owed; successor++) placeAny();
  const reasons: { onOpenAgent?: string; onClosedAgent?: string } = {};
  for (const old of candidates) {
    if (agents.size >= count) break;
    simulation.remove(old);
    const agent = placeSuccessor(old);
    if (agent !== undefined) agents.set(old, agent);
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
  // A task on a closed agent frees no usable room, so its reason overstates what is lacking.
  const held = reasons.onOpenAgent ?? reasons.onClosedAgent;
  const found = { tasks: [...agents.keys()], agents };
  return agents.size >= count || held === undefined
    ? found
    : { ...found, held, unplaced: unplaced() };
}

const AGENT_CHECKS = checksReading('agent');

function isOpenTo(simulation: Simulation, agent: AgentId, group: TaskGroup): boolean {
  const host = simulation.hostOn(agent);
  return host !== undefined && !failedCheck(host, simulation.contextOf(group), AGENT_CHECKS);
}

/** The simulation lacks the old task, so its consumption differs from the one in a Quota's status. */
function whyNoRoom(simulation: Simulation, group: TaskGroup): string {
  const { summary } = decidePendingReport(simulation, group);
  return 'summary' in (quotaVeto(simulation.quota, group) ?? {})
    ? `${summary}; these figures leave out the instance that would be stopped`
    : summary;
}

/**
 * Returns a function that places one successor if it fits, preferably on its old task's agent. The
 * function returns the chosen agent.
 */
function successorPlacer(simulation: Simulation, group: TaskGroup) {
  const context = simulation.contextOf(group);
  const hasMaxPerValue = group.constraints.some(({ operator }) => operator === 'MaxPerValue');
  // Remembers a failed search, so that an update in a full cluster searches only once.
  let isFull = false;
  return (old?: ExistingTask): AgentId | undefined => {
    const successor = { ...group, replaces: old && replacedBy(group, old) };
    const fits = (host: AgentHost): boolean =>
      failedCheck(host, context) === undefined &&
      quotaVeto(simulation.quota, requestOn(host, successor)) === undefined;
    const own = old && simulation.hostOn(old.agent);
    // If a placement rule counts tasks, removing one task may allow a successor on any agent.
    const maySearch = !isFull || hasMaxPerValue || context.rules?.dependOnPods === true;
    const host = own && fits(own) ? own : maySearch ? simulation.hosts.find(fits) : undefined;
    isFull = host === undefined && quotaVeto(simulation.quota, successor) === undefined;
    if (host !== undefined) simulation.place(group, host);
    return host?.agent.id;
  };
}
