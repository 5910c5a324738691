import { DEFAULT_POOL, MAX_POOLS, POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import {
  isEmpty,
  max,
  type Resources,
  resources,
  sumOf,
} from '../../../../common/model/resources.ts';
import { formatResources, parseResources } from '../../../../common/schema/quantity.ts';
import { heldInPoolsOf } from '../../capacity/rollbackQuota.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';

/**
 * Returns the resources that the job held before the update, in all and in each pool. Consecutive
 * updates keep the larger amount; scaling down reduces it. The quota of a victim belongs to its preemptor.
 */
export function heldStatus(
  { tasks, status, spec, attributesOf }: ServiceJobFacts,
  own: UpdateStatus | undefined,
): Pick<UpdateStatus, 'held' | 'heldInPools'> {
  const running = status.update?.finishedAt === undefined ? status.update : undefined;
  const { instances = 1 } = spec;
  const was = status.counts?.desired ?? instances;
  const keptOf = (before: Resources = {}, of: readonly TaskView[] = []): Resources => {
    const held = max(before, sumOf(of.map((task) => task.resources)));
    return instances >= was ? held : scaled(held, instances / was);
  };
  const live =
    own === undefined
      ? tasks.filter(({ terminal, state }) => !terminal && state.state !== 'PREEMPTING')
      : [];
  const kept = keptOf(parseResources(running?.held), live);
  if (isEmpty(kept)) return {};
  const beforeIn = new Map(heldInPoolsOf(running).map((part) => [part.name, part.resources]));
  const liveIn = Map.groupBy(
    live,
    ({ agent }) => attributesOf(agent)?.[POOL_ATTRIBUTE] ?? DEFAULT_POOL.name,
  );
  const heldInPools = [...new Set([...beforeIn.keys(), ...liveIn.keys()])]
    .toSorted()
    .slice(0, MAX_POOLS + 1)
    .map((name) => ({
      name,
      resources: formatResources(keptOf(beforeIn.get(name), liveIn.get(name))),
    }));
  const hasPools = heldInPools.some(({ name }) => name !== DEFAULT_POOL.name);
  return { held: formatResources(kept), ...(hasPools && { heldInPools }) };
}

const scaled = (of: Resources, factor: number): Resources =>
  resources(
    Object.fromEntries(
      Object.entries(of).map(([name, amount]) => [name, Math.ceil(amount * factor)]),
    ),
  );
