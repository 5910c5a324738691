import type { PlacementConstraint } from '../../../common/model/job.ts';
import { meets } from '../../../common/model/labelSelector.ts';
import { DEFAULT_POOL, POOL_ATTRIBUTE } from '../../../common/model/pools.ts';

type Attributes = Readonly<Record<string, string>>;

/**
 * Returns the first constraint that an agent with these `attributes` violates, if any.
 * Input: `sameJobPerValue` counts the job's live tasks on all agents that have a given attribute
 * value. Only `MaxPerValue` uses it. Default: the job has no tasks.
 */
export function brokenConstraint(
  constraints: readonly PlacementConstraint[],
  attributes: Attributes,
  sameJobPerValue: (attribute: string, value: string) => number = () => 0,
): PlacementConstraint | undefined {
  for (const rule of constraints) {
    const fallback = rule.attribute === POOL_ATTRIBUTE ? DEFAULT_POOL.name : undefined;
    const value = attributes[rule.attribute] ?? fallback;
    const isMet =
      rule.operator === 'MaxPerValue'
        ? value !== undefined && sameJobPerValue(rule.attribute, value) < (rule.limit ?? 1)
        : meets(value, rule.operator, rule.values ?? []);
    if (!isMet) return rule;
  }
  return undefined;
}

/** Counts the chosen tasks of one job, to decide whether its constraints allow another one. */
export class ConstraintTally {
  readonly #limited: ReadonlySet<string>;
  readonly #counts = new Map<string, number>();

  /** Input: all constraints that `allows` will be asked about. */
  constructor(constraints: readonly PlacementConstraint[]) {
    this.#limited = new Set(constraints.map(({ attribute }) => attribute));
  }

  add(attributes: Attributes): void {
    for (const name of this.#limited) {
      const value = attributes[name];
      if (value !== undefined) this.#counts.set(`${name}=${value}`, this.#countOf(name, value) + 1);
    }
  }

  allows(constraints: readonly PlacementConstraint[], attributes: Attributes): boolean {
    return brokenConstraint(constraints, attributes, this.#countOf) === undefined;
  }

  readonly #countOf = (name: string, value: string): number =>
    this.#counts.get(`${name}=${value}`) ?? 0;
}
