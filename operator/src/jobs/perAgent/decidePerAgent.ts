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
  /** Why the agent is closed for now: "is cordoned". Unset if its pool or a lasting taint keeps the job away. */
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
  /** A task has passed its watch if it has been ready since this time. */
  readonly watchedSinceMs: number;
  /** Tasks with these hashes can join the target template without a restart. */
  readonly samePodHashes: ReadonlySet<string> | undefined;
  /** Returns how many of its agents the update may reach now; undefined if it may finish. */
  readonly limitAmong: (agents: number) => number | undefined;
}

export interface PerAgentInput {
  readonly tasks: readonly TaskView[];
  readonly status: Pick<NonNullable<ServiceJobObject['status']>, 'numbers' | 'update'>;
  /** The hash and the selection of the template of new instances. */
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
  /** The numbers of live tasks that must go. */
  readonly surplus: ReadonlySet<number>;
  /** The agents that have an instance once the update is over. */
  readonly targetAgents: ReadonlySet<string>;
}

/**
 * Decides the instances of a job with `perAgent`. An agent counts if it matches, and either runs a
 * task of the job or is open for one. Vacant numbers are not tied to agents: the job's constraint
 * of one task per agent leads them to the agents without a task.
 * Guarantees: an update that selects other agents gives up no agent before the new template has
 * passed its watch on all of its own and its last step, so a wrong selector stops nothing. The
 * exception is a task that a new MaxPerValue puts in the way of a successor: see `dueAgents`.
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
  for (const instance of byClaimToStay(input, before, agents)) add(instance);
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

/** Takes the agents of the live tasks, then the open agents, as far as MaxPerValue allows. */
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

/** Chooses among the agents of both templates. `chosen` is the choice of the target alone. */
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
 * Returns the agents that need a new task within the current step. MaxPerValue counts old tasks
 * too, so the tasks above a new limit must go where these agents are, for example in their racks.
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

/** `take` adds a matching agent to `agents`, unless it is there already or breaks a given limit. */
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

/** A lost task still runs when its node comes back, until the kubelet has stopped it. */
export function agentsWithLostTask(tasks: readonly TaskView[]): ReadonlySet<string> {
  const lost = tasks.filter(({ pod }) => isLostWithNode(pod) && !hasEnded(pod));
  return new Set(lost.map(({ agent }) => agent));
}

function openAgents({ matches }: Selection, tasks: readonly TaskView[]): readonly string[] {
  const occupied = agentsWithLostTask(tasks);
  return [...matches].flatMap(([name, { isOpen }]) => (isOpen && !occupied.has(name) ? name : []));
}

/**
 * Orders the previous numbers. Numbers whose last task was on an agent that no longer counts come
 * last, and numbers that an update is replacing come first.
 */
function byClaimToStay(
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
