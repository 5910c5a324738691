import type { Resources } from '../../../../../common/model/resources.ts';
import { scalarFromAmount } from '../../../../../common/schema/mesos/resource.ts';
import type { PortRange } from '../../../mesos/frameworks/pod/podConfig.ts';
import type { Holding } from '../../../mesosAdmin/state/types.ts';

/** Scalar resources by name, in Mesos's units. */
export type Scalars = { readonly [name: string]: number };

/** Resources in the format of the read endpoints: numbers, and ports as a string. */
export type LegacyResourceJson = Scalars | { readonly [name: string]: number | string };

export function quantities(of: Resources): Scalars {
  return Object.fromEntries(
    Object.entries(of).map(([name, amount]) => [name, scalarFromAmount(name, amount)]),
  );
}

/**
 * Renders resources in the legacy format. The result always contains the four resource names that
 * old clients require. Revocable resources have separate names.
 * Source: Mesos `src/common/http.cpp`, JSON of `Resources`.
 */
export function written(of: Holding): LegacyResourceJson {
  return of.ports === undefined ? scalars(of) : { ...scalars(of), ports: rangesText(of.ports) };
}

export const rangesText = (ranges: readonly PortRange[]): string =>
  `[${ranges.map(({ begin, end }) => `${begin}-${end}`).join(', ')}]`;

/** Like `written`, but without ports. */
export function scalars(of: Resources | Holding): Scalars {
  const { resources, revocable } = isHolding(of) ? of : { resources: of, revocable: {} };
  return {
    cpus: 0,
    gpus: 0,
    mem: 0,
    disk: 0,
    ...quantities(resources),
    ...Object.fromEntries(
      Object.entries(quantities(revocable)).map(([name, value]) => [`${name}_revocable`, value]),
    ),
  };
}

const isHolding = (of: Resources | Holding): of is Holding => typeof of['resources'] === 'object';
