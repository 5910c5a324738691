// Preemptions go down in rank, and end while demand is fixed.

import { mayDisplace } from '../../model/fit/reference.ts';
import { type LivePod, ownerOf } from '../../model/observed/cluster.ts';
import { isKeptFromTier, protectingCover } from '../../model/shares/standings.ts';
import type { Decision, SharingOracle } from '../../swarm/judges/oracle.ts';

/** A victim may start elsewhere and be preempted again, but not more often than this. */
const MAX_EVICTIONS_PER_INSTANCE = 3;

const victimsByRank = ({ records }: Decision): readonly LivePod[] =>
  records.flatMap(({ rule, tasks }) => (rule.startsWith('Reclaim') ? [] : tasks));

export function* judgeRanks(decision: Decision): Generator<string> {
  const { scene, job } = decision;
  const victims = victimsByRank(decision);
  if (victims.some((pod) => ownerOf(scene, pod) && !mayDisplace(scene, job, pod, victims)))
    yield 'a victim does not have a lower rank';
}

export const loops: SharingOracle = {
  *onDecision(decision) {
    yield* judgeRanks(decision);
    const { scene, job, entitled } = decision;
    const victims = victimsByRank(decision);
    if (isKeptFromTier({ scene, entitled }, job, victims, 'may'))
      yield 'a tier takes an essential guest within the fair share of another role';
    if (job.tier === 'production' || victims.length === 0) return;
    // A priority does not reach into a bound that would not cover the preemptor.
    const cover = protectingCover({ scene, entitled }, job, victims, 'may');
    if (cover) yield `a task within the ${cover} amount is preempted for one beyond it`;
  },

  *onState({ scene, past }) {
    const recent = past.evictions.filter(({ atMs }) => atMs > past.editedMs);
    for (const job of scene.jobs) {
      const evictions = recent.filter((eviction) => eviction.job === job.name);
      // The size of a guest's owner is read from its Pods, and the evicted ones may have no replacement yet.
      const pods = scene.pods.filter((pod) => ownerOf(scene, pod) === job).length;
      // Each task that finishes changes the demand, which may cost the job one more task.
      const finished = past.finishedMs.filter((atMs) => atMs > (evictions[0]?.atMs ?? Infinity));
      const size = Math.max(1, job.instances + job.finished, pods);
      if (evictions.length > MAX_EVICTIONS_PER_INSTANCE * size + finished.length)
        yield { kind: 'a job is preempted again and again', job, seconds: 0 };
    }
  },
};
