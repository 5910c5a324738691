import type { TaskGroup } from '../../../common/model/job.ts';
import { isEmpty } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { hasQuota } from '../../../operator/src/allocator/quotaCheck.ts';
import type { ControllerSet } from '../../../operator/src/manager/controllerSet.ts';
import { groupPlacement } from '../../../operator/src/placement/groupPlacement.ts';
import { selects } from '../../../operator/src/placement/podRules/labelSelector.ts';
import { taskViewOf } from '../../../operator/src/tasks/taskView.ts';

/** With more launches in flight, the scheduler may pass its turns. */
const MAX_LAUNCHES = 250;

/**
 * Returns one ready task of each group that must start if it fits on an agent that is not `busy`.
 * Offers, launches and holds take room and quota that the checks count as free.
 */
export function unhindered({ scheduler, allocation, launcher, holds }: ControllerSet) {
  const [launches, requests] = [launcher.assumed().map(taskViewOf), holds.requests()];
  const claims = [...allocation.offers(), ...launches, ...requests];
  const byGroup = new Map(scheduler.waiting().map((task) => [task.group, task]));
  const holding = new Set(requests.map(({ jobKey }) => jobKey));
  const holders = [...byGroup.keys()].filter(({ jobKey }) => holding.has(jobKey));
  const quotas = allocation.roles().filter(hasQuota);
  const charged = quotas.filter(({ path }) => claims.some(({ role }) => isWithin(role, path)));
  // Any claim may take the last room that the guarantees leave to others.
  const takesHeadroom = claims.length > 0 && quotas.some(({ guarantees }) => !isEmpty(guarantees));
  const isHindered = (group: TaskGroup): boolean =>
    takesHeadroom ||
    launches.length > MAX_LAUNCHES ||
    // A gang needs more than one place.
    group.gang !== undefined ||
    charged.some(({ path }) => isWithin(group.role, path)) ||
    launches.some(({ jobUid }) => jobUid === group.jobUid) ||
    // A waiting task counts as a Pod on the agent of its hold.
    holders.some(
      (holder) => holder.jobUid === group.jobUid || counts(holder, group) || counts(group, holder),
    );
  return {
    tasks: [...byGroup.values()].filter(({ group }) => !isHindered(group)),
    busy: new Set(claims.map(({ agent }) => agent)),
  };
}

function counts(group: TaskGroup, other: TaskGroup): boolean {
  const { podAffinity, podAntiAffinity, spread } = groupPlacement(group);
  const { labels } = groupPlacement(other);
  return [...podAffinity, ...podAntiAffinity, ...spread].some(({ selector }) =>
    selects(selector, labels),
  );
}
