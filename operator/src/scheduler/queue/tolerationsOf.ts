import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { RoleToleration } from '../../allocator/types.ts';

/** Collects the tolerations of the task groups. The map has one entry per role and toleration. */
export function tolerationsOf(groups: Iterable<TaskGroup>): ReadonlyMap<string, RoleToleration> {
  const tolerations = new Map<string, RoleToleration>();
  for (const group of groups)
    for (const [key, toleration] of keyedIn(group)) tolerations.set(key, toleration);
  return tolerations;
}

const keyedIn = memoize(({ placement, role }: TaskGroup) =>
  (placement?.tolerations ?? [])
    .filter((toleration) => !isDefault(toleration))
    .map(
      (toleration) => [`${role} ${JSON.stringify(toleration)}`, { ...toleration, role }] as const,
    ),
);

/**
 * True for the two tolerations that Kubernetes adds to every Pod: `not-ready` and `unreachable`.
 * `tolerationsOf` ignores both, because a node in either state is unusable even for such a Pod.
 */
const isDefault = ({ key, effect }: RoleToleration): boolean =>
  effect === 'NoExecute' &&
  (key === 'node.kubernetes.io/not-ready' || key === 'node.kubernetes.io/unreachable');
