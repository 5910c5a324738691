import { TIERS, type Tier } from '../../../common/model/job.ts';
import { add, fits, type Resources } from '../../../common/model/resources.ts';
import type { Allowance } from '../../../common/schema/crd/allowance.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { shortList } from './rolePermissions.ts';

/**
 * When a namespace is given roles, the role `*` closes for it. Work that ran in `*` before gets an
 * allowance: it goes on, and replaces its tasks, but does not grow.
 */
export interface Closure {
  readonly namespace: string;
  /** The roles that the namespace may use instead. */
  readonly given: readonly string[];
  readonly allowance: Allowance;
}

export interface TaskSize {
  readonly tier: Tier;
  readonly resources: Resources;
  readonly revocable: Resources;
}

export const totalOf = ({ resources, revocable }: Omit<TaskSize, 'tier'>): Resources =>
  add(resources, revocable);

export const noAllowance = (since: string): Allowance => ({ since, tasks: 0 });

export const allowsTask = ({ tier, resources }: Allowance, size: TaskSize): boolean =>
  tier !== undefined &&
  TIERS.indexOf(size.tier) >= TIERS.indexOf(tier) &&
  fits(totalOf(size), parseResources(resources));

export const describeClosed = ({ namespace, given }: Omit<Closure, 'allowance'>): string =>
  `role \`*\` may not be used from namespace ${namespace}, which has its own roles: ${shortList(given)}`;

/** Returns a phrase such as `2 production tasks of cpus 500m, mem 1Gi`. */
export function describeAllowance({ tasks, perAgent, tier, resources = {} }: Allowance): string {
  if (tier === undefined) return '0 tasks';
  const count = perAgent
    ? `one ${tier} task on each agent`
    : `${tasks} ${tier} task${tasks === 1 ? '' : 's'}`;
  const size = Object.entries(resources).map(([name, amount]) => `${name} ${amount}`);
  return size.length === 0 ? count : `${count} of ${size.join(', ')}`;
}
