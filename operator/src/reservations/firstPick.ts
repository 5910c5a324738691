import { equalJson } from '../../../common/model/hash.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { decideWant, mayTake, type Want } from './decideWant.ts';
import {
  type BindSources,
  bindAgentReader,
  gatherBindings,
  gatherQuotaUse,
  isBindable,
} from './gatherBindings.ts';
import { reservedIn } from './reservedByAgent.ts';

interface Sources extends BindSources {
  readonly mayAct: () => boolean;
  /** Reports every agent at once, and then each one that changes. Returns a function that unsubscribes. */
  readonly followAgents: (follower: (agent: AgentId) => void) => () => void;
}

/**
 * Gives Reservations that lack capacity the first pick of what is free. The allocation cycle and each
 * snapshot call `review` before they use an agent, so no task, offer or hold can be faster. Nothing
 * is kept for a Reservation until it is bound, so one that cannot be bound leaves nothing idle.
 * Guarantees: an agent is read only if it has changed, or if the Reservations that lack capacity have.
 */
export class FirstPick {
  readonly #sources: Sources;
  readonly #changed = new Set<string>();
  #following: { readonly wants: string; readonly stop?: () => void } = { wants: '' };
  /** A decision takes a snapshot, which asks for a review again. */
  #isReviewing = false;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Binds what fits now. Returns true if a binding has changed. */
  readonly review = (): boolean => {
    if (this.#isReviewing || !this.#sources.mayAct()) return false;
    this.#isReviewing = true;
    try {
      const wants = this.#followWants();
      return wants.length > 0 && this.#mayServe(wants) && this.#bind();
    } finally {
      this.#isReviewing = false;
    }
  };

  #followWants(): readonly Want[] {
    const { world, bindings, followAgents } = this.#sources;
    const exists = (name: string) => world.nodes.get({ name }) !== undefined;
    const all = bindings.list().flatMap((each) => decideWant(each, exists) ?? []);
    const wants = all.map(({ key }) => key).join();
    if (wants !== this.#following.wants) {
      this.#following.stop?.();
      this.#changed.clear();
      const follower = (agent: AgentId) => this.#changed.add(agent);
      this.#following = { wants, ...(all.length > 0 && { stop: followAgents(follower) }) };
    }
    return all.filter(({ reservation }) => isBindable(reservation));
  }

  #mayServe(wants: readonly Want[]): boolean {
    const { world, bindings, agents } = this.#sources;
    const uses = agents();
    const nodes = [...this.#changed].flatMap((name) => world.nodes.get({ name }) ?? []);
    this.#changed.clear();
    if (nodes.length === 0) return false;
    const gathered = lazy(() => ({ use: gatherQuotaUse(this.#sources) }));
    const quota = () => gathered().use;
    return nodes.map(bindAgentReader(this.#sources, uses)).some((agent) => {
      const reserved = reservedIn(bindings.list()).get(agent.name) ?? [];
      return wants.some((want) => mayTake(want, { agent, reserved, quota }));
    });
  }

  #bind(): boolean {
    const { world, bindings, agents } = this.#sources;
    const before = bindings.list();
    for (const [name, binding] of gatherBindings(this.#sources, agents())) {
      const cached = world.reservations.get({ name });
      if (cached === undefined || world.reservations.isUnreadable({ name })) continue;
      const { status } = bindings.of(cached);
      const decided = [binding.agents, formatResources(binding.resources)];
      if (equalJson([status?.agents, status?.resources], decided)) continue;
      bindings.assume(cached, binding);
      bindings.unwritten.send(name);
    }
    return bindings.list() !== before;
  }
}
