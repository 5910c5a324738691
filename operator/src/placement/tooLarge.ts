import { amountOf, fits, type Resources } from '../../../common/model/resources.ts';
import { EVEN_WHEN_EMPTY, WAITING_IS_FUTILE } from '../../../common/model/sharing.ts';
import { formatQuantity, formatResources } from '../../../common/schema/quantity.ts';
import type { AllocatorAgent } from '../allocator/types.ts';

// Why waiting cannot help a task, because of its size.

export const amountsText = (amounts: Resources): string =>
  Object.entries(formatResources(amounts))
    .map(([name, amount]) => `${amount} ${name}`)
    .join(', ');

const largestOf = (all: readonly Resources[], name: string): number =>
  all.reduce((most, each) => Math.max(most, amountOf(each, name)), 0);

/** Returns a message if there are agents, and the task exceeds the capacity of each. */
export function largerThanAll(
  capacities: readonly Resources[],
  resources: Resources,
): string | undefined {
  if (capacities.length === 0 || capacities.some((each) => fits(resources, each))) return undefined;
  for (const name in resources) {
    const [needed, largest] = [amountOf(resources, name), largestOf(capacities, name)];
    if (needed > largest)
      return `no node has ${formatQuantity(name, needed)} ${name} ${EVEN_WHEN_EMPTY} the largest has ${formatQuantity(name, largest)}; ask for less ${name} or add a larger node`;
  }
  return `no node has all of ${amountsText(resources)} ${EVEN_WHEN_EMPTY} ask for less or add a larger node`;
}

/** Returns a message if no agent would lend the task's CPU, however idle the agent is. */
export function moreThanEverLent(
  agents: readonly Pick<AllocatorAgent, 'mostLentCpu'>[],
  revocable: Resources,
): string | undefined {
  const needed = amountOf(revocable, 'cpus');
  if (agents.length === 0 || agents.some(({ mostLentCpu = Infinity }) => mostLentCpu >= needed))
    return undefined;
  const most = agents.reduce((all, { mostLentCpu = 0 }) => Math.max(all, mostLentCpu), 0);
  return most === 0
    ? `oversubscription is turned off on every node, ${WAITING_IS_FUTILE}; turn it on (spec.overcommit of an Agent, --max-revocable-percent of its node agent), or use another tier`
    : `no node may offer ${formatQuantity('cpus', needed)} cpus even when idle, ${WAITING_IS_FUTILE}; the most is ${formatQuantity('cpus', most)}; ask for less, raise spec.overcommit.maxRevocableCpuPercent of an Agent, or use another tier`;
}
