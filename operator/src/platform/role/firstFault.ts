import type { Resources } from '../../../../common/model/resources.ts';

/** Returns the fault of the first resource that has one, in the order of their names. */
export function firstFault(
  amounts: Resources,
  faultOf: (name: string, amount: number) => string | undefined,
): string | undefined {
  for (const name of Object.keys(amounts).toSorted()) {
    const fault = faultOf(name, amounts[name] ?? 0);
    if (fault !== undefined) return fault;
  }
  return undefined;
}
