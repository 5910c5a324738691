import { type LinearPattern, linearPattern } from '../../../common/model/linearPattern.ts';
import type {
  AttributeConstraint,
  ConstraintPredicate,
  RoleConstraints,
} from '../../../common/model/offerConstraints.ts';

/** The parts of an agent that constraints check. */
interface AgentAttributes {
  readonly attributes: Readonly<Record<string, string>>;
}

type Test = (agent: AgentAttributes) => boolean;

/**
 * Maps each pseudo-attribute to the agent attribute that holds that part of the node's location.
 */
const PSEUDO_ATTRIBUTES = {
  HOSTNAME: 'hostname',
  REGION: 'topology.kubernetes.io/region',
  ZONE: 'topology.kubernetes.io/zone',
} as const satisfies Record<'HOSTNAME' | 'REGION' | 'ZONE', string>;

/** Cache of parsed patterns. An entry lives as long as its constraints object. */
const compiled = new WeakMap<RoleConstraints, Test>();

/**
 * Whether an agent may be offered under a role's constraints. Takes time linear in the size of the
 * attributes.
 * Assumes: `constraintsFault` found no error.
 * Source: Mesos `src/master/allocator/mesos/offer_constraints_filter.cpp`: an absent attribute
 * satisfies only the negated predicates.
 */
export function meetsConstraints(agent: AgentAttributes, constraints: RoleConstraints): boolean {
  let test = compiled.get(constraints);
  if (test === undefined) {
    const groups = constraints.groups.map((group) => group.map(testOf));
    test = (candidate) => groups.some((group) => group.every((holds) => holds(candidate)));
    compiled.set(constraints, test);
  }
  return test(agent);
}

/** Returns a validation error with its location, or undefined if the constraints are valid. */
export function constraintsFault({ groups }: RoleConstraints): string | undefined {
  if (groups.length === 0) return 'it has no groups; omit the role if it needs no constraints';
  for (const [index, group] of groups.entries()) {
    if (group.length === 0) return `groups[${index}] is empty`;
    for (const [place, { predicate }] of group.entries()) {
      const read = 'pattern' in predicate ? linearPattern(predicate.pattern) : undefined;
      if (read?.ok === false)
        return `groups[${index}].attribute_constraints[${place}]: ${read.refusal}`;
    }
  }
  return undefined;
}

function testOf({ selector, predicate }: AttributeConstraint): Test {
  const name = 'attribute' in selector ? selector.attribute : PSEUDO_ATTRIBUTES[selector.pseudo];
  const holds = predicateOf(predicate);
  return ({ attributes }) => holds(Object.hasOwn(attributes, name) ? attributes[name] : undefined);
}

function predicateOf(predicate: ConstraintPredicate): (text: string | undefined) => boolean {
  switch (predicate.kind) {
    case 'exists':
      return (text) => text !== undefined;
    case 'notExists':
      return (text) => text === undefined;
    case 'textEquals':
      return (text) => text === predicate.value;
    case 'textNotEquals':
      return (text) => text !== predicate.value;
    case 'textMatches': {
      const pattern = patternOf(predicate.pattern);
      return (text) => text !== undefined && pattern.matches(text);
    }
    case 'textNotMatches': {
      const pattern = patternOf(predicate.pattern);
      return (text) => text === undefined || !pattern.matches(text);
    }
  }
}

/**
 * Compiles a pattern. An invalid pattern matches nothing, but `constraintsFault` normally rejects
 * it earlier.
 */
function patternOf(source: string): LinearPattern {
  const read = linearPattern(source);
  return read.ok ? read.value : { matches: () => false };
}
