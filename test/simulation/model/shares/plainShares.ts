import { equalJson } from '../../../../common/model/hash.ts';
import type { Job } from '../observed/cluster.ts';
import type { Rest } from '../observed/restScene.ts';
import { hasUnknownDemand } from '../observed/scene.ts';

export const hasRules = ({ ports, antiAffinity, affinity }: Job): boolean =>
  ports.length + antiAffinity.length + affinity.length > 0;

/** Whether the reference of `sharing` can compute the entitlements of this state, whatever has led to it. */
export const hasPlainShares = ({ run, facts, scene }: Rest): boolean =>
  run.gangs.size +
    run.tenants.size +
    scene.reservations.length +
    (facts.pools.latest?.length ?? 0) ===
    0 &&
  scene.agents.every(({ isCordoned, taints }) => !isCordoned && taints.length === 0) &&
  scene.pods.every(({ task, state }) => task && ['starting', 'running'].includes(state)) &&
  scene.quotas.every(({ tierLimits }) => Object.keys(tierLimits).length === 0) &&
  scene.jobs.every(
    (job) =>
      !hasRules(job) &&
      !job.update &&
      job.maxPerValue.length === 0 &&
      job.tier !== 'revocable' &&
      !hasUnknownDemand(scene, job) &&
      (job.sizes ?? []).every((size) => equalJson(size, job.sizes?.[0])),
  );
