import type { TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import { holdsIn, quotaLedgerAt } from '../../placement/clusterFigures.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { avoiding } from '../../placement/podRules/podCounter.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { ClusterSources } from './simulate.ts';

/**
 * Returns the *shape* of a task: a key that is equal for tasks that all checks treat alike. Two
 * workloads share a shape unless a check reads their own Pods, labels, holds or promised quota.
 */
export function shapeOf(sources: ClusterSources, group: TaskGroup): string {
  const { world, coming, nowMs } = sources;
  const { jobKey, jobUid } = group;
  const { needs, countsPods } = needsOf(group);
  const gathered = sources.snapshot();
  const cluster = new CachedCluster(world, coming);
  const refusals = refusalsOf(world.pods.byIndex('jobUid', jobUid).map(taskViewOf), nowMs);
  const refusedBy = [...refusals].flatMap(([agent, { isFresh }]) => (isFresh ? agent : []));
  const isOwn =
    countsPods ||
    refusedBy.length > 0 ||
    holdersIn(gathered).has(jobKey) ||
    (cluster.hasPodThatAvoids() && cluster.countPods(avoiding(groupPlacement(group))).size > 0);
  return isOwn ? `${jobUid} ${refusedBy.join()} ${needs}` : needs;
}

/** The part of the shape that the group alone determines. */
export const needsOf = memoize(({ jobKey, jobUid: _uid, ...rest }: TaskGroup) => {
  const { spread = [], podAffinity = [], podAntiAffinity = [] } = rest.placement ?? {};
  return {
    // A report names only Pods of the workload's own namespace.
    needs: JSON.stringify([parseJobKey(jobKey).namespace, rest]),
    countsPods:
      spread.length + podAffinity.length + podAntiAffinity.length > 0 ||
      rest.constraints.some(({ operator }) => operator === 'MaxPerValue'),
  };
});

const holdersIn = memoize(
  (gathered: GatheredSnapshot) =>
    new Set([
      ...holdsIn(gathered.snapshot).map(({ heldFor }) => heldFor),
      ...quotaLedgerAt(gathered).map(({ jobKey }) => jobKey),
    ]),
);
