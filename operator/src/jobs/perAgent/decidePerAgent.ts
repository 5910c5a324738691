import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { PlacementConstraint } from '../../../../common/model/job.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { ConstraintTally } from '../../placement/constraints.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import type { TaskView } from '../../tasks/taskView.ts';

export interface MatchingAgent {
  readonly attributes: Readonly<Record<string, string>>;
  /** False if no new task may start there, for example because the agent is cordoned. */
  readonly isOpen: boolean;
  /** True if `spec.pools` excludes the agent. Its task stays until it ends, or until an update. */
  readonly isUnlisted?: boolean;
  /**
   * Says why the agent is temporarily closed, such as "is cordoned". It is unset if the job may
   * never use the agent, because of its pool or a permanent taint.
   */
  readonly whyClosed?: string;
}

/** The agents that a template selects, by name. */
export type AgentMatches = ReadonlyMap<string, MatchingAgent>;

/** The constraints of a template, and its agents. */
interface Selection {
  readonly constraints: readonly PlacementConstraint[];
  readonly matches: AgentMatches;
}

export interface PerAgentUpdate {
  /** The update considers a task healthy if it has been ready since this time. */
  readonly watchedSinceMs: number;
  /**
   * Templates with these hashes give the same Pod as the new one, so their tasks need no restart.
   */
  readonly samePodHashes: ReadonlySet<string> | undefined;
  /** Returns how many agents the current step may update, or undefined if the update may finish. */
  readonly limitAmong: (agents: number) => number | undefined;
}

export interface PerAgentInput {
  readonly tasks: readonly TaskView[];
  readonly status: Pick<NonNullable<ServiceJobObject['status']>, 'numbers' | 'update'>;
  /** New instances use the template with this hash. `target` holds the agents that it selects. */
  readonly templateHash: string;
  readonly target: Selection;
  /** The selection of the previous template, during an update. */
  readonly former?: Selection | undefined;
  readonly update?: PerAgentUpdate;
}

/** The instances of a job with `perAgent`. */
export interface PerAgentInstances {
  /** One number for each agent that has or should get an instance, ascending. */
  readonly numbers: readonly number[];
  /** These instances have a live task that must be stopped. */
  readonly surplus: ReadonlySet<number>;
  /** The agents that have an instance once the update is over. */
  readonly targetAgents: ReadonlySet<string>;
}

/**
 * Decides which instances a ServiceJob with `perAgent` has. There is one for each matching agent
 * that runs a task of the job or is open for one. An instance without a task is not tied to an
 * agent. It reaches a free agent because the job allows only one task on each.
 * Guarantees: a wrong selector in an update stops no task. The job leaves its former agents only
 * after the last step, when the new template is healthy on every agent that it selects. The
 * exception is an old task that blocks a new one under a new MaxPerValue: see `dueAgents`.
 */
export function decidePerAgent(input: PerAgentInput): PerAgentInstances {
  const { tasks, templateHash } = input;
  const before = decodeIndexRanges(input.status.numbers ?? '');
  const isUpdated = (task: TaskView): boolean => task.templateHash === templateHash;
  const live = tasks
    .filter((task) => !task.terminal)
    .toSorted(
      (left, right) =>
        Number(before.has(right.instance)) - Number(before.has(left.instance)) ||
        Number(isReady(right)) - Number(isReady(left)) ||
        Number(isUpdated(right)) - Number(isUpdated(left)) ||
        left.instance - right.instance,
    );
  const chosen = chooseAgents(input, live);
  const keepsFormer =
    live.some((task) => !isUpdated(task) && !task.deleting) && !mayFinish(input, chosen);
  const { staying, agents } = keepsFormer ? withFormerAgents(input, live, chosen) : chosen;
  const numbers = new Set(staying.map(({ instance }) => instance));
  const surplus = new Set(live.flatMap(({ instance }) => (numbers.has(instance) ? [] : instance)));
  const add = (instance: number): void => {
    if (numbers.size < agents.size && !surplus.has(instance)) numbers.add(instance);
  };
  for (const instance of inOrderOfKeeping(input, before, agents)) add(instance);
  for (let next = 0; numbers.size < agents.size; next++) add(next);
  return {
    numbers: [...numbers].toSorted((left, right) => left - right),
    surplus,
    targetAgents: chosen.agents,
  };
}

const isReady = (task: TaskView): boolean => task.readySinceMs !== undefined && !task.deleting;

interface Choice {
  readonly staying: readonly TaskView[];
  /** The agents of the staying tasks, and the agents that should get a task. */
  readonly agents: ReadonlySet<string>;
}

function mayFinish({ update, templateHash }: PerAgentInput, { staying, agents }: Choice): boolean {
  if (update === undefined) return true;
  const passed = staying
    .filter((task) => task.templateHash === templateHash && isReady(task))
    .filter(({ readySinceMs = 0 }) => readySinceMs <= update.watchedSinceMs);
  const isCovered = agents.size > 0 && passed.length === agents.size;
  return isCovered && update.limitAmong(agents.size) === undefined;
}

/**
 * Chooses the agents of the new template within its MaxPerValue limits. Agents that already run a
 * task come first.
 */
function chooseAgents(
  { tasks, target, templateHash }: PerAgentInput,
  live: readonly TaskView[],
): Choice {
  const limits = limitsOf(target);
  const { agents, take } = agentTaker(target.matches, limits);
  const staying = live
    .filter(
      (task) => task.templateHash === templateHash || !target.matches.get(task.agent)?.isUnlisted,
    )
    .filter(({ agent }) => take(agent, limits));
  for (const name of openAgents(target, tasks)) take(name, limits);
  return { staying, agents };
}

/**
 * Chooses among the agents of the old and the new template, while an update needs both. `chosen` is
 * the result for the new template alone.
 */
function withFormerAgents(input: PerAgentInput, live: readonly TaskView[], chosen: Choice): Choice {
  const { tasks, target, former = target } = input;
  const matches = new Map([...former.matches, ...target.matches]);
  const limits = limitsOf(target);
  const allLimits = [...limits, ...limitsOf(former)];
  const pairOf = (name: string, { attribute }: PlacementConstraint): string =>
    `${attribute}=${matches.get(name)?.attributes[attribute]}`;
  const due = new Set(
    dueAgents(input, chosen).flatMap((name) => limits.map((limit) => pairOf(name, limit))),
  );
  const { agents, take } = agentTaker(matches, allLimits);
  const staying = [...new Set([...chosen.staying, ...live])].filter(({ agent, deleting }) =>
    take(agent, deleting ? limits : limits.filter((limit) => due.has(pairOf(agent, limit)))),
  );
  for (const name of openAgents(target, tasks)) take(name, limits);
  for (const name of openAgents(former, tasks)) take(name, allLimits);
  return { staying, agents };
}

/**
 * Returns the agents that need a new task in the current step of the update. MaxPerValue counts old
 * tasks too. With a new limit per rack, for example, the old tasks above that limit must be stopped
 * in the racks of these agents.
 */
function dueAgents({ update, templateHash }: PerAgentInput, chosen: Choice): readonly string[] {
  const { updated = [], old = [] } = Object.groupBy(
    chosen.staying.filter(({ deleting }) => !deleting),
    (task) =>
      task.templateHash === templateHash ||
      (isReady(task) && update?.samePodHashes?.has(task.templateHash))
        ? 'updated'
        : 'old',
  );
  const occupied = new Set<string>([...updated, ...old].map(({ agent }) => agent));
  const vacant = [...chosen.agents].filter((name) => !occupied.has(name));
  const limit = update?.limitAmong(chosen.agents.size) ?? chosen.agents.size;
  return [...vacant, ...old.map(({ agent }) => agent)].slice(
    0,
    Math.max(limit - updated.length, 0),
  );
}

const limitsOf = ({ constraints }: Selection): readonly PlacementConstraint[] =>
  constraints.filter(({ operator }) => operator === 'MaxPerValue');

/**
 * Returns an empty set of agents, and the function `take`, which adds a matching agent to it.
 * `take` returns false if the agent is already in the set or would exceed one of the given limits.
 */
function agentTaker(matches: AgentMatches, allLimits: readonly PlacementConstraint[]) {
  const tally = new ConstraintTally(allLimits);
  const agents = new Set<string>();
  const take = (name: string, limits: readonly PlacementConstraint[]): boolean => {
    const values = matches.get(name)?.attributes;
    if (values === undefined || agents.has(name)) return false;
    // An agent of the former template may lack an attribute that only the new template limits.
    const applying = limits.filter(({ attribute }) => values[attribute] !== undefined);
    if (!tally.allows(applying, values)) return false;
    tally.add(values);
    agents.add(name);
    return true;
  };
  return { agents, take };
}

/**
 * Returns the agents on which a lost task may still run. When such a node comes back, its kubelet
 * must stop that task before another one starts.
 */
export function agentsWithLostTask(tasks: readonly TaskView[]): ReadonlySet<string> {
  const lost = tasks.filter(({ pod }) => isLostWithNode(pod) && !hasEnded(pod));
  return new Set(lost.map(({ agent }) => agent));
}

function openAgents({ matches }: Selection, tasks: readonly TaskView[]): readonly string[] {
  const occupied = agentsWithLostTask(tasks);
  return [...matches].flatMap(([name, { isOpen }]) => (isOpen && !occupied.has(name) ? name : []));
}

/**
 * Sorts the previous instance numbers, so that the job keeps the first ones if it shrinks.
 * Instances that an update is replacing come first. Instances whose agent the job has left come
 * last.
 */
function inOrderOfKeeping(
  { tasks, status }: PerAgentInput,
  before: ReadonlySet<number>,
  agents: ReadonlySet<string>,
): readonly number[] {
  const replaced = decodeIndexRanges(status.update?.replaced ?? '');
  const byAge = tasks.toSorted((left, right) => left.generation - right.generation);
  const lastAgents = new Map(byAge.map(({ instance, agent }) => [instance, agent]));
  const rankOf = (instance: number): number => {
    const agent = lastAgents.get(instance);
    if (agent !== undefined && !agents.has(agent)) return 2;
    return replaced.has(instance) ? 0 : 1;
  };
  return [...before].toSorted((left, right) => rankOf(left) - rankOf(right) || left - right);
}
