/**
 * Builds keys that are equal for interchangeable waiting tasks, so that one search can answer for
 * them all. Example: 5,000 jobs from one template differ only in name and age. They get one key,
 * and form one backlog.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { isEmpty } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { avoiding } from '../../placement/podRules/podCounter.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import { serviceOf } from '../../tasks/essential.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { goneByMs } from '../goneByMs.ts';
import type { Demand } from '../workload.ts';
import type { JobShareSources } from './gatherJobShares.ts';
import type { UserUse } from './userUse.ts';

/** True if the anti-affinity of another Pod selects the group's labels. */
export const isAvoided = (group: TaskGroup, cluster: CachedCluster): boolean =>
  cluster.hasPodThatAvoids() && cluster.countPods(avoiding(groupPlacement(group))).size > 0;

/**
 * Describes a group without the identity of its job. `needs` has all but the labels. `countsPods` is
 * true if a placement rule of the group counts other Pods.
 */
export const needsOf = memoize(
  ({ jobKey, jobUid: _uid, controller: _controller, ...rest }: TaskGroup) => {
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
  },
);

type Sources = JobShareSources & { readonly clock: Clock };

/**
 * Returns a key that is equal for workloads that every decision treats alike. Returns undefined if
 * a decision may read something that only this workload has.
 */
export function gatherBacklogKey(
  sources: Sources,
  demands: readonly Demand[],
  users: Pick<UserUse, 'accountsOf'>,
): string | undefined {
  const { task, traits } = demands[0] as Demand;
  const { group } = task;
  if (group.gang || serviceOf(group) !== undefined || hasHistory(sources, group)) return undefined;
  const { needs, countsPods } = needsOf(group);
  if (countsPods || demands.some((other) => other.task.group !== group)) return undefined;
  if (isAvoided(group, new CachedCluster(sources.world, () => []))) return undefined;
  const nowMs = sources.clock.nowMs();
  const [, user] = users.accountsOf(group) ?? [];
  // The run time decides whether a task may use room that is being accumulated for a large task.
  const maxRunMs = goneByMs(sources.workloads.get(group.jobKey), nowMs) - nowMs;
  return `${maxRunMs} ${user} ${traits} ${needs}`;
}

/** True if tasks, records or usage history affect the workload's turn or its agents. */
function hasHistory({ world, workloads, jobUse, clock }: Sources, group: TaskGroup): boolean {
  const { jobKey, jobUid, role } = group;
  if (!isEmpty(jobUse.held(jobUid))) return true;
  const { preemptions = [], preempted = [], gathering } = workloads.get(jobKey)?.records ?? {};
  if (gathering || preemptions.length + preempted.length > 0) return true;
  const isFair = gatherRoles(world).get(role)?.spec.jobOrder === 'fair';
  if (isFair && !isEmpty(jobUse.average(jobUid))) return true;
  const tasks = world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
  return tasks.some(({ terminal }) => !terminal) || refusalsOf(tasks, clock.nowMs()).size > 0;
}
