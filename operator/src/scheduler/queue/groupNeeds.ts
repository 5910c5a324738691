import type { TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { avoiding } from '../../placement/podRules/podCounter.ts';

/** True if the anti-affinity of another Pod selects the group's labels. */
export const isAvoided = (group: TaskGroup, cluster: CachedCluster): boolean =>
  cluster.hasPodThatAvoids() && cluster.countPods(avoiding(groupPlacement(group))).size > 0;

/** The part of the shape that the group alone determines. */
export const needsOf = memoize(({ jobKey, jobUid: _uid, ...rest }: TaskGroup) => {
  const { spread = [], podAffinity = [], podAntiAffinity = [] } = rest.placement ?? {};
  return {
    // A report names only Pods of the workload's own namespace.
    needs: JSON.stringify([
      parseJobKey(jobKey).namespace,
      { ...rest, placement: rest.placement && { ...rest.placement, labels: undefined } },
    ]),
    // Every Job labels its Pods with its name, so labels count only where a rule reads them.
    labels: JSON.stringify(rest.placement?.labels),
    countsPods:
      spread.length + podAffinity.length + podAntiAffinity.length > 0 ||
      rest.constraints.some(({ operator }) => operator === 'MaxPerValue'),
  };
});
