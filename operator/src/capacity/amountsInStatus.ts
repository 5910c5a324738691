import type { Resources } from '../../../common/model/resources.ts';
import { formatQuantity, formatResources } from '../../../common/schema/quantity.ts';
import type { ConditionValue } from '../runtime/rules/conditions.ts';

/** Formats `amounts`, and adds a zero for each other resource in `names`. */
export function formatWithZeros(names: Resources, amounts: Resources): { [name: string]: string } {
  const zeros = Object.keys(names).map((name) => [name, formatQuantity(name, 0)]);
  return { ...Object.fromEntries(zeros), ...formatResources(amounts) };
}

/** The condition of an object that has no effect, because an older object has the same path. */
export function shadowedBy(
  kind: string,
  field: string,
  path: string,
  winner: string,
): ConditionValue {
  const message = `${field} \`${path}\` is already taken by the older ${kind} ${winner}; delete one of the two`;
  return { type: 'Ready', status: 'False', reason: 'DuplicatePath', message };
}
