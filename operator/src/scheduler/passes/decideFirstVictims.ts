import { amountOf, type Resources, sumOf } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { RoleSpec } from '../../allocator/types.ts';

interface Victim {
  readonly role: string;
  readonly resources: Resources;
}

interface GuaranteeFacts {
  readonly roles: readonly RoleSpec[];
  /** The role of the preempting workload. */
  readonly preemptor: string;
  /** Called only for a role that has both a guarantee and victims. */
  readonly consumedBy: (role: string) => Resources;
}

/**
 * Returns the victims whose end takes another role below its guarantee. They must end before the
 * others are evicted. Room is kept for a guarantee only while it is unmet, so the replacements of
 * other victims could take that room first.
 */
export function decideFirstVictims<V extends Victim>(
  victims: readonly V[],
  { roles, preemptor, consumedBy }: GuaranteeFacts,
): ReadonlySet<V> {
  return new Set(
    roles.flatMap(({ path, guarantees }) => {
      const names = isWithin(preemptor, path) ? [] : Object.keys(guarantees);
      const within = names.length === 0 ? [] : victims.filter(({ role }) => isWithin(role, path));
      const lost = sumOf(within.map(({ resources }) => resources));
      const fallsShort = (name: string): boolean =>
        amountOf(lost, name) > 0 &&
        amountOf(consumedBy(path), name) - amountOf(lost, name) < amountOf(guarantees, name);
      return names.some(fallsShort) ? within : [];
    }),
  );
}
