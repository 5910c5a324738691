import { sumOf } from '../../../../common/model/resources.ts';
import type { PortRange } from '../../mesos/frameworks/pod/podConfig.ts';
import { joined } from '../../mesos/frameworks/pod/portRanges.ts';
import { inBatches, mapInSteps } from '../../runtime/inSlices.ts';
import type { Holding } from './types.ts';

export const sumOfHoldings = (parts: readonly Holding[]): Holding => ({
  resources: sumOf(parts.map((part) => part.resources)),
  revocable: sumOf(parts.map((part) => part.revocable)),
  ...portsField(joined(parts.flatMap((part) => part.ports ?? []))),
});

export function* sumOfHoldingsInSteps(parts: readonly Holding[]): Generator<void, Holding> {
  return sumOfHoldings(yield* mapInSteps(inBatches(parts), sumOfHoldings));
}

export const portsField = (ports: readonly PortRange[]): Pick<Holding, 'ports'> =>
  ports.length === 0 ? {} : { ports };
