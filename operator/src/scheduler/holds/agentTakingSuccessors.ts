import type { Hold } from '../../capacity/hold.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { POD_LIMIT } from '../../placement/fitChecks.ts';
import type { World } from '../../runtime/world.ts';

/**
 * The values of `unschedulableReason` that do not keep a successor away: none, a taint (it usually
 * has the old task's tolerations), and the Pod limit (the old task frees a Pod slot).
 */
const MAY_TAKE_SUCCESSOR: ReadonlySet<string | undefined> = new Set([
  undefined,
  'NodeTainted',
  POD_LIMIT,
]);

/** Returns an agent with its ledger, or undefined if the agent is closed to successors. */
export function agentTakingSuccessors(
  { nodes }: Pick<World, 'nodes'>,
  allocation: Pick<AllocationState, 'lastFigures' | 'agent'>,
  agent: Hold['agent'],
) {
  const node = nodes.get({ name: agent });
  // A new leader has no cached figures before its first allocation cycle, so compute them.
  const figures = node && (allocation.lastFigures(agent) ?? allocation.agent(node));
  return MAY_TAKE_SUCCESSOR.has(figures?.agent.unschedulableReason) ? figures : undefined;
}
