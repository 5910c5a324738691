import { changedRows } from '../../../common/model/changedRows.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { lazy } from '../../../common/model/memo.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { objectName } from '../runtime/objectIndex.ts';
import type { Decision } from './assumedBindings.ts';
import { isBindable } from './binding.ts';
import { decideWant, mayTake, type Want } from './decideWant.ts';
import {
  type BindSources,
  bindAgentReader,
  gatherBindings,
  gatherQuotaUse,
} from './gatherBindings.ts';
import { reservedByAgent } from './reservedByAgent.ts';
import type { FormerBinding } from './standingBindings.ts';

interface Sources extends BindSources {
  readonly mayAct: () => boolean;
  /** Reports every agent at once, and then each one that changes. Returns a function that unsubscribes. */
  readonly followAgents: (follower: (agent: AgentId) => void) => () => void;
}

/**
 * Gives Reservations that lack capacity the first pick of what is free. The allocation cycle and each
 * snapshot call `review` before they use an agent, so no task, offer or hold can be faster. Nothing
 * is kept for a Reservation until it is bound, so one that cannot be bound leaves nothing idle.
 * Guarantees: a Reservation is tried on all agents when it comes to lack capacity. From then on, it
 * is tried only on those that change.
 */
export class FirstPick {
  readonly #sources: Sources;
  readonly #changed = new Set<string>();
  #stopFollowing: (() => void) | undefined;
  /** The wants, and the lists that they follow from. */
  #wants: readonly Want[] = [];
  #reservations: readonly ReservationObject[] = [];
  #nodes: readonly Node[] | undefined;
  /** A decision takes a snapshot, which asks for a review again. */
  #isReviewing = false;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Binds what fits now. Returns true if a binding has changed. */
  readonly review = (): boolean => {
    if (this.#isReviewing || !this.#sources.mayAct()) return false;
    const { bindings } = this.#sources;
    const decision = this.#withoutReviews(
      () => this.#mayServeAny() && this.#gather(bindings.formerOf),
    );
    return decision !== false && bindings.adopt(decision);
  };

  /** Decides all bindings, and puts them into effect. Without `formerOf`, none is taken over. */
  readonly bindAll = (formerOf?: FormerBinding): Decision => {
    const decision = this.#withoutReviews(() => this.#gather(formerOf));
    this.#sources.bindings.adopt(decision);
    return decision;
  };

  #withoutReviews<Result>(work: () => Result): Result {
    const wasReviewing = this.#isReviewing;
    this.#isReviewing = true;
    try {
      return work();
    } finally {
      this.#isReviewing = wasReviewing;
    }
  }

  #gather(formerOf: FormerBinding | undefined): Decision {
    return gatherBindings(this.#sources, this.#sources.agents(), formerOf);
  }

  #mayServeAny(): boolean {
    const { world, agents } = this.#sources;
    const added = this.#followWants();
    if (this.#wants.length === 0) return false;
    // This reads the changed agents again, and so reports them.
    const uses = agents();
    const changed = [...this.#changed].flatMap((name) => world.nodes.get({ name }) ?? []);
    this.#changed.clear();
    return (
      (changed.length > 0 && this.#mayServe(this.#wants, changed, uses)) ||
      (added.length > 0 && this.#mayServe(added, world.nodes.list(), uses))
    );
  }

  /** Returns the new wants that have to be tried on the unchanged agents too. */
  #followWants(): readonly Want[] {
    const { world, bindings, followAgents } = this.#sources;
    const reservations = bindings.list();
    const nodes = reservations.length > 0 ? world.nodes.list() : undefined;
    const changes =
      nodes === this.#nodes ? changedRows(this.#reservations, reservations, objectName) : undefined;
    [this.#reservations, this.#nodes] = [reservations, nodes];
    if (changes?.length === 0) return [];
    const exists = (name: string) => world.nodes.get({ name }) !== undefined;
    const wants = (changes?.map(([, now]) => now) ?? reservations)
      .flatMap((each) => decideWant(each, exists) ?? [])
      .filter(({ reservation }) => isBindable(reservation));
    const former = this.#wants;
    const isKept = ({ reservation }: Want) => changes?.every(([before]) => before !== reservation);
    this.#wants = [...former.filter(isKept), ...wants];
    const known = lazy(() => new Set(former.map(({ key }) => key)));
    if (former.length > 0 && this.#wants.length > 0)
      return wants.filter(({ key }) => !known().has(key));
    this.#stopFollowing?.();
    this.#changed.clear();
    this.#stopFollowing =
      wants.length > 0 ? followAgents((agent) => this.#changed.add(agent)) : undefined;
    return [];
  }

  #mayServe(
    wants: readonly Want[],
    nodes: readonly Node[],
    uses: ReturnType<Sources['agents']>,
  ): boolean {
    const gathered = lazy(() => ({ use: gatherQuotaUse(this.#sources) }));
    const quota = () => gathered().use;
    return nodes.map(bindAgentReader(this.#sources, uses)).some((agent) => {
      const reserved = reservedByAgent(this.#sources.bindings.list()).get(agent.name) ?? [];
      return wants.some((want) => mayTake(want, { agent, reserved, quota }));
    });
  }
}
