import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits, subtract } from '../../../../common/model/resources.ts';
import { consumptionIn, limitExcesses } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { contextAlone, fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';

/** Returns an agent outside `failedOn` that could hold the task if no other task used room or quota. */
export function findOtherAgent(
  state: AllocationState,
  group: TaskGroup,
  failedOn: readonly AgentId[],
): AgentId | undefined {
  const context = contextAlone(group, state.cluster());
  const unused = { roles: state.roles(), consumed: new Map(), pools: new Map() };
  const couldHold = (agent: AllocatorAgent): boolean =>
    fitsWhenEmpty(agent, context) &&
    fits(group.resources, roomFor(agent, group.role, []).resources) &&
    fits(group.revocable, agent.revocable) &&
    context.rules?.podFault(agent.id)?.code !== 'PodAffinity' &&
    !limitExcesses(consumptionIn(unused, poolOf(agent).name), group.role, group.resources).length;
  for (const { agent } of state.agents())
    if (agent && !failedOn.includes(agent.id) && couldHold(agent)) return agent.id;
  return undefined;
}

/** Says what a task lacks to start on the agent now, if anything. Offered room counts as free. */
export function lackOn(
  state: AllocationState,
  group: TaskGroup,
  id: AgentId,
): 'room' | 'quota' | undefined {
  const { agent, allocations = [] } = state.lastFacts(id) ?? {};
  if (!agent || !fitsWhenEmpty(agent, contextAlone(group, state.cluster()))) return 'room';
  const taken = allocations.filter(({ kind }) => kind !== 'offer');
  const { resources, reserved } = roomFor(agent, group.role, taken);
  if (!fits(group.resources, resources)) return 'room';
  const { consumption } = state.lastTotals();
  const isAtLimit = [consumption, consumptionIn(consumption, poolOf(agent).name)].some(
    (use) => limitExcesses(use, group.role, subtract(group.resources, reserved)).length > 0,
  );
  return isAtLimit ? 'quota' : undefined;
}
