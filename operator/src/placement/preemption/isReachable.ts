import type { AllocatorAgent } from '../../allocator/types.ts';

/** Whether the agent's node responds, so that an evicted task will really end. */
export const isReachable = (agent: AllocatorAgent | undefined): boolean =>
  agent !== undefined &&
  agent.unschedulableReason !== 'NodeNotReady' &&
  agent.unschedulableReason !== 'AgentSuspect';
