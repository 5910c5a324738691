import { backOffMs } from '../../../common/model/backOff.ts';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Offer, Resource, ResourceRequest, TaskStatus } from '../wire.ts';
import { MAX_REMEMBERED, type Want } from './taskBook.ts';
import { type Agent, agentOf, requestOf, takeFor } from './taskSpec.ts';

export interface Match {
  readonly want: Want;
  readonly resources: readonly Resource[];
}

interface MatcherOptions {
  readonly nowMs: () => number;
  readonly onFault: (error: unknown) => void;
}

const MAX_REQUESTS = 1_000;
/** How long an agent gets no task of a shape that it has dropped. */
const AVOID = { firstMs: 5_000, longestMs: 600_000 };
/** A task with `where` then requests another agent, since no room may be possible on the first. */
const ROTATE_MS = 600_000;
/** Before a search, and then at each rotation, all agents may be offered for this time. */
const LISTEN_MS = 10_000;
/** The master compares each agent with each excluded host. */
const MAX_EXCLUDED = 500;

interface Demand {
  readonly requests: readonly ResourceRequest[];
  /** The hosts on which no room is wanted. */
  readonly excluded: readonly string[];
}

/** Decides where tasks may run. Offers and requests use the same rule, so requested room is used. */
export class Matcher {
  readonly #options: MatcherOptions;
  /** The agents that have been offered and are not lost. */
  readonly #agents = new BoundedMap<string, Agent>(MAX_REMEMBERED);
  /** Consecutive drops, by shape and agent. */
  readonly #drops = new BoundedMap<
    string,
    BoundedMap<string, { readonly count: number; readonly untilMs: number }>
  >(MAX_REMEMBERED);
  readonly #reported = new WeakSet<Want>();
  #searchesSinceMs: number | undefined;

  constructor(options: MatcherOptions) {
    this.#options = options;
  }

  /** Fills an offer with the first waiting tasks that fit. */
  match(offer: Offer, waiting: Iterable<Want>): readonly Match[] {
    const agent = agentOf(offer);
    this.#agents.set(agent.id, agent);
    const matches: Match[] = [];
    const tooLarge = new Set<string>();
    let left = offer.resources ?? [];
    for (const want of waiting) {
      if (tooLarge.has(want.shape) || !this.#allows(want, agent)) continue;
      const part = takeFor(want.spec, left);
      if (part === undefined) tooLarge.add(want.shape);
      else if (want.launchesAlone) return [{ want, resources: part.taken }];
      else matches.push({ want, resources: part.taken });
      left = part?.left ?? left;
    }
    return matches;
  }

  /**
   * If the waiting tasks accept no known agent, searches for another: one task requests room
   * anywhere but on the known agents. The offer of that room makes one more agent known.
   */
  demand(waiting: readonly Want[]): Demand {
    const [requests, nowMs] = [this.requests(waiting), this.#options.nowMs()];
    const seeker =
      requests.length > 0
        ? undefined
        : waiting.find(({ spec }) => spec.where && !this.#agents.has(spec.agent ?? ''));
    this.#searchesSinceMs = seeker && (this.#searchesSinceMs ?? nowMs);
    if (!seeker || (nowMs - (this.#searchesSinceMs ?? nowMs)) % ROTATE_MS < LISTEN_MS)
      return { requests, excluded: [] };
    return {
      requests: [requestOf(seeker.spec, seeker.spec.agent)],
      excluded:
        this.#agents.size > MAX_EXCLUDED
          ? []
          : [...this.#agents.values()].map(({ hostname }) => hostname),
    };
  }

  /** Returns the entries of a REQUEST. A task whose rules Mezzo cannot see names one agent. */
  requests(waiting: Iterable<Want>): readonly ResourceRequest[] {
    const agents = [...this.#agents.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
    const requests: ResourceRequest[] = [];
    let next = Math.floor(this.#options.nowMs() / ROTATE_MS);
    for (const want of waiting) {
      if (requests.length === MAX_REQUESTS) break;
      if (!this.#hasHiddenRules(want)) requests.push(requestOf(want.spec, want.spec.agent));
      else
        for (let tried = 0; tried < agents.length; tried += 1) {
          const agent = agents[next++ % agents.length] as Agent;
          if (!this.#allows(want, agent)) continue;
          requests.push(requestOf(want.spec, agent.id));
          break;
        }
    }
    return requests;
  }

  /** Avoids an agent that has dropped a task, for longer each time, until such a task runs there. */
  onStatus(shape: string, { agent_id, task_id, state, reason, message }: TaskStatus): void {
    const agent = agent_id?.value ?? '';
    if (state === 'TASK_RUNNING') this.#drops.get(shape)?.delete(agent);
    if (state !== 'TASK_DROPPED' || this.#avoids(shape, agent)) return;
    // An offer that was rescinded during the launch says nothing about its agent.
    if (reason === 'REASON_INVALID_OFFERS' && /no longer valid/u.test(message ?? '')) return;
    const drops = this.#drops.get(shape) ?? new BoundedMap(MAX_REMEMBERED);
    const count = (drops.get(agent)?.count ?? 0) + 1;
    const delayMs = backOffMs(AVOID, count);
    this.#drops.set(shape, drops.set(agent, { count, untilMs: this.#options.nowMs() + delayMs }));
    this.#options.onFault(
      new Error(
        `task ${task_id.value} was dropped, and avoids ${agent} for ${delayMs / 1_000} s: ${message}`,
      ),
    );
  }

  onAgentLost(agent: string): void {
    this.#agents.delete(agent);
  }

  #hasHiddenRules({ spec, shape }: Want): boolean {
    if (spec.where !== undefined) return true;
    if (spec.agent !== undefined) return this.#avoids(shape, spec.agent);
    // The request names the template, so Mezzo knows the agents that it excludes.
    if (spec.template !== undefined) return false;
    return [...(this.#drops.get(shape)?.keys() ?? [])].some((agent) => this.#avoids(shape, agent));
  }

  #avoids(shape: string, agent: string): boolean {
    return (this.#drops.get(shape)?.get(agent)?.untilMs ?? 0) > this.#options.nowMs();
  }

  #allows(want: Want, agent: Agent): boolean {
    const { spec, shape } = want;
    if ((spec.agent ?? agent.id) !== agent.id || this.#avoids(shape, agent.id)) return false;
    try {
      return spec.where === undefined || spec.where(agent);
    } catch (error) {
      if (!this.#reported.has(want)) this.#options.onFault(error);
      this.#reported.add(want);
      return false;
    }
  }
}
