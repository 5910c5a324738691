import { amountOf, fits, type Resources, shortfall } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { type BindAgent, type Binding, isDown, KEEP_MISSING_MS } from './binding.ts';

export type Explanation = Pick<Binding, 'reason' | 'message'>;

/** The result of a search for a reservation's agents. */
interface AgentSearch extends Pick<Binding, 'agents' | 'missing' | 'wanted'> {
  readonly spec: ReservationObject['spec'];
  readonly needed: Resources;
  /** The matching agents that the search has seen: all of them, unless it has found enough. */
  readonly matching: readonly BindAgent[];
  /** Matching agents that were skipped because they take no new reservation. */
  readonly closed: readonly BindAgent[];
  readonly nearest: NearestFit | undefined;
  /** Why a quota refused the first agent that had room. */
  readonly refusal: Explanation | undefined;
}

/** Maximum number of closed or dead agents that a message names. */
const MAX_NAMED = 5;

/** Returns the reason and message for the Ready condition of a reservation. */
export function explainBinding(search: AgentSearch): Explanation {
  const { spec, agents, missing, wanted, matching } = search;
  if (agents.length < wanted) return shortfallMessage(search);
  const away = missing.flatMap(({ name, substitute }) => (substitute ? [] : name));
  if (away.length > 0) return missingAgentMessage(spec, away);
  const down = matching.filter((agent) => isDown(agent) && agents.includes(agent.name));
  const back =
    missing.length === 0
      ? ''
      : `; it goes back to ${listed(missing.map(({ name }) => name))} if that node returns within ${KEEP_MISSING_MS / 60_000} minutes of its deletion`;
  if (down.length === 0)
    return { reason: 'Bound', message: `bound on ${agents.join(', ')}${back}` };
  const advice =
    spec.agent === undefined ? ', or delete the Node object to have another node chosen' : '';
  return {
    reason: 'AgentNotReady',
    message: `node ${listed(down.map(({ name }) => name))} is not ready, so the resources reserved there cannot be used and count against no quota; repair the node${advice}`,
  };
}

/** Adds the agents that have opened again, and on which the reservation is still suspended. */
export function explainSuspension(
  { reason, message }: Explanation,
  reopened: readonly string[],
): Explanation {
  if (reopened.length === 0) return { reason, message };
  return {
    reason: reason === 'Bound' ? 'AwaitingQuota' : reason,
    message: `${message}; other work took its quota while ${listed(reopened)} was closed, so the capacity there returns only as quota becomes free; stop other tasks of the role, or raise the Quota`,
  };
}

const listed = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMED).join(', ') +
  (names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '');

/** An agent that lacks resources for a reservation. */
export interface NearestFit {
  readonly agent: BindAgent;
  readonly available: Resources;
  /** The sum over all resources of the fraction that is lacking. */
  readonly partLacking: number;
}

/** Returns the agent that lacks the smaller part of what is needed. */
export function nearer(
  best: NearestFit | undefined,
  next: Pick<NearestFit, 'agent' | 'available'>,
  needed: Resources,
): NearestFit {
  let partLacking = 0;
  for (const name in needed) {
    const amount = amountOf(needed, name);
    partLacking += Math.max(0, amount - amountOf(next.available, name)) / amount;
  }
  return best === undefined || partLacking < best.partLacking ? { ...next, partLacking } : best;
}

function missingAgentMessage(spec: AgentSearch['spec'], names: readonly string[]): Explanation {
  const other =
    spec.agent === undefined ? ', or when another matching node has enough free capacity' : '';
  return {
    reason: 'AgentAway',
    message: `node ${listed(names)} is gone; the reservation takes effect again when that node returns${other}`,
  };
}

function shortfallMessage(search: AgentSearch): Explanation {
  const { spec, agents, wanted, matching, needed, nearest, closed } = search;
  const within = spec.parent === undefined ? '' : ` on which spec.parent ${spec.parent} is bound`;
  if (matching.length === 0) {
    const what =
      spec.agent === undefined
        ? `spec.selector matches no node${within}`
        : `spec.agent ${spec.agent} is not a node of this cluster${within}`;
    return { reason: 'NoAgentMatches', message: what };
  }
  const soFar = `bound on ${agents.length} of ${wanted} nodes; ${matching.length} match`;
  if (search.refusal !== undefined)
    return { ...search.refusal, message: `${soFar}; ${search.refusal.message}` };
  const usable = closed.filter((agent) => fits(needed, agent.total));
  if (closed.length > 0 && (nearest === undefined || usable.length > 0)) {
    const others = nearest === undefined ? '' : ', and the others lack free resources';
    return {
      reason: 'AgentsClosed',
      message: `${soFar}; no new reservation is bound on ${listed(closed.map(({ name, closed: why }) => `${name} (${why})`))}${others}; it is bound once a matching node is open and has free capacity`,
    };
  }
  if (nearest === undefined)
    return {
      reason: 'NoAgentMatches',
      message: `${soFar}; label more nodes, or lower spec.count`,
    };
  const { agent, available } = nearest;
  const lack = shortfall(needed, available);
  const isTooLarge = !matching.some((candidate) => fits(needed, candidate.total));
  const gap = Object.keys(lack)
    .toSorted()
    .map(
      (name) =>
        `${formatQuantity(name, amountOf(lack, name))} ${name} (has ${formatQuantity(name, amountOf(available, name))} free and unreserved of ${formatQuantity(name, amountOf(agent.total, name))})`,
    )
    .join(', ');
  const remedy = isTooLarge
    ? 'reserve less, or add a larger node'
    : 'reserve less, add a matching node, or drain and uncordon one';
  return {
    reason: isTooLarge ? 'LargerThanAgents' : 'NotEnoughFree',
    message: `${soFar}; the closest match, ${agent.name}, lacks ${gap}; ${remedy}`,
  };
}
