import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { memoize } from '../../../common/model/memo.ts';
import type { PodPlacement } from '../../../common/model/podPlacement.ts';
import { groupLabels } from '../tasks/buildTaskPod.ts';
import { readPlacement } from './podRules/placementOf.ts';

/** Returns the placement requirements of a group's Pods, including the labels that Mezzo adds. */
export const groupPlacement = memoize((group: TaskGroup): PodPlacement => {
  const { namespace } = parseJobKey(group.jobKey);
  const placement = group.placement ?? readPlacement({ spec: {} }, namespace);
  const system = group.needsLinux === true ? ({ os: 'linux' } as const) : {};
  // `offer` marks the tasks of a framework.
  const labels = group.offer ? placement.labels : { ...placement.labels, ...groupLabels(group) };
  return { ...placement, ...system, labels };
});
