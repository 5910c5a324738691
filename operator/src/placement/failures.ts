import type { FitContext } from './fitChecks.ts';

type Context = Pick<FitContext, 'group' | 'failures'>;

/**
 * Returns how often the workload has recently failed on the agent. A retry prefers a lower number.
 * A service has unlimited retries, so one crash does not cost it its place.
 */
export function failuresOn({ group, failures }: Context, agent: string): number {
  const count = failures?.get(agent) ?? 0;
  return group.spread === true && count <= 1 ? 0 : count;
}

/**
 * Like `failuresOn`, for a rank that outweighs spreading. A service that fails on several agents
 * stays spread, or it would pile up on the agent with the fewest failures.
 */
export const blameOn = (context: Context, agent: string): number =>
  context.group.spread === true && context.failures?.size !== 1 ? 0 : failuresOn(context, agent);
