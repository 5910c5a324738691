import {
  amountOf,
  fits,
  type Resources,
  resources,
} from '../../../../../common/model/resources.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { type Bound, mapBound } from '../../../sharing/taskClasses.ts';

/** Mezzo does not preempt tasks to make an offer smaller than this. */
const MIN_OFFER: Resources = { cpus: 100, mem: 32 * 2 ** 20 };
/**
 * Mezzo first tries to make room for the largest offer that the role is owed, and then for smaller
 * fractions of that offer. The full size may fit nowhere, because some tasks cannot be preempted.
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
  // Give the offer the proportions of a typical agent. The entitlement may include a large amount
  // of a resource that is not in demand. Mezzo should not preempt a task only to free that
  // resource.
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
 * Scales all amounts in `unit` down by one factor, until the CPU amount fits `bound`. If `bound`
 * has no CPU entry, scales until every amount fits.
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
