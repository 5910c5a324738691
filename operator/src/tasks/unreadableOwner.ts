import { parseJobKey } from '../../../common/model/keys.ts';
import type { FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import type { World } from '../runtime/world.ts';
import type { TaskView } from './taskView.ts';

/** True if this version cannot read the task's job or Framework, so that nothing would replace it. */
export function hasUnreadableOwner(world: World, { jobKey, framework }: TaskView): boolean {
  if (jobKey === undefined)
    return world.frameworks.unreadable().some(({ raw }) => {
      const { spec, status } = raw as Partial<FrameworkObject>;
      return (status?.id ?? spec?.frameworkId) === framework;
    });
  const { kind, namespace, name } = parseJobKey(jobKey);
  const jobs = kind === 'ServiceJob' ? world.serviceJobs : world.adhocJobs;
  return jobs.isUnreadable({ namespace, name });
}
