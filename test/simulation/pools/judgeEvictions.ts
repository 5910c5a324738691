import { guarantee, used } from '../sharing/entitlements.ts';
import { loops as loopsInCluster } from '../sharing/judgeLoops.ts';
import {
  ABOVE_ENTITLEMENT,
  judgePolicy,
  reclaim as reclaimInCluster,
} from '../sharing/judgeReclaim.ts';
import type { Decision, SharingOracle } from '../sharing/oracle.ts';
import {
  dropping,
  leafOf,
  lineage,
  ownerOf,
  type Scene,
  type SharedJob,
} from '../sharing/scene.ts';
import { roomFor, SHARED } from '../sharing/taskClasses.ts';
import { isWithin, type LivePod, onlyPool } from '../untidy/cluster.ts';
import { outranks } from '../untidy/reference.ts';
import { mayDetour, smallCluster } from './poolEntitlements.ts';
import { poolAt, sceneOf, usablePools } from './poolScene.ts';
import { contestIn, surplusOf } from './weightedShares.ts';

/** Yields the part of a decision in each pool for which the reference knows the entitlements. */
function* inSmallClusters(decision: Decision): Generator<Decision> {
  const byPool = Map.groupBy(decision.records, ({ agent }) => poolAt(decision.scene, agent).name);
  for (const [pool, records] of byPool) {
    const view = smallCluster(decision, pool);
    const job = view?.scene.jobs.find(({ name }) => name === decision.job.name);
    if (view && job) yield { ...decision, ...view, job, records };
  }
}

/** Whether the owner's role holds no more than its own guarantee, which the taker has no part in. */
function isGuaranteed(scene: Scene, owner: SharedJob, taker: SharedJob): boolean {
  const [bound, held] = [guarantee(scene, owner.role), used(scene, owner.role)];
  return (
    !isWithin(taker.role, owner.role) &&
    bound[owner.amounts.gpus ? 'gpus' : 'cpus'] !== undefined &&
    SHARED.every((name) => held[name] <= (bound[name] ?? Infinity))
  );
}

/** Judges a victim of reclaim by the rules that need no entitlements. */
function* judgeVictim(decision: Decision, rule: string, pod: LivePod): Generator<string> {
  const { scene, job } = decision;
  const owner = ownerOf(scene, pod);
  if (owner === undefined || outranks(job, owner)) return;
  const pool = poolAt(scene, pod.node).name;
  const canMove = usablePools(scene, owner).some((other) => other !== pool);
  if (owner.role === job.role) {
    if (!canMove || outranks(owner, job)) yield 'a task of the same role is reclaimed';
    return;
  }
  // The successor of an update does not wait.
  if (job.update === undefined) yield* judgePolicy(decision, rule, pod);
  if (isGuaranteed(onlyPool(scene, pool), owner, job))
    yield "a task within a pool's guarantee is reclaimed";
  const isLimited = scene.quotas.some(({ role }) => isWithin(owner.role, role));
  const contest = canMove || isLimited ? undefined : contestIn(scene, pool);
  if (contest !== undefined && surplusOf(contest, leafOf(owner.role)) <= 0)
    yield 'a task within its weighted share of a pool is reclaimed';
}

/** Whether the job fits a guarantee as it is written, for the cluster or for the pool of the node. */
function hasClaim({ scene, job, records }: Decision, node: string): boolean {
  const after = dropping(scene, (pod) => records.some(({ tasks }) => tasks.includes(pod)));
  const size = job.amounts.gpus ? { gpus: job.amounts.gpus } : job.amounts;
  return [after, onlyPool(after, poolAt(scene, node).name)].some((part) =>
    lineage(job.role).some((path) => roomFor(size, guarantee(part, path), used(part, path)) > 0),
  );
}

export const reclaim: SharingOracle = {
  *onDecision(decision) {
    for (const { rule, agent, tasks } of decision.records) {
      if (!rule.startsWith('Reclaim')) continue;
      for (const pod of tasks) yield* judgeVictim(decision, rule, pod);
      if (rule === 'ReclaimGuarantee' && !hasClaim(decision, agent))
        yield 'the taker has no guarantee for that pool';
    }
    for (const part of inSmallClusters(decision))
      for (const kind of reclaimInCluster.onDecision?.(part) ?? [])
        if (kind !== ABOVE_ENTITLEMENT || !mayDetour(decision)) yield kind;
  },

  *onLaunch(launch) {
    if (launch.job.update !== undefined) return;
    const scene = sceneOf(launch.scene, poolAt(launch.scene, launch.pod.node).name);
    yield* reclaimInCluster.onLaunch?.({ ...launch, scene }) ?? [];
  },
};

export const loops: SharingOracle = {
  ...loopsInCluster,

  *onDecision(decision) {
    const { scene, job, records } = decision;
    const victims = records.flatMap(({ rule, tasks }) => (rule.startsWith('Reclaim') ? [] : tasks));
    if (victims.flatMap((pod) => ownerOf(scene, pod) ?? []).some((owner) => !outranks(job, owner)))
      yield 'a victim does not have a lower rank';
    for (const part of inSmallClusters(decision)) yield* loopsInCluster.onDecision?.(part) ?? [];
  },
};
