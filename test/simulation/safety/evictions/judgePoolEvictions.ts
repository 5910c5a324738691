// A victim is above its guarantee and its share, and the taker ends no better off than the victim
// was. Evictions end while demand is fixed.

import type { Cases } from '../../model/cases.ts';
import { isWithin, RESOURCES, type Resource } from '../../model/facts/amounts.ts';
import { mayDisplace, without } from '../../model/fit/reference.ts';
import { placing } from '../../model/fit/room.ts';
import { type LivePod, onlyPool, ownerOf } from '../../model/observed/cluster.ts';
import { poolAt } from '../../model/observed/poolScene.ts';
import {
  branch,
  dropping,
  leafOf,
  lineage,
  type Scene,
  type SharedJob,
  weightOf,
} from '../../model/observed/scene.ts';
import { capacityOf, guarantee, used } from '../../model/shares/entitlements.ts';
import { roomFor } from '../../model/shares/taskClasses.ts';
import { doubtAbout, limitOf, shareOf } from '../../model/shares/weightedShares.ts';
import type { Decision, SharingOracle } from '../../swarm/judges/oracle.ts';
import { judgePolicy, reclaim as reclaimInCluster } from './judgeReclaim.ts';

/** Whether the owner's role holds no more than its own guarantee, which the taker has no part in. */
function isGuaranteed(scene: Scene, owner: SharedJob, taker: SharedJob): boolean {
  const [bound, held] = [guarantee(scene, owner.role), used(scene, owner.role)];
  return (
    !isWithin(taker.role, owner.role) &&
    bound[owner.amounts.gpus ? 'gpus' : 'cpus'] !== undefined &&
    RESOURCES.every((name) => held[name] <= (bound[name] ?? Infinity))
  );
}

/** Whether, by weight, the taker's branch ends with more of the pool than the giver's had. */
function overtakes({ scene, job, records }: Decision, giver: string, pool: string): boolean {
  const after = records
    .filter(
      ({ rule, tasks }) =>
        rule === 'ReclaimFairShare' && tasks.some(({ task }) => task?.role === giver),
    )
    .reduce(
      (state, { agent }) => placing(state, job, agent),
      dropping(scene, (pod) => records.some(({ tasks }) => tasks.includes(pod))),
    );
  const partOf = (state: Scene, [path = '']: readonly string[], name: Resource): number =>
    used(onlyPool(state, pool), path)[name] /
      (capacityOf(onlyPool(state, pool))[name] * weightOf(state, path)) || 0;
  const had = Math.max(...RESOURCES.map((name) => partOf(scene, branch(giver, job.role), name)));
  return partOf(after, branch(job.role, giver), job.amounts.gpus ? 'gpus' : 'cpus') > had;
}

/** A fair share is taken from a role above its own, and does not turn the inequality round. */
function* judgeFairness(decision: Decision, owner: SharedJob, victim: LivePod, cases: Cases) {
  const [{ scene }, { node }] = [decision, victim];
  const pool = poolAt(scene, node).name;
  const here = onlyPool(scene, pool);
  const [held, share] = [used(here, leafOf(owner.role)), shareOf(scene, pool, leafOf(owner.role))];
  const isAboveLimit = lineage(owner.role).some((path) =>
    RESOURCES.some((name) => used(here, path)[name] > limitOf(here, path, name)),
  );
  const faults = [];
  if (RESOURCES.every((name) => held[name] <= share[name]))
    faults.push('a task within its weighted share of a pool is reclaimed');
  if (!isAboveLimit && !hasRight(decision, node) && overtakes(decision, owner.role, pool))
    faults.push('the taker ends better off than the victim was');
  const excuse = faults.length > 0 ? doubtAbout(scene, pool, owner.role) : undefined;
  cases.note('victim for a share of a pool', excuse);
  if (excuse === undefined) yield* faults;
}

function* judgeVictim(
  decision: Decision,
  rule: string,
  pod: LivePod,
  cases: Cases,
): Generator<string> {
  const { scene, job } = decision;
  const owner = ownerOf(scene, pod);
  if (owner === undefined || mayDisplace(scene, job, pod)) return;
  const pool = poolAt(scene, pod.node).name;
  if (owner.role === job.role) {
    yield 'a task of the same role is reclaimed';
    return;
  }
  // The successor of an update does not wait.
  if (job.update === undefined) yield* judgePolicy(decision, rule, pod);
  if (isGuaranteed(onlyPool(scene, pool), owner, job))
    yield "a task within a pool's guarantee is reclaimed";
  if (rule === 'ReclaimFairShare') yield* judgeFairness(decision, owner, pod, cases);
}

/** Whether the job fits a guarantee as it is written, for the cluster or for the pool of the node. */
function hasRight({ scene, job, records }: Decision, node: string): boolean {
  const victims = records.flatMap(({ tasks }) => tasks);
  const after = without(scene, victims);
  const size = job.amounts.gpus ? { gpus: job.amounts.gpus } : job.amounts;
  const { name } = poolAt(scene, node);
  return [after, onlyPool(after, name)].some((part) =>
    lineage(job.role).some((path) => roomFor(size, guarantee(part, path), used(part, path)) > 0),
  );
}

export const reclaim = (cases: Cases): SharingOracle => ({
  *onDecision(decision) {
    for (const { rule, agent, tasks } of decision.records) {
      if (!rule.startsWith('Reclaim')) continue;
      for (const pod of tasks) yield* judgeVictim(decision, rule, pod, cases);
      if (rule === 'ReclaimGuarantee' && !hasRight(decision, agent))
        yield 'the taker has no guarantee for that pool';
    }
  },

  *onLaunch(launch) {
    if (launch.job.update !== undefined) return;
    const scene = onlyPool(launch.scene, poolAt(launch.scene, launch.pod.node).name);
    yield* reclaimInCluster.onLaunch?.({ ...launch, scene }) ?? [];
  },
});
