import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { describeTrouble } from '../shared/describeTask.ts';
import { isPinned, isRollback } from './currentUpdate.ts';
import type { ServiceJobFacts } from './types.ts';

const NOT_PULLED: ReadonlySet<string> = new Set(['ErrImagePull', 'ImagePullBackOff']);

/**
 * Describes a task's problem and its remedy. During a rollback the task's image may differ from the
 * template's.
 */
export const troubleOf = (facts: ServiceJobFacts, task: TaskView): string =>
  lostImage(facts, [task]) ?? describeTrouble(task);

/**
 * Returns a message if a rollback cannot continue because the earlier image cannot be pulled.
 * Registries delete old images.
 */
export function lostImage(
  facts: ServiceJobFacts,
  tasks: readonly TaskView[] = facts.tasks,
): string | undefined {
  if (!isRollback(facts)) return undefined;
  const { templates, templateHash } = facts;
  for (const { pod, agent, instance, templateHash: hash } of tasks) {
    const found = hash === templateHash ? unpulled(pod) : undefined;
    if (found === undefined) continue;
    const revision = templates?.revisions?.find((entry) => entry.hash === templateHash)?.revision;
    const which = templates?.good?.hash === templateHash ? ', the last good one,' : '';
    const other = isPinned(facts)
      ? 'name another revision in spec.update.revision'
      : 'change the template';
    // The kubelet's message is long and comes last, since the end may be cut off.
    return (
      `instance ${instance} on ${agent}: the image of revision ${revision}${which} cannot be pulled any more; ` +
      `push ${found.image} to its registry again, or ${other} (${found.why})`
    );
  }
  return undefined;
}

/** The first image that the node of a Pod cannot pull. */
function unpulled({
  spec,
  status,
}: Pod): { readonly image: string; readonly why: string } | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  const waits = [...initContainerStatuses, ...containerStatuses].find(({ state }) =>
    NOT_PULLED.has(state?.waiting?.reason ?? ''),
  );
  const container = [...(spec.initContainers ?? []), ...spec.containers].find(
    ({ name }) => name === waits?.name,
  );
  if (waits === undefined || container === undefined) return undefined;
  const { reason, message } = waits.state?.waiting ?? {};
  const why = [reason, message].filter((part) => part !== undefined).join(': ');
  return { image: container.image, why };
}
