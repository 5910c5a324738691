import type {
  AttributeConstraint,
  RoleConstraints,
} from '../../../common/model/offerConstraints.ts';

// In Mesos, a scalar, range or set attribute satisfies every equality and pattern constraint,
// negated or not. Node attributes are always text. To imitate Mesos, each such attribute gets an
// extra marker attribute, and text constraints also accept the marker.
// Source: Mesos 1.11, `offer_constraints_filter.cpp`.

const markOf = (name: string): string => `${name} is no text`;

export const marks = (notText: readonly string[] = []): Readonly<Record<string, string>> =>
  Object.fromEntries(notText.map((name) => [markOf(name), 'true']));

/**
 * Rewrites text constraints so that a marker attribute satisfies them too. Each rewritten
 * constraint splits its group into two alternatives.
 */
export function orMarked({ groups }: RoleConstraints): RoleConstraints {
  return {
    groups: groups.flatMap((group) =>
      group.reduce<readonly (readonly AttributeConstraint[])[]>(
        (alternatives, constraint) =>
          alternatives.flatMap((before) => waysToMeet(constraint).map((way) => [...before, way])),
        [[]],
      ),
    ),
  };
}

function waysToMeet(constraint: AttributeConstraint): readonly AttributeConstraint[] {
  const { selector, predicate } = constraint;
  if (!('attribute' in selector) || !predicate.kind.startsWith('text')) return [constraint];
  const marked = { attribute: markOf(selector.attribute) };
  return [constraint, { selector: marked, predicate: { kind: 'exists' } }];
}
