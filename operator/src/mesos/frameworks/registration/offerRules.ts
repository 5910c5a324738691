import { expandedLength } from '../../../../../common/model/linearPattern.ts';
import type {
  AttributeConstraint,
  ConstraintPredicate,
  ConstraintSelector,
  RoleConstraints,
} from '../../../../../common/model/offerConstraints.ts';
import { type Resources, resources } from '../../../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import { type FrameworkInfo, printable } from '../../../../../common/schema/mesos/framework.ts';
import type {
  OfferConstraints,
  WireAttributeConstraint,
} from '../../../../../common/schema/mesos/offerConstraints.ts';
import { amountFromScalar } from '../../../../../common/schema/mesos/resource.ts';
import { mesosNameOf } from '../../../../../common/schema/quantity.ts';
import { constraintsFault } from '../../../allocator/offerConstraints.ts';

/** Offer constraints and filters of a framework, per role. */
export interface OfferRules {
  readonly constraints: Readonly<Record<string, RoleConstraints>>;
  readonly minAllocatableByRole: Readonly<Record<string, readonly Resources[]>>;
}

export const NO_OFFER_RULES: OfferRules = { constraints: {}, minAllocatableByRole: {} };

/**
 * Bounds the time to compile all patterns of a call, which has room for tens of thousands. Even the
 * shortest pattern takes time, so each counts as at least `MIN_PATTERN_LENGTH`.
 */
const MAX_TOTAL_PATTERN_LENGTH = 100_000;
const MIN_PATTERN_LENGTH = 100;

/**
 * Parses the offer constraints and offer filters of a framework.
 * Errors: a message with the role and the field.
 * Source: Mesos `src/master/allocator/mesos/offer_constraints_filter.cpp`,
 * `src/common/validation.cpp`.
 */
export function offerRulesOf(
  info: FrameworkInfo,
  wire: OfferConstraints | undefined,
  roles: readonly string[],
): Result<OfferRules, string> {
  const minAllocatableByRole: { [role: string]: readonly Resources[] } = {};
  for (const [role, filter] of Object.entries(info.offer_filters ?? {})) {
    if (filter.min_allocatable_resources === undefined) continue;
    const sets = quantitiesOf(role, filter.min_allocatable_resources.quantities);
    if (!sets.ok) return sets;
    minAllocatableByRole[role] = sets.value;
  }
  const constraints: { [role: string]: RoleConstraints } = {};
  let patternLength = 0;
  for (const [role, { groups }] of Object.entries(wire?.role_constraints ?? {})) {
    const where = `Offer constraints of role '${printable(role)}' are not valid`;
    if (!roles.includes(role))
      return refuse(`${where}: the framework is not subscribed to this role`);
    const read = groupsOf(groups);
    if (!read.ok) return refuse(`${where}: ${read.refusal}`);
    for (const { predicate } of read.value.groups.flat())
      if ('pattern' in predicate)
        patternLength += Math.max(MIN_PATTERN_LENGTH, expandedLength(predicate.pattern));
    if (patternLength > MAX_TOTAL_PATTERN_LENGTH)
      return refuse(`${where}: the framework's patterns are too many or too large`);
    const fault = constraintsFault(read.value);
    if (fault !== undefined) return refuse(`${where}: ${fault}`);
    constraints[role] = read.value;
  }
  return ok({ constraints, minAllocatableByRole });
}

type Quantities = NonNullable<
  NonNullable<FrameworkInfo['offer_filters']>[string]['min_allocatable_resources']
>['quantities'];

function quantitiesOf(role: string, sets: Quantities): Result<readonly Resources[], string> {
  const where = `'FrameworkInfo.offer_filters' of role '${printable(role)}'`;
  const read: Resources[] = [];
  for (const { quantities } of sets) {
    const named = Object.entries(quantities);
    if (named.length === 0) return refuse(`${where}: a set must contain at least one quantity`);
    const amounts: { [name: string]: number } = {};
    for (const [name, { value }] of named) {
      const amount = amountFromScalar(name, value);
      if (amount === undefined)
        return refuse(`${where}: '${printable(name)}' must be a number of at least 0`);
      amounts[mesosNameOf(name)] = Math.max(amount, amounts[mesosNameOf(name)] ?? 0);
    }
    read.push(resources(amounts));
  }
  return ok(read);
}

function groupsOf(
  groups: OfferConstraints['role_constraints'][string]['groups'],
): Result<RoleConstraints, string> {
  const read: (readonly AttributeConstraint[])[] = [];
  for (const [index, { attribute_constraints: wire }] of groups.entries()) {
    const group: AttributeConstraint[] = [];
    for (const [place, constraint] of wire.entries()) {
      const selector = selectorOf(constraint.selector);
      const predicate = predicateOf(constraint.predicate);
      const where = `groups[${index}].attribute_constraints[${place}]`;
      if (selector === undefined)
        return refuse(
          `${where}.selector: exactly one of attribute_name and a known pseudoattribute_type must be set`,
        );
      if (predicate === undefined)
        return refuse(`${where}.predicate: exactly one known predicate must be set`);
      group.push({ selector, predicate });
    }
    read.push(group);
  }
  return ok({ groups: read });
}

function selectorOf(wire: WireAttributeConstraint['selector']): ConstraintSelector | undefined {
  const { attribute_name: attribute, pseudoattribute_type: pseudo } = wire;
  if (attribute !== undefined) return pseudo === undefined ? { attribute } : undefined;
  return pseudo === undefined || pseudo === 'UNKNOWN' ? undefined : { pseudo };
}

function predicateOf(wire: WireAttributeConstraint['predicate']): ConstraintPredicate | undefined {
  const set: ConstraintPredicate[] = [];
  if (wire.exists !== undefined) set.push({ kind: 'exists' });
  if (wire.not_exists !== undefined) set.push({ kind: 'notExists' });
  if (wire.text_equals !== undefined)
    set.push({ kind: 'textEquals', value: wire.text_equals.value });
  if (wire.text_not_equals !== undefined)
    set.push({ kind: 'textNotEquals', value: wire.text_not_equals.value });
  if (wire.text_matches !== undefined)
    set.push({ kind: 'textMatches', pattern: wire.text_matches.regex });
  if (wire.text_not_matches !== undefined)
    set.push({ kind: 'textNotMatches', pattern: wire.text_not_matches.regex });
  return set.length === 1 ? set[0] : undefined;
}
