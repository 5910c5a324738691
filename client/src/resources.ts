import type { Offer, Range, ReservationInfo, Resource } from './wire.ts';

/** A scalar resource in Mesos's units: mem and disk in MB. */
export function scalar(name: string, value: number): Resource {
  return { name, type: 'SCALAR', scalar: { value } };
}

/**
 * Returns the same resource, reserved for a role. Uses the newer format with stacked reservations,
 * which needs the RESERVATION_REFINEMENT capability.
 */
export function reserved(resource: Resource, reservation: ReservationInfo): Resource {
  return { ...resource, reservations: [...(resource.reservations ?? []), reservation] };
}

const isReserved = (resource: Resource): boolean =>
  (resource.reservations?.length ?? 0) > 0 ||
  (resource.role !== undefined && resource.role !== '*');

/**
 * Sums a scalar over the resources that a task may use. By default, revocable resources and volumes
 * are excluded.
 */
export function scalarOf(
  of: readonly Resource[] | undefined,
  name: string,
  which: (resource: Resource) => boolean = isPlain,
): number {
  let thousandths = 0;
  // Sums thousandths, as Mesos does, so that 0.1 + 0.2 is 0.3.
  for (const resource of of ?? [])
    if (resource.name === name && which(resource))
      thousandths += Math.round((resource.scalar?.value ?? 0) * 1000);
  return thousandths / 1000;
}

const isPlain = (resource: Resource): boolean =>
  resource.revocable === undefined && resource.disk?.persistence === undefined;

/** The ranges of a resource such as `ports`, ascending. */
export function rangesOf(of: readonly Resource[] | undefined, name: string): readonly Range[] {
  return (of ?? [])
    .flatMap((resource) => (resource.name === name ? (resource.ranges?.range ?? []) : []))
    .toSorted((left, right) => left.begin - right.begin);
}

export interface Wanted {
  readonly [name: string]: number;
}

/** Whether the offer contains these amounts, reserved and unreserved together. */
export function fits(wanted: Wanted, offer: Pick<Offer, 'resources'>): boolean {
  return Object.entries(wanted).every(([name, value]) => scalarOf(offer.resources, name) >= value);
}

/**
 * Takes a task's resources from the remainder of an offer. Reserved resources are taken first. Each
 * taken resource retains the fields that it had in the offer. Returns the taken and the remaining
 * resources, or undefined if there are not enough.
 */
export function take(wanted: Wanted, left: readonly Resource[]): Split | undefined {
  return split(wanted, left, isPlain);
}

/** Like `take`, but takes only revocable resources, which need REVOCABLE_RESOURCES. */
export function takeRevocable(wanted: Wanted, left: readonly Resource[]): Split | undefined {
  return split(wanted, left, (resource) => resource.revocable !== undefined);
}

export interface Split {
  readonly taken: readonly Resource[];
  readonly left: readonly Resource[];
}

function split(
  wanted: Wanted,
  left: readonly Resource[],
  isUsable: (resource: Resource) => boolean,
): Split | undefined {
  const taken: Resource[] = [];
  const rest = [...left];
  for (const [name, value] of Object.entries(wanted)) {
    let missing = Math.round(value * 1000);
    const order = rest
      .map((resource, index) => ({ one: resource, index }))
      .filter(
        ({ one: resource }) =>
          resource.name === name && resource.type === 'SCALAR' && isUsable(resource),
      )
      .toSorted((a, b) => Number(isReserved(b.one)) - Number(isReserved(a.one)));
    for (const { one: resource, index } of order) {
      const has = Math.round((resource.scalar?.value ?? 0) * 1000);
      const part = Math.min(has, missing);
      if (part <= 0) continue;
      missing -= part;
      taken.push({ ...resource, scalar: { value: part / 1000 } });
      rest[index] = { ...resource, scalar: { value: (has - part) / 1000 } };
    }
    if (missing > 0) return undefined;
  }
  return { taken, left: rest };
}
