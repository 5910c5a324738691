// Why waiting cannot help a task, because of its size.

import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { amountOf, fits, type Resources } from '../../../common/model/resources.ts';
import type { AllocatorAgent } from '../allocator/types.ts';

const largestOf = (all: readonly Resources[], name: string): number =>
  all.reduce((most, each) => Math.max(most, amountOf(each, name)), 0);

/** Returns a cause if there are agents, and the task exceeds the capacity of each. */
export function largerThanAll(
  capacities: readonly Resources[],
  resources: Resources,
): WaitCause | undefined {
  if (capacities.length === 0 || capacities.some((each) => fits(resources, each))) return undefined;
  for (const resource in resources) {
    const largest = largestOf(capacities, resource);
    if (amountOf(resources, resource) > largest)
      return { code: 'LargerThanNodes', resources, single: { resource, largest } };
  }
  return { code: 'LargerThanNodes', resources };
}

/** Returns a cause if no agent would lend the task's CPU, however idle the agent is. */
export function moreThanEverLent(
  agents: readonly Pick<AllocatorAgent, 'mostLentCpu'>[],
  revocable: Resources,
): WaitCause | undefined {
  const requested = amountOf(revocable, 'cpus');
  if (agents.length === 0 || agents.some(({ mostLentCpu = Infinity }) => mostLentCpu >= requested))
    return undefined;
  const most = agents.reduce((all, { mostLentCpu = 0 }) => Math.max(all, mostLentCpu), 0);
  return most === 0
    ? { code: 'OversubscriptionOff' }
    : { code: 'MoreThanEverLent', requested, most };
}
