import type { PlacementConstraint } from '../../../common/model/job.ts';

type Attributes = Readonly<Record<string, string>>;

/**
 * Returns the first of `constraints` that an agent with these `attributes` violates; undefined if
 * the agent is allowed.
 * `sameJobPerValue` counts the job's live instances for one value of an attribute (for
 * `MaxPerValue`).
 */
export function brokenConstraint(
  constraints: readonly PlacementConstraint[],
  attributes: Attributes,
  sameJobPerValue: (attribute: string, value: string) => number,
): PlacementConstraint | undefined {
  for (const rule of constraints) if (!holds(rule, attributes, sameJobPerValue)) return rule;
  return undefined;
}

function holds(
  rule: PlacementConstraint,
  attributes: Attributes,
  sameJobPerValue: (attribute: string, value: string) => number,
): boolean {
  const value = attributes[rule.attribute];
  switch (rule.operator) {
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'In':
      return value !== undefined && (rule.values ?? []).includes(value);
    case 'NotIn':
      return value === undefined || !(rule.values ?? []).includes(value);
    case 'MaxPerValue':
      return value !== undefined && sameJobPerValue(rule.attribute, value) < (rule.limit ?? 1);
  }
}
