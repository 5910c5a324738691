/**
 * The value that a constraint checks: either the agent's first attribute with the given name, or
 * the agent's location.
 */
export type ConstraintSelector =
  | { readonly attribute: string }
  | { readonly pseudo: 'HOSTNAME' | 'REGION' | 'ZONE' };

/** `textMatches` and `textNotMatches` match the pattern against the whole value. */
export type ConstraintPredicate =
  | { readonly kind: 'exists' }
  | { readonly kind: 'notExists' }
  | { readonly kind: 'textEquals'; readonly value: string }
  | { readonly kind: 'textNotEquals'; readonly value: string }
  | { readonly kind: 'textMatches'; readonly pattern: string }
  | { readonly kind: 'textNotMatches'; readonly pattern: string };

export interface AttributeConstraint {
  readonly selector: ConstraintSelector;
  readonly predicate: ConstraintPredicate;
}

/**
 * An agent must meet all constraints of at least one group. Neither the list nor any group may be
 * empty.
 */
export interface RoleConstraints {
  readonly groups: readonly (readonly AttributeConstraint[])[];
}
