import { outranks } from '../untidy/reference.ts';
import type { SharingOracle } from './oracle.ts';
import { placing } from './room.ts';
import { dropping, ownerOf, policyBetween } from './scene.ts';
import { exceeds } from './standings.ts';

/** A victim may start elsewhere and be preempted again, but not more often than this. */
const MAX_EVICTIONS_PER_INSTANCE = 3;

export const loops: SharingOracle = {
  *onDecision({ scene, job, records, entitled }) {
    const victims = records.flatMap(({ rule, tasks }) => (rule.startsWith('Reclaim') ? [] : tasks));
    if (victims.flatMap((pod) => ownerOf(scene, pod) ?? []).some((owner) => !outranks(job, owner)))
      yield 'a victim does not have a lower rank';
    const hasRival = scene.jobs.some(
      ({ role }) => policyBetween(scene, job.role, role).reclaim === 'FairShare',
    );
    if (!hasRival || job.tier === 'production' || victims.length === 0) return;
    const placed = placing(scene, job, records[0]?.agent ?? '');
    if (!exceeds({ scene: placed, entitled }, job, 'entitled', 'must')) return;
    for (const [at, pod] of victims.entries()) {
      const rest = dropping(scene, (other) => victims.slice(0, at).includes(other));
      if (!exceeds({ scene: rest, entitled }, ownerOf(scene, pod) ?? job, 'entitled', 'may'))
        yield 'a borrowed instance preempts an entitled task';
    }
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
