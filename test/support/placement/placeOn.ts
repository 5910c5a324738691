import { type AgentId, JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { IncrementalAllocator } from '../../../operator/src/allocator/incrementalAllocator.ts';
import type { AgentFacts } from '../../../operator/src/allocator/types.ts';
import { withPlacement } from '../../../operator/src/offers/schedulerTurns.ts';
import type { Placement } from '../../../operator/src/placement/matcher.ts';
import { Lines } from '../../../operator/src/scheduler/queue/lines.ts';
import { type PlaceInput, placeTasks } from '../../../operator/src/scheduler/queue/placeTasks.ts';
import { limitUseOf } from './quota.ts';

export interface FreeAgent {
  readonly id: AgentId;
  readonly resources: Resources;
  readonly revocable: Resources;
}

export interface Situation extends Partial<PlaceInput> {
  readonly agents: readonly FreeAgent[];
  readonly pending: readonly PendingTask[];
}

const byName: PlaceInput['attributesOf'] = (agent) => ({
  hostname: agent,
  zone: agent.slice(0, 1),
});

export function allocatorOf({
  agents,
  holds = [],
  attributesOf = byName,
}: Situation): IncrementalAllocator {
  const allocator = new IncrementalAllocator({
    minAllocatable: [],
    mode: 'mezzo',
    fairnessExclude: [],
  });
  const plain = { reservations: [], schedulable: true, hasGpus: false };
  const held = { kind: 'hold', framework: JOBS_FRAMEWORK, revocable: {} } as const;
  for (const { id, resources: total, revocable } of agents)
    allocator.setAgent(id, {
      agent: { ...plain, id, total, revocable, attributes: attributesOf(id) },
      allocations: holds
        .filter(({ agent }) => agent === id)
        .map((hold) => ({ ...held, ...hold, heldFor: hold.jobKey })),
    });
  return allocator;
}

/** Runs one round of the scheduler against an allocator that has only these agents. */
export function placeOn(
  situation: Situation,
  allocator = allocatorOf(situation),
): readonly Placement[] {
  const lines = new Lines();
  for (const [key, tasks] of Map.groupBy(situation.pending, ({ group }) => group.jobKey))
    lines.set(
      key,
      tasks.map((task) => ({ task, notBeforeMs: undefined, templateHash: '' })),
    );
  const { placed } = placeTasks({
    lines,
    toTry: lines.all(),
    cycle: 1,
    capacity: 500,
    holds: [],
    isReady: () => true,
    hasStayingTask: () => false,
    attributesOf: byName,
    agentsOfJob: () => [],
    awaitedOffers: () => [],
    jobShares: { total: {}, isFair: () => false, heldBy: () => ({}), averageOf: () => ({}) },
    rooms: allocator.rooms(lines.roles()),
    takeTurns: (own) =>
      allocator.takeTurns({ ...own, nowMs: 0, seed: 1, offered: new Map(), onOffer() {} }),
    charge(placement) {
      const { agent, allocations } = allocator.factsOf(placement.agent) as AgentFacts;
      allocator.setAgent(placement.agent, {
        agent,
        allocations: withPlacement(allocations, placement),
      });
    },
    limits: limitUseOf([], []),
    ledger: () => [],
    mayUseReservations: () => false,
    ...situation,
  });
  return [...placed.values()];
}
