import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import { holdsIn, quotaLedgerAt } from '../../placement/clusterFigures.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { isAvoided, needsOf } from '../queue/groupNeeds.ts';
import type { ClusterSources } from './simulate.ts';

/**
 * Returns the *shape* of a task: a key that is equal for tasks that all checks treat alike. Two
 * workloads share a shape unless a check reads their own Pods, labels, holds or promised quota.
 */
export function shapeOf(sources: ClusterSources, group: TaskGroup): string {
  const { world, coming, nowMs } = sources;
  const { jobKey, jobUid } = group;
  const { needs, labels, countsPods } = needsOf(group);
  const gathered = sources.snapshot();
  const cluster = new CachedCluster(world, coming);
  const refusals = refusalsOf(world.pods.byIndex('jobUid', jobUid).map(taskViewOf), nowMs);
  const refusedBy = [...refusals].flatMap(([agent, { isFresh }]) => (isFresh ? agent : []));
  const isOwn =
    countsPods ||
    refusedBy.length > 0 ||
    holdersIn(gathered).has(jobKey) ||
    isAvoided(group, cluster);
  return isOwn ? `${jobUid} ${refusedBy.join()} ${labels} ${needs}` : needs;
}

const holdersIn = memoize(
  (gathered: GatheredSnapshot) =>
    new Set([
      ...holdsIn(gathered.snapshot).map(({ heldFor }) => heldFor),
      ...quotaLedgerAt(gathered).map(({ jobKey }) => jobKey),
    ]),
);
