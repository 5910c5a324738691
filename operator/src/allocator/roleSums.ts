import type { Resources } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';

type Sum = { [name: string]: number };

/** Sums amounts per role, including sub-roles, in the way that limits count them. */
export class RoleSums {
  readonly #own = new Map<string, Sum>();

  constructor(parts: Iterable<{ readonly role: string; readonly resources: Resources }> = []) {
    for (const { role, resources } of parts) this.add(role, resources);
  }

  add(role: string, amounts: Resources): void {
    addTo(this.#own, role, amounts);
  }

  /** Returns the sum for each added role and each of its ancestors, including sub-roles. */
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
