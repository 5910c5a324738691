import { dominantShare, formatShare } from '../../../../common/model/dominantShare.ts';
import { type Resources, resourcesOf, sumOf } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { TierTask } from '../../allocator/tierCheck.ts';

/**
 * Returns the dominant share that the tasks of a role and its sub-roles hold, such as `12.5%`.
 * Offers do not count, because offered resources are not in use.
 */
export function taskShareOf(
  role: string,
  tasks: readonly Pick<TierTask, 'role' | 'resources'>[],
  agents: readonly { readonly total: Resources }[],
): string {
  const held = resourcesOf(tasks.filter((task) => isWithin(task.role, role)));
  return formatShare(dominantShare(held, sumOf(agents.map((agent) => agent.total))).share);
}
