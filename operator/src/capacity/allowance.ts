/**
 * An administrator can close a role to a namespace whose work already runs in that role. The work
 * then gets an *allowance*: the number, size and tier of the tasks that it has now. It keeps these in
 * the closed role, because the namespace's own role may lack the quota or the tier for them.
 *
 * A new task starts in the closed role if its size and tier fit (`allowsTask`), and the caller
 * finds the number not used up. Any other task is refused, unless it names the default role `*`:
 * then it starts in the role of the namespace.
 */
import { type TaskGroup, TIERS, type Tier } from '../../../common/model/job.ts';
import { add, fits, max, type Resources } from '../../../common/model/resources.ts';
import type { Allowance } from '../../../common/schema/crd/allowance.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';

/** An allowance, whether or not a status has recorded it. */
export type AllowedSize = Omit<Allowance, 'since'>;

/** True if the allowance is for this role. A status leaves out the role `*`. */
export const isIn = (allowance: AllowedSize | undefined, role: string): boolean =>
  allowance !== undefined && (allowance.role ?? '*') === role;

/** Returns an allowance as a status records it. */
export const recordedIn = (role: string, since: string, allowance: AllowedSize): Allowance => ({
  since,
  ...allowance,
  ...(role !== '*' && { role }),
});

export type TaskSize = Pick<TaskGroup, 'tier' | 'resources' | 'revocable'>;

const totalOf = ({ resources, revocable }: TaskSize): Resources => add(resources, revocable);

export const highestTierOf = (sizes: readonly TaskSize[]): Tier | undefined =>
  TIERS.find((tier) => sizes.some((size) => size.tier === tier));

/** Returns the allowance for a number of tasks, each of which may have any of these sizes. */
export function allowanceFor(tasks: number, sizes: readonly TaskSize[]): AllowedSize {
  const tier = highestTierOf(sizes);
  if (tier === undefined) return { tasks: 0 };
  return { tasks, resources: formatResources(sizes.map(totalOf).reduce(max)), tier };
}

/** True for the allowance's tier and for lower ones. `TIERS` lists the highest first. */
export const allowsTierOf = (allowance: AllowedSize, tier: Tier): boolean =>
  allowance.tier !== undefined && TIERS.indexOf(tier) >= TIERS.indexOf(allowance.tier);

export const allowsTask = (allowance: AllowedSize, size: TaskSize): boolean =>
  allowsTierOf(allowance, size.tier) && fits(totalOf(size), parseResources(allowance.resources));

/** Returns a phrase such as `2 production tasks of cpus 500m, mem 1Gi`. */
export function describeAllowance({ tasks, perAgent, tier, resources = {} }: AllowedSize): string {
  if (tier === undefined) return '0 tasks';
  const count = perAgent
    ? `one ${tier} task on each node`
    : `${tasks} ${tier} task${tasks === 1 ? '' : 's'}`;
  const size = Object.entries(resources).map(([name, amount]) => `${name} ${amount}`);
  return size.length === 0 ? count : `${count} of ${size.join(', ')}`;
}
