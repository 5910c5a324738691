import { sum } from '../untidy/cluster.ts';
import { outranks } from '../untidy/reference.ts';
import { hasUnknownCover, protectedAmong, ROUNDING } from './entitlements.ts';
import type { SharingOracle } from './oracle.ts';
import { cpus, leafOf, ownerOf, policyBetween } from './scene.ts';

/** A victim may start elsewhere and be preempted again, but not more often than this. */
const MAX_EVICTIONS_PER_INSTANCE = 3;

export const loops: SharingOracle = {
  *onDecision({ scene, job, records, entitled }) {
    const victims = records.flatMap(({ rule, tasks }) => (rule.startsWith('Reclaim') ? [] : tasks));
    if (victims.flatMap((pod) => ownerOf(scene, pod) ?? []).some((owner) => !outranks(job, owner)))
      yield 'a victim does not have a lower rank';
    const rival = scene.jobs.find(
      ({ role }) => policyBetween(scene, job.role, role).reclaim === 'FairShare',
    );
    if (!entitled || !rival || job.tier === 'production' || hasUnknownCover(scene, job.role))
      return;
    const amount = entitled(leafOf(job.role));
    const ahead = sum(scene.pods, (pod) => {
      const owner = ownerOf(scene, pod);
      return owner?.role === job.role && owner.tier === 'production' ? cpus(pod) : 0;
    });
    if (
      ahead + cpus(job) > amount + ROUNDING &&
      protectedAmong(scene, victims, job.role, amount).length > 0
    )
      yield 'a borrowed instance preempts an entitled task';
  },

  *onState({ scene, past }) {
    const recent = past.evictions.filter(({ atMs }) => atMs > past.demandChangedMs);
    for (const job of scene.jobs) {
      const count = recent.filter((eviction) => eviction.job === job.name).length;
      // The size of a guest's owner is read from its Pods, and the evicted ones may have no replacement yet.
      const pods = scene.pods.filter((pod) => ownerOf(scene, pod) === job).length;
      if (count > MAX_EVICTIONS_PER_INSTANCE * Math.max(1, job.instances, pods))
        yield { kind: 'a job is preempted again and again', job, seconds: 0 };
    }
  },
};
