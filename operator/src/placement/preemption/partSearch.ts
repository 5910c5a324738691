import { isAuxiliary, type MemberBatch } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits, resourcesOf } from '../../../../common/model/resources.ts';
import { isReclaim } from '../../sharing/rank.ts';
import { closestSites, levelsOf, type Site } from './closestSites.ts';
import { compareDamage } from './damage.ts';
import { type Domain, draftFreeRoom, type FreeRoomDrafts, preferenceFor } from './draftFreeRoom.ts';
import { draftMembers } from './draftMembers.ts';
import { type Drafted, joinDrafted, NOTHING_DRAFTED, undraft, type Wanted } from './draftRoom.ts';
import type { Forecast, Placed } from './forecast.ts';
import { domainsBeside } from './partDomains.ts';
import { Rights } from './rights.ts';
import type { Draft } from './spareVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';

/** The most orders of the batches that are tried at one site. */
const MAX_ORDERS = 3;

/**
 * Places all members of a gang at one *site*, a set of agents that `draftGang` proposes. A gang can
 * have several *parts*, such as workers and a launcher, each with its own size and rules. So the
 * members come in *batches* of equal tasks. An *auxiliary* part needs no devices, while others do.
 * Drafting places members in the shared forecast and removes their victims. `undraft` reverts both.
 */
export class PartSearch {
  /** The attempt in free room that got furthest: how many members fitted, and what stopped the next. */
  nearest: (Pick<FreeRoomDrafts, 'obstacles'> & { group: TaskGroup; fitted: number }) | undefined;
  readonly #state: PreemptionState;
  readonly #batches: readonly MemberBatch[];
  readonly #wanted: Wanted;

  constructor(state: PreemptionState, batches: readonly MemberBatch[], wanted: Wanted) {
    this.#state = state;
    this.#batches = batches;
    this.#wanted = wanted;
  }

  /**
   * Returns drafts for all members, in the order of the batches, or for none. An earlier batch may take
   * the only agents of a later one, so a batch that fails goes first in the next attempt.
   */
  draft(site: Site, preempts: boolean): Drafted {
    let order = this.#batches;
    const failures: Drafted[] = [];
    while (failures.length < Math.min(MAX_ORDERS, order.length)) {
      const { failed, ...drafted } = this.#draftInOrder(order, site, preempts);
      const haveAllRoom = failed === undefined;
      if (haveAllRoom && mayReclaimAsWhole(this.#state, drafted, this.#wanted)) {
        const byGroup = Map.groupBy(drafted.drafts, ({ placed }) => placed.group);
        const drafts = this.#batches.flatMap(({ group }) => byGroup.get(group) ?? []);
        return { ...drafted, drafts };
      }
      failures.push(this.#undo(drafted));
      // Another order helps only a batch that has lost its room to an earlier one.
      if (haveAllRoom || failed === order[0]) break;
      order = [failed, ...order.filter((batch) => batch !== failed)];
    }
    return joinDrafted(failures);
  }

  /**
   * Replaces drafts in free room by drafts that are closer together, if `domains` have such room now.
   * The first batch gets no agent that it likes less, for example by its node affinity.
   */
  moveCloser(drafted: Drafted, domains: readonly Domain[]): Drafted {
    const { forecast } = this.#state;
    const levels = levelsOf(this.#wanted.whole, domains);
    if (levels.length === 0) return drafted;
    undraft(this.#state, drafted.drafts);
    const { group, count } = this.#batches[0] as MemberBatch;
    // The first `count` drafts are those of the first batch. A greater preference value is worse.
    const leastLiked = drafted.drafts
      .slice(0, count)
      .map(({ placed }) => preferenceFor(forecast, group, placed.agent))
      .reduce((left, right) => (compareDamage(left, right) > 0 ? left : right));
    const liked = domains.map((agents) =>
      agents.filter(
        (agent) => compareDamage(preferenceFor(forecast, group, agent), leastLiked) <= 0,
      ),
    );
    for (const site of closestSites(forecast, this.#batches, { domains: liked, levels })) {
      const closer = this.draft(site, false);
      if (closer.drafts.length > 0 && closer.drafts.every((draft) => isFreeNow(forecast, draft)))
        return closer;
      this.#undo(closer);
    }
    // No closer site has room, so the members return to their former agents.
    for (const draft of drafted.drafts)
      draft.placed = forecast.place(draft.placed.group, draft.placed.agent);
    return drafted;
  }

  #undo(drafted: Drafted): Drafted {
    undraft(this.#state, drafted.drafts);
    return { ...drafted, drafts: [], rules: new Map() };
  }

  #draftInOrder(
    order: readonly MemberBatch[],
    site: Site,
    preempts: boolean,
  ): Drafted & { readonly failed?: MemberBatch } {
    const results: Drafted[] = [];
    const placed: Placed[] = [];
    for (const batch of order) {
      const domains = this.#domainsFor(batch, site, placed);
      const drafted = this.#draftBatch(batch, domains, { preempts, fittedBefore: placed.length });
      results.push(drafted);
      if (drafted.drafts.length === 0) return { ...joinDrafted(results), failed: batch };
      placed.push(...drafted.drafts.map((draft) => draft.placed));
    }
    return joinDrafted(results);
  }

  /** Returns the sets of agents to try for a batch. Later batches stay near the first, if they can. */
  #domainsFor(
    batch: MemberBatch,
    { agents, isNear }: Site,
    placed: readonly Placed[],
  ): readonly Domain[] {
    const [anchor] = agents;
    if (batch === this.#batches[0] || anchor === undefined) return [agents];
    const domains = domainsBeside(this.#state.forecast, batch.group, { anchor, placed });
    const near = isNear ? domains.map((all) => all.filter(isNear)) : [];
    const mustBeNear = near.some(({ length }) => length > 0) && !isAuxiliary(batch.group.gang);
    return (mustBeNear ? near : [...near, ...domains]).filter(({ length }) => length > 0);
  }

  /** Places the whole batch in the first domain that has free room, or else in the first with victims. */
  #draftBatch(
    { group, count }: MemberBatch,
    domains: readonly Domain[],
    { preempts, fittedBefore }: { readonly preempts: boolean; readonly fittedBefore: number },
  ): Drafted {
    const failures: Drafted[] = [];
    // Each attempt uses the free room first, so a single domain needs no attempt without victims.
    const triesFreeRoomFirst = preempts && domains.length > 1;
    for (const evicts of triesFreeRoomFirst ? [false, true] : [preempts])
      for (const agents of domains) {
        const { drafts, obstacles } = draftFreeRoom(this.#state.forecast, group, count, agents);
        const missing = count - drafts.length;
        if (missing === 0) return { ...NOTHING_DRAFTED, drafts };
        const fitted = fittedBefore + drafts.length;
        const isNearest = !preempts && fitted > (this.nearest?.fitted ?? 0);
        if (isNearest) this.nearest = { group, obstacles, fitted };
        const rest = evicts
          ? draftMembers(this.#state, group, { ...this.#wanted, tasks: missing }, agents)
          : NOTHING_DRAFTED;
        const drafted = { ...rest, drafts: [...drafts, ...rest.drafts] };
        if (rest.drafts.length === missing) return drafted;
        failures.push(this.#undo(drafted));
      }
    return joinDrafted(failures);
  }
}

/** True if a placed member needs none of the room of the tasks that are still ending on its agent. */
export function isFreeNow(forecast: Forecast, { placed: { agent, group } }: Draft): boolean {
  const leaving = resourcesOf(forecast.leavingFrom(agent.id));
  return fits(leaving, forecast.hostFor(agent, group).resources);
}

/**
 * Checks the victims that the batches have reclaimed separately. A gang is owed room only as a whole.
 * So each part, except an auxiliary one, must have the right to reclaim all these victims while the
 * other parts count in the role's share. The check leaves the forecast as it was.
 * Source: design/evictions.md.
 */
function mayReclaimAsWhole(
  state: PreemptionState,
  { drafts, rules }: Drafted,
  wanted: Wanted,
): boolean {
  const reclaimed = [...rules].flatMap(([task, rule]) => (isReclaim(rule) ? task : []));
  const lastOfPart = new Map(drafts.map((draft) => [draft.placed.group.gang?.part, draft]));
  if (reclaimed.length === 0 || lastOfPart.size < 2) return true;
  return [...lastOfPart.values()].every((draft) => {
    const { group, agent } = draft.placed;
    if (isAuxiliary(group.gang)) return true;
    // Take the member out and put the victims back, ask with the widest rights, and then redo both.
    state.forecast.unplace(draft.placed);
    for (const task of reclaimed) expectEnd(state, task, -1);
    const rights = new Rights(state, group, { ...wanted, agent, isLastResort: true });
    const isOwed = reclaimed.every((task) => rights.ruleFor(task) !== undefined);
    for (const task of reclaimed) expectEnd(state, task);
    draft.placed = state.forecast.place(group, agent);
    return isOwed;
  });
}
