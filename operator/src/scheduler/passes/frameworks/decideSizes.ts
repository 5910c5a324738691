import {
  amountOf,
  fits,
  type Resources,
  resources,
} from '../../../../../common/model/resources.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { type Bound, mapBound } from '../../../sharing/taskClasses.ts';

/** No task is stopped for a smaller offer. */
const MIN_OFFER: Resources = { cpus: 100, mem: 32 * 2 ** 20 };
/** The parts of the full size that are tried in turn, since tasks that must stay may be in the way. */
const PARTS = [1, 3 / 4, 1 / 2, 1 / 4, 1 / 8];
/** Sizes are multiples of these amounts. Other resources come in whole units. */
const STEPS: Resources = { cpus: 10, mem: 2 ** 20, disk: 2 ** 20 };

export interface SizeInput {
  /** The capacity of a typical agent that the framework may be offered. */
  readonly unit: Resources;
  /** The unused part of the role's guarantee. */
  readonly guarantee: Bound;
  /** The unused part of the role's entitlement; empty unless fair shares are reclaimed. */
  readonly entitlement: Bound;
  /** The unused parts of the limits that apply. */
  readonly limits: readonly Bound[];
  /** The offers that the framework holds, or has recently left unused. */
  readonly unused: readonly Resources[];
  /** The framework's own minimum offers. An offer must contain one of them. */
  readonly minimums: readonly Resources[];
}

/**
 * Returns the sizes of an offer for which room is worth making, in the order in which to try them.
 * Guarantees: each has CPU and memory, is within what the role is owed, and fits in no unused offer.
 */
export function decideSizes(input: SizeInput): readonly Resources[] {
  const { unit, guarantee, entitlement, limits, unused, minimums } = input;
  const guaranteed = mapBound(inProportion(unit, guarantee), (amount, name) =>
    Math.min(amountOf(unit, name), guarantee[name] ?? amount),
  );
  // An entitlement includes resources that no role wants. No task is stopped for those.
  const entitled = within(inProportion(unit, entitlement), entitlement);
  return [guaranteed, entitled]
    .map((size) => limits.reduce(within, size))
    .flatMap((size) => PARTS.map((part) => partOf(size, part)))
    .filter((size) => fits(MIN_OFFER, size) && !unused.some((offer) => fits(size, offer)))
    .filter((size) => minimums.length === 0 || minimums.some((least) => fits(least, size)));
}

const within = (size: Bound, bound: Bound): Bound =>
  mapBound(size, (amount, name) => Math.min(amount, bound[name] ?? amount));

/** Scales the unit down to the bound's CPU, or else to its scarcest resource. */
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
