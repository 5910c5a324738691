import { amountOf, type Resources, resourcesOf } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { TierTask } from '../../allocator/tierCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';

interface GuaranteeFacts {
  readonly roles: readonly RoleSpec[];
  /** The role of the preempting workload. */
  readonly preemptor: string;
  /** Returns what a role consumes. Called only if the role has both a guarantee and victims. */
  readonly consumedBy: (role: string) => Resources;
}

/**
 * Returns the victims to evict first. The other victims are evicted only after these have ended. A
 * victim goes first if the preemption takes its role below a guarantee. The guarantees of the
 * preemptor's role and of that role's ancestors are ignored.
 *
 * The order matters because the allocator keeps room for a guarantee only while the guarantee is
 * unmet. If the other victims ended first, the guarantee would still be met. Their replacements
 * could then take the room that the guarantee will soon need.
 */
export function decideFirstVictims<V extends Pick<TierTask, 'role' | 'resources'>>(
  victims: readonly V[],
  { roles, preemptor, consumedBy }: GuaranteeFacts,
): ReadonlySet<V> {
  return new Set(
    roles.flatMap(({ path, guarantees }) => {
      const names = isWithin(preemptor, path) ? [] : Object.keys(guarantees);
      const within = names.length === 0 ? [] : victims.filter(({ role }) => isWithin(role, path));
      const lost = resourcesOf(within);
      const fallsShort = (name: string): boolean =>
        amountOf(lost, name) > 0 &&
        amountOf(consumedBy(path), name) - amountOf(lost, name) < amountOf(guarantees, name);
      return names.some(fallsShort) ? within : [];
    }),
  );
}
