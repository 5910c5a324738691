import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { PlacementConstraint } from '../../../../common/model/job.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import type { TaskView } from '../../tasks/taskView.ts';

export interface MatchingAgent {
  readonly attributes: Readonly<Record<string, string>>;
  /** False if no new task may start there, for example because the agent is cordoned. */
  readonly isOpen: boolean;
}

/** The agents that a template selects, by name. */
export type AgentMatches = ReadonlyMap<string, MatchingAgent>;

export interface PerAgentInput {
  readonly tasks: readonly TaskView[];
  readonly status: Pick<NonNullable<ServiceJobObject['status']>, 'numbers' | 'update'>;
  /** The hash, constraints and agents of the template of new instances. */
  readonly templateHash: string;
  readonly constraints: readonly PlacementConstraint[];
  readonly matches: AgentMatches;
  /** The agents of the previous template, during an update. */
  readonly formerMatches: AgentMatches | undefined;
  /** A task has passed its watch if it has been ready since this time. */
  readonly watchedSinceMs: number;
}

/** The instances of a job with `perAgent`. */
export interface PerAgentInstances {
  /** One number for each agent that has or should get an instance, ascending. */
  readonly numbers: readonly number[];
  /** The numbers of live tasks that must go. */
  readonly surplus: ReadonlySet<number>;
}

/**
 * Decides the instances of a job with `perAgent`. An agent counts if it matches, and either runs a
 * task of the job or is open for one. Vacant numbers are not tied to agents: the job's constraint
 * of one task per agent leads them to the agents without a task.
 * Guarantees: an update that selects other agents gives up no agent before the new template has
 * passed its watch on all of its own, so a wrong selector stops nothing.
 */
export function decidePerAgent(input: PerAgentInput): PerAgentInstances {
  const { tasks, matches, formerMatches = new Map(), templateHash } = input;
  const before = decodeIndexRanges(input.status.numbers ?? '');
  const live = tasks
    .filter((task) => !task.terminal)
    .toSorted(
      (left, right) =>
        Number(before.has(right.instance)) - Number(before.has(left.instance)) ||
        Number(isReady(right)) - Number(isReady(left)) ||
        left.instance - right.instance,
    );
  const chosen = chooseAgents(input, live, matches);
  const updated = chosen.staying.filter((task) => task.templateHash === templateHash);
  const passed = updated.filter(
    (task) => isReady(task) && (task.readySinceMs ?? 0) <= input.watchedSinceMs,
  );
  const isCovered = chosen.agents.size > 0 && passed.length === chosen.agents.size;
  const keepsFormer =
    !isCovered && live.some((task) => task.templateHash !== templateHash && !task.deleting);
  const { staying, agents } = keepsFormer
    ? chooseAgents(input, live, new Map([...formerMatches, ...matches]))
    : chosen;
  const numbers = new Set(staying.map(({ instance }) => instance));
  const surplus = new Set(live.flatMap(({ instance }) => (numbers.has(instance) ? [] : instance)));
  const add = (instance: number): void => {
    if (numbers.size < agents.size && !surplus.has(instance)) numbers.add(instance);
  };
  for (const instance of byClaimToStay(input, before, agents)) add(instance);
  for (let next = 0; numbers.size < agents.size; next++) add(next);
  return { numbers: [...numbers].toSorted((left, right) => left - right), surplus };
}

const isReady = (task: TaskView): boolean => task.readySinceMs !== undefined && !task.deleting;

/** Takes the agents of the live tasks, then the open agents, as far as MaxPerValue allows. */
function chooseAgents(
  { tasks, constraints }: PerAgentInput,
  live: readonly TaskView[],
  matches: AgentMatches,
): { readonly staying: readonly TaskView[]; readonly agents: ReadonlySet<string> } {
  const limits = constraints.filter(({ operator }) => operator === 'MaxPerValue');
  const attributes = new Set(limits.map(({ attribute }) => attribute));
  const counts = new Map<string, number>();
  const countOf = (attribute: string, value = ''): number =>
    counts.get(`${attribute}=${value}`) ?? 0;
  const agents = new Set<string>();
  const take = (name: string): boolean => {
    const values = matches.get(name)?.attributes;
    if (values === undefined) return false;
    // An agent of the former template may lack an attribute that only the new template limits.
    const applying = limits.filter(({ attribute }) => values[attribute] !== undefined);
    if (brokenConstraint(applying, values, countOf) !== undefined) return false;
    for (const key of attributes)
      counts.set(`${key}=${values[key]}`, countOf(key, values[key]) + 1);
    agents.add(name);
    return true;
  };
  const staying = live.filter(({ agent }) => take(agent));
  // A lost task still runs when its node comes back, until the kubelet has stopped it.
  const lost = tasks.filter(({ pod }) => isLostWithNode(pod) && !hasEnded(pod));
  const occupied = new Set<string>(lost.map(({ agent }) => agent));
  for (const [name, { isOpen }] of matches) if (isOpen && !occupied.has(name)) take(name);
  return { staying, agents };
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
