import { TIERS } from '../../../../common/model/job.ts';
import { equal, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { joinHolds } from '../chargeReservations.ts';
import type { AgentFacts, Allocation } from '../types.ts';
import type { Core } from './core.ts';
import { NONE } from './roleTree.ts';

/** Whether an agent has no reservations. Its tasks can then be changed one by one. */
export const isPlain = ({ agent }: AgentFacts): boolean => agent?.reservations.length === 0;

const isTask = ({ kind }: Allocation): boolean => kind === 'task';

/** Whether an agent is plain, and has neither offers nor holds. */
export const hasOnlyTasks = (facts: AgentFacts): boolean =>
  isPlain(facts) && facts.allocations.every(isTask);

/**
 * Credits the allocations that an agent no longer has, and charges its new allocations. Offers and
 * holds are always charged again: `before` may lack the offers of the last run, and these may have
 * taken a part of a hold.
 * Output: the credited clients. They may have no allocations left.
 * Assumes: the ledger's tasks match `before`, and `isPlain` is true for both `before` and `now`.
 */
export function changeHoldings(
  core: Core,
  agent: number,
  before: readonly Allocation[],
  now: readonly Allocation[],
): readonly number[] {
  const clients: number[] = [];
  withdrawOffers(core, agent, clients);
  endHolds(core, agent, clients);
  let first = 0;
  while (first < before.length && isSame(before[first], now[first])) first++;
  let lastBefore = before.findLastIndex(isTask) + 1;
  let lastNow = now.findLastIndex(isTask) + 1;
  while (
    lastBefore > first &&
    lastNow > first &&
    isSame(before[lastBefore - 1], now[lastNow - 1])
  ) {
    lastBefore--;
    lastNow--;
  }
  const own = core.ledger.agents.firstBucket[agent] as number;
  for (let at = first; at < lastBefore; at++) {
    const allocation = before[at] as Allocation;
    if (!isTask(allocation)) continue;
    clients.push(core.clientOf(allocation.framework, allocation.role));
    vacate(core, agent, own, allocation, allocation.resources);
    if (!isEmpty(allocation.revocable))
      vacate(core, agent, core.revocableBucket(agent), allocation, allocation.revocable);
  }
  const others = joinHolds(now.filter(({ kind }) => kind !== 'task'));
  for (const allocation of [...now.slice(first, lastNow).filter(isTask), ...others]) {
    admitAllocation(core, allocation);
    enter(core, agent, own, allocation, allocation.resources);
    if (!isEmpty(allocation.revocable))
      enter(core, agent, core.revocableBucket(agent), allocation, allocation.revocable);
  }
  return clients;
}

/**
 * Ends all offers of the agent. Their clients are added to `idle` if it is given; otherwise those
 * that are no longer needed are removed immediately.
 */
export function withdrawOffers(core: Core, agent: number, idle?: number[]): void {
  const { ledger } = core;
  const { agents, holdings } = ledger;
  for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
    const next = holdings.next[row] as number;
    if (holdings.hasOffer[row] === 1) {
      const client = holdings.client[row] as number;
      ledger.withdraw(agent, row);
      ledger.dropIfEmpty(agent, row);
      if (idle === undefined) core.maybeForget(client);
      else idle.push(client);
    }
    row = next;
  }
}

/** Ends all holds of the agent, and adds their clients to `idle`. Withdraw its offers first. */
function endHolds(core: Core, agent: number, idle: number[]): void {
  const { ledger } = core;
  const { agents, holdings } = ledger;
  if (agents.holds[agent] === 0) return;
  for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
    const next = holdings.next[row] as number;
    if (holdings.held.hasAny(row)) {
      idle.push(holdings.client[row] as number);
      ledger.hold(row, core.copy(holdings.held, row), 0, -1);
      ledger.dropIfEmpty(agent, row);
    }
    row = next;
  }
  agents.holds[agent] = 0;
}

function isSame(left: Allocation | undefined, right: Allocation | undefined): boolean {
  if (left === right || left === undefined || right === undefined) return left === right;
  return (
    left.framework === right.framework &&
    left.role === right.role &&
    left.kind === right.kind &&
    left.tier === right.tier &&
    equal(left.resources, right.resources) &&
    equal(left.revocable, right.revocable)
  );
}

/**
 * Registers an allocation's resource names. Call this first: columns must not be widened while rows
 * are being written.
 */
export function admitAllocation({ ledger }: Core, allocation: Allocation): void {
  ledger.space.admit(allocation.resources);
  ledger.space.admit(allocation.revocable);
}

type Holder = Pick<Allocation, 'framework' | 'role' | 'tier' | 'kind'>;

/** Charges amounts of a bucket to a client. */
export function enter(
  core: Core,
  agent: number,
  bucket: number,
  holder: Holder,
  resources: Resources,
): void {
  // Empty amounts must not create a holding, which would keep the client alive.
  if (isEmpty(resources)) return;
  const { ledger } = core;
  const client = core.clientOf(holder.framework, holder.role);
  const holding = ledger.holdingOf(agent, client, bucket);
  const amounts = core.read(resources);
  switch (holder.kind) {
    case 'task':
      ledger.occupy(holding, amounts, 0, TIERS.indexOf(holder.tier ?? 'production'));
      break;
    case 'offer':
      ledger.offer(agent, holding, amounts, 0);
      break;
    case 'hold':
      ledger.hold(holding, amounts, 0, 1);
      ledger.agents.holds[agent] = (ledger.agents.holds[agent] as number) + 1;
  }
}

/** Credits a task's amounts back to the bucket. */
function vacate(
  core: Core,
  agent: number,
  bucket: number,
  holder: Holder,
  resources: Resources,
): void {
  if (isEmpty(resources)) return;
  const { ledger } = core;
  const holding = ledger.findHolding(agent, core.clientOf(holder.framework, holder.role), bucket);
  const tier = TIERS.indexOf(holder.tier ?? 'production');
  ledger.vacate(holding, core.read(resources), 0, tier);
  ledger.dropIfEmpty(agent, holding);
}
