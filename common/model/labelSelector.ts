import { ownValue } from './ownKeys.ts';
import type { LabelRequirement, LabelSelector } from './podPlacement.ts';

type Labels = Readonly<Record<string, string>>;

/**
 * True if the labels meet all conditions of the selector. An absent selector selects nothing.
 * Source: Kubernetes `LabelSelectorAsSelector`.
 */
export function selects(selector: LabelSelector | undefined, labels: Labels): boolean {
  if (selector === undefined) return false;
  const { matchLabels = {}, matchExpressions = [] } = selector;
  for (const key in matchLabels) if (labels[key] !== matchLabels[key]) return false;
  return matchExpressions.every(({ key, operator, values }) =>
    meets(ownValue(labels, key), operator, values),
  );
}

/** True for a selector without conditions. */
export const selectsAll = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector): boolean =>
  Object.keys(matchLabels).length + matchExpressions.length === 0;

/** True if the value of a label or attribute meets a requirement. A missing one is undefined. */
export function meets(
  value: string | undefined,
  operator: LabelRequirement['operator'],
  values: readonly string[] = [],
): boolean {
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
  }
}
