import type { AgentId, OfferId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import { TIER_RANK } from '../../../common/model/job.ts';
import { groupPlacement } from './groupPlacement.ts';
import { JobPlaces, JobSpread } from './jobPlaces.ts';
import type { MatchInput } from './matchInput.ts';
import { PlacementPass } from './podRules/placementPass.ts';

export interface Placement {
  readonly offer: OfferId;
  readonly agent: AgentId;
  readonly task: PendingTask;
}

/**
 * Places pending tasks on offers, ordered by priority and then by waiting time. Each task goes
 * where its job has the fewest instances (`TaskGroup.spread`), then to the offer that it fills
 * best.
 * Guarantees: capacity held for one instance is given to that instance only; no tier exceeds its
 * limit; no task takes capacity that another job's update has set aside for a rollback.
 * Does not: consider agents without an offer; tasks that do not fit wait for further offers.
 */
export function decideMatch(given: MatchInput): readonly Placement[] {
  const input = { ...given, attributesOf: readOnce(given.attributesOf) };
  const remainders = input.offers.map((offer) => ({
    offer,
    resources: offer.resources,
    revocable: offer.revocable,
  }));
  const spreads = new Map<string, JobSpread>();
  const placements: Placement[] = [];
  const pass = input.cluster && new PlacementPass(input.cluster);
  let places: JobPlaces | undefined;
  for (const task of input.pending.toSorted(byUrgency)) {
    if (placements.length === input.most) break;
    const { group } = task;
    if (input.tiers !== undefined && input.tiers.excess(group) !== null) continue;
    if (input.kept?.isKept(group) === true) continue;
    // Tasks of one group are adjacent and share the evaluation of the offers.
    if (places?.group !== group) {
      const spread =
        spreads.get(group.jobUid) ??
        new JobSpread(input.agentsOfJob(group.jobUid), input.attributesOf);
      spreads.set(group.jobUid, spread);
      const rules = pass?.rulesFor(groupPlacement(group));
      places = new JobPlaces({ group, remainders, spread, input, rules });
    }
    const best = places.take(task);
    if (best === undefined) continue;
    input.tiers?.take(group);
    input.kept?.take(group);
    input.places?.take(best.agent);
    pass?.place(groupPlacement(group), best.agent);
    placements.push({ offer: best.id, agent: best.agent, task });
  }
  return placements;
}

/** Caches agent attributes, because every pending job reads the attributes of all agents. */
function readOnce(read: MatchInput['attributesOf']): MatchInput['attributesOf'] {
  const known = new Map<AgentId, ReturnType<typeof read>>();
  return (agent) => {
    const attributes = known.get(agent) ?? read(agent);
    known.set(agent, attributes);
    return attributes;
  };
}

/** Production first, then priority, then waiting time. The name comes last, so that the order is total. */
export function byUrgency(left: PendingTask, right: PendingTask): number {
  return (
    TIER_RANK[right.group.tier] - TIER_RANK[left.group.tier] ||
    right.group.priority - left.group.priority ||
    left.sinceMs - right.sinceMs ||
    (left.podName < right.podName ? -1 : 1)
  );
}
