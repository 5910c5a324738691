/**
 * The cost of a preemption, as a list of criteria that `VictimOrder.damageOf` describes. Two lists
 * are compared at the first number that differs, and less is better.
 */
export type Damage = readonly number[];

export function compareDamage(left: Damage, right: Damage): number {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
