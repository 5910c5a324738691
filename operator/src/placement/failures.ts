import type { FitContext } from './fitChecks.ts';

type Context = Pick<FitContext, 'group' | 'failures'>;

/**
 * Returns how often the workload has recently failed on the agent. A retry prefers a lower number.
 * A service (`group.spread`) has unlimited retries, so a single crash counts as none.
 */
export function failuresOn({ group, failures }: Context, agent: string): number {
  const count = failures?.get(agent) ?? 0;
  return group.spread === true && count <= 1 ? 0 : count;
}

/**
 * Returns the failures for which the agent itself is to blame. Avoiding them matters more than
 * spreading. If a service fails on several agents, none is blamed: the service would otherwise pile
 * up on the agent with the fewest failures.
 */
export function blameOn(context: Context, agent: string): number {
  const mayBlame = context.group.spread !== true || context.failures?.size === 1;
  return mayBlame ? failuresOn(context, agent) : 0;
}
