import type { TaskGroup } from '../../../../common/model/job.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Whether a running task belongs to the same work as a waiting group, which then gains nothing by
 * evicting it. The job's key is not enough: the Pods of one owner are in several PodSets if its
 * template or its priority has changed. `parent` is the Pod with which a waiting guest would end.
 */
export const isOwnWork = ({ key, jobKey, pod }: TaskView, group: TaskGroup): boolean =>
  jobKey === group.jobKey ||
  key === group.parent ||
  (group.service !== undefined && ownerKeyOfPod(pod) === group.service) ||
  (group.controller !== undefined && controllerOf(pod)?.uid === group.controller);
