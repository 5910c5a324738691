import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { FitContext } from '../fitChecks.ts';
import { groupPlacement } from '../groupPlacement.ts';
import { fitsWhenEmpty } from '../roomWhenEmpty.ts';

/** Maximum number of cache entries (see `fitKeyOf`). An entry takes up to 9 bytes per agent. */
const MAX_ENTRIES = 256;

interface Entry {
  readonly all: readonly AllocatorAgent[];
  /** Has one entry for each agent of `all`: 1 if the agent is in `possible`, and 0 otherwise. */
  readonly fits: Uint8Array;
  readonly possible: readonly AllocatorAgent[];
}

/** Returns the agents with idle room in a suspended reservation. What fits there depends on the role. */
const withholding = memoize((agents: readonly AllocatorAgent[]) =>
  agents.filter(({ withheld }) => withheld),
);

/** Returns a key of the fields that `fitsWhenEmpty` reads. For `withheld` room it also reads the role. */
export const fitKeyOf = (group: TaskGroup): string =>
  JSON.stringify(group.resources) + nodeRulesKey(group);

/** Returns a key made of every field that `isAllowedWhenEmpty` reads. */
export function nodeRulesKey(group: TaskGroup): string {
  const { tolerations, nodeSelector, nodeAffinity, os, labels } = groupPlacement(group);
  const rules = [tolerations, nodeSelector, nodeAffinity, os, labels['kubernetes.io/os']];
  return JSON.stringify([
    group.constraints,
    rules,
    group.offer?.constraints,
    group.offer?.seesGpus,
  ]);
}

/**
 * Caches the *possible agents* of a task: the agents that could run the task if they were empty.
 * Groups with the same resources and node rules share an entry. The cache is kept between passes,
 * and checks an agent again only after the agent has changed.
 */
export class PossibleAgents {
  readonly #entries = new BoundedMap<string, Entry>(MAX_ENTRIES);

  /** Call it when a node's labels or taints change, because its agent object may stay the same. */
  clear(): void {
    this.#entries.clear();
  }

  /** Returns the possible agents among `all`. The field `visits` is the number of cache misses. */
  of(all: readonly AllocatorAgent[], context: FitContext) {
    const dependsOnRole = withholding(all).length > 0;
    const key = fitKeyOf(context.group) + (dependsOnRole ? context.group.role : '');
    let entry = this.#entries.get(key);
    let visits = 0;
    if (entry?.all !== all) {
      const fits = new Uint8Array(all.length);
      const shared = { ...context, refusals: undefined };
      for (let at = 0; at < all.length; at += 1) {
        const agent = all[at] as AllocatorAgent;
        const known = entry?.all[at] === agent ? entry.fits[at] : undefined;
        if (known === undefined) visits += 1;
        fits[at] = known ?? Number(fitsWhenEmpty(agent, shared));
      }
      entry = { all, fits, possible: all.filter((_agent, at) => fits[at] === 1) };
    }
    this.#entries.set(key, entry);
    // The agents that have refused a Pod differ by job, so the cache leaves them out of account.
    const { refusals } = context;
    const agents = refusals?.size
      ? entry.possible.filter((agent) => !refusals.has(agent.id) || fitsWhenEmpty(agent, context))
      : entry.possible;
    return { agents, visits };
  }
}
