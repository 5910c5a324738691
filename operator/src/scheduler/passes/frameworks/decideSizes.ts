import {
  amountOf,
  fits,
  type Resources,
  resources,
} from '../../../../../common/model/resources.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { type Bound, mapBound } from '../../../sharing/taskClasses.ts';

/** The smallest offer for which tasks are preempted. */
const MIN_OFFER: Resources = { cpus: 100, mem: 32 * 2 ** 20 };
/**
 * The fractions of the largest owed offer that are tried, in this order. Smaller offers are needed
 * because every agent may run some tasks that cannot be preempted.
 */
const FRACTIONS = [1, 3 / 4, 1 / 2, 1 / 4, 1 / 8];
/**
 * CPU, memory and disk are rounded down to multiples of these amounts. Other resources are rounded
 * down to whole units.
 */
const STEPS: Resources = { cpus: 10, mem: 2 ** 20, disk: 2 ** 20 };

export interface SizeInput {
  /** The capacity of a typical agent that the framework may be offered. */
  readonly unit: Resources;
  /** The unused part of the role's guarantee. */
  readonly guarantee: Bound;
  /** The unused part of the role's entitlement. It is empty unless reclaim by fair share is on. */
  readonly entitlement: Bound;
  /** The unused part of each limit that applies to the role. */
  readonly limits: readonly Bound[];
  /**
   * The sizes of the offers that the framework has not answered yet, or has recently left unused.
   */
  readonly unused: readonly Resources[];
  /** The minimum offer sizes that the framework has asked for. An offer must reach one of them. */
  readonly minimums: readonly Resources[];
}

/**
 * Returns the offer sizes that are worth a preemption, in the order in which to try them.
 * Guarantees: each size includes CPU and memory, and is no more than the role is owed. Each size is
 * also larger, in some resource, than every offer that the framework has left unused.
 */
export function decideSizes(input: SizeInput): readonly Resources[] {
  const { unit, guarantee, entitlement, limits, unused, minimums } = input;
  const guaranteed = mapBound(inProportion(unit, guarantee), (amount, name) =>
    Math.min(amountOf(unit, name), guarantee[name] ?? amount),
  );
  // Scale the offer to the proportions of a typical agent. An entitlement may include much of a
  // resource that no role wants, and no task should be preempted only to free that resource.
  const entitled = within(inProportion(unit, entitlement), entitlement);
  return [guaranteed, entitled]
    .map((size) => limits.reduce(within, size))
    .flatMap((size) => FRACTIONS.map((part) => partOf(size, part)))
    .filter((size) => fits(MIN_OFFER, size) && !unused.some((offer) => fits(size, offer)))
    .filter((size) => minimums.length === 0 || minimums.some((least) => fits(least, size)));
}

const within = (size: Bound, bound: Bound): Bound =>
  mapBound(size, (amount, name) => Math.min(amount, bound[name] ?? amount));

/**
 * Scales `unit` down until its CPU is within `bound`. If `bound` has no CPU, scales `unit` down
 * until every resource is within `bound`.
 */
function inProportion(unit: Resources, bound: Bound): Bound {
  const names = 'cpus' in bound ? ['cpus'] : Object.keys(unit).filter((name) => name in bound);
  const parts = names.map((name) => amountOf(bound, name) / Math.max(1, amountOf(unit, name)));
  const part = parts.length === 0 ? 0 : Math.min(1, ...parts);
  return mapBound(unit, (amount) => Math.round(amount * part));
}

const partOf = (size: Bound, part: number): Resources =>
  resources(
    mapBound(size, (amount, name) => {
      const step = STEPS[name] ?? amountOf(parseResources({ [name]: '1' }), name);
      const rounded = Math.max(step, Math.floor((amount * part) / step) * step);
      return rounded <= amount ? rounded : 0;
    }),
  );
