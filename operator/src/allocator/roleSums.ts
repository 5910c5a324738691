import type { Resources } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';

type Sum = { [name: string]: number };

/** Sums amounts by role, with those of its sub-roles, as limits count them. */
export class RoleSums {
  readonly #own = new Map<string, Sum>();

  add(role: string, amounts: Resources): void {
    addTo(this.#own, role, amounts);
  }

  /** The sums of all named roles and of those above them, sub-roles included. */
  withSubRoles(): ReadonlyMap<string, Resources> {
    const all = new Map<string, Sum>();
    for (const [role, amounts] of this.#own)
      for (const path of pathAndAncestors(role)) addTo(all, path, amounts);
    return all;
  }
}

function addTo(sums: Map<string, Sum>, role: string, amounts: Resources): void {
  let sum = sums.get(role);
  if (sum === undefined) {
    sum = {};
    sums.set(role, sum);
  }
  for (const name in amounts) sum[name] = (sum[name] ?? 0) + (amounts[name] ?? 0);
}
