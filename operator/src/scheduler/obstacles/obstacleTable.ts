/**
 * An *obstacle* is what must change before a waiting task can start. This file has the test for each
 * (`GETS_PAST`). The first obstacle that a task does not get past is the reason why it waits. A test
 * that has failed is repeated only after the change that *wakes* it:
 *
 * | obstacle    | means                                   | woken by                       | tested on  |
 * |-------------|-----------------------------------------|--------------------------------|------------|
 * | `agents`    | no agent could take it even if empty    | a changed agent                | that agent |
 * | `limit`     | a role or tier is at its limit          | the quotas allow more          | all agents |
 * | `room`      | no such agent has enough free           | a changed agent has enough     | that agent |
 * | `rule`      | other Pods forbid every agent with room | room, or a Pod a rule counts   | all agents |
 * | `guarantee` | the quota checks forbid the rest        | any of these                   | all agents |
 *
 * The limit of a pool counts as `guarantee`.
 *
 * Reports and passes use these tests once a second, and count offered room as free. Placement does
 * not use them: it has its own wakes (`Lines`), and counts offered room as taken.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits } from '../../../../common/model/resources.ts';
import { freeBackingOf } from '../../allocator/backing.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { type FitContext, failedCheck } from '../../placement/fitChecks.ts';
import { hostOf } from '../../placement/gather/gatherSimulation.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { limitOnAllAgents } from '../../placement/limitCauses.ts';
import { PlacementRules } from '../../placement/podRules/placementRules.ts';
import type { DomainCounts, PodCounter, Topology } from '../../placement/podRules/seen.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import { fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import type { Simulation } from '../../placement/simulation.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { AgentChanges, WithRoom } from './agentChanges.ts';
import type { AgentSearch } from './changeLog.ts';
import type { ClusterSources } from './simulate.ts';

export const OBSTACLES = ['agents', 'limit', 'room', 'rule', 'guarantee'] as const;
export type Obstacle = (typeof OBSTACLES)[number];

/** One waiting task in the present cluster. */
export interface Subject {
  readonly group: TaskGroup;
  readonly context: FitContext;
  readonly sources: ClusterSources;
  readonly changes: AgentChanges;
  /** Its hosts are only the agents with reservations in the top-level role of the task. */
  readonly simulation: Simulation;
}

/**
 * Says for each obstacle whether the task gets past it. `search.finds` asks whether any agent
 * `passes`, and tests only the agents that have changed in `log`. `stamp` sums up all else that the
 * test reads: if that text changes, all agents are tested again.
 */
export const GETS_PAST: Record<Obstacle, (subject: Subject, search: AgentSearch) => boolean> = {
  agents: ({ changes, context }, search) =>
    search.finds({ log: changes.agents, passes: (agent) => fitsWhenEmpty(agent, context) }),
  limit: ({ simulation, group }) => limitOnAllAgents(simulation, group) === undefined,
  room: (subject, search) =>
    search.finds({
      ...inFreeRoom(subject),
      passes: (here) => hasRoom(subject, here) && fitsWhenEmpty(here.agent, subject.context),
    }),
  rule: (subject, search) =>
    search.finds({
      ...inFreeRoom(subject),
      passes: (here) => fitsOn(subject, here),
      stamp: () => ruleCounts(subject),
    }),
  guarantee: (subject, search) => {
    const allowed = allowedByQuota(subject);
    const passes = (here: WithRoom): boolean => {
      const hasReservations = subject.simulation.hostOn(here.agent.id) !== undefined;
      const key = hasReservations ? here.agent.id : quotaKeyOf(here.agent);
      return allowed.has(key) && fitsOn(subject, here);
    };
    const stamp = () => `${[...allowed].join()} ${ruleCounts(subject)}`;
    return search.finds({ ...inFreeRoom(subject), passes, stamp });
  },
};

const freeOn = ({ room }: WithRoom) => room.resources;

/** Searches the agents whose free room has changed, and skips those with too little. */
const inFreeRoom = ({ changes, group }: Subject) => ({
  log: changes.rooms,
  bound: { needed: group.resources, roomOf: freeOn },
});

/** `hostOf` gives the part of the agent's room that the role may use, given the reservations. */
const hasRoom = ({ group }: Subject, { agent, room }: WithRoom): boolean =>
  fits(group.revocable, room.revocable) &&
  fits(group.resources, hostOf(agent, room, group.role).resources);

const fitsOn = (subject: Subject, here: WithRoom): boolean =>
  hasRoom(subject, here) &&
  !failedCheck(hostOf(here.agent, here.room, subject.group.role), subject.context);

/** Without reservations, quota checks see only an agent's pool, and if it is tainted or closed. */
const quotaKeyOf = (agent: AllocatorAgent): string =>
  `${poolOf(agent).name} ${freeBackingOf(agent)}`;

const onePerQuotaKey = memoize((agents: readonly AllocatorAgent[]) =>
  [...Map.groupBy(agents, quotaKeyOf).values()].flatMap((alike) => alike.slice(0, 1)),
);

/** Returns where the quotas allow the task: ids of agents with reservations, and `quotaKeyOf` of others. */
function allowedByQuota({ sources, simulation, group }: Subject): ReadonlySet<string> {
  const { quota, hosts } = simulation;
  const others = onePerQuotaKey(sources.snapshot().snapshot.agents);
  return new Set([
    ...others.filter((agent) => !quotaVeto(quota, { ...group, agent })).map(quotaKeyOf),
    ...hosts
      .filter((host) => !quotaVeto(quota, requestOn(host, group)))
      .map(({ agent }) => agent.id),
  ]);
}

/** Returns as text all that the task's rules count beyond a single agent. */
function ruleCounts({ sources: { world, coming }, group, context }: Subject): string {
  const cluster = new RecordingCluster(world, coming);
  // The constructor reads the counts, and `cluster` records them.
  void new PlacementRules(groupPlacement(group), cluster);
  const own = world.pods.byIndex('jobUid', group.jobUid).map(taskViewOf);
  const live = own.filter(({ terminal }) => !terminal);
  const counts = cluster.counts.flatMap((byKey, at) =>
    Array.from(byKey, ([key, domains]) => [at, key, ...domains]),
  );
  return JSON.stringify([counts, cluster.domains, countedValues(context, live)]);
}

/** Returns `attribute=value` once for each task that a `MaxPerValue` constraint counts. */
export function countedValues({ group, attributesOf }: FitContext, tasks: readonly TaskView[]) {
  const limits = group.constraints.filter(({ operator }) => operator === 'MaxPerValue');
  return [...new Set(limits.map(({ attribute }) => attribute))]
    .flatMap((name) => tasks.map(({ agent }) => `${name}=${attributesOf(agent)[name]}`))
    .sort();
}

/** Records the counts that placement rules read, so that a new kind of rule cannot miss a wake. */
class RecordingCluster extends CachedCluster {
  readonly counts: DomainCounts[] = [];
  readonly domains: number[] = [];

  override countPods(counter: PodCounter): DomainCounts {
    const counts = super.countPods(counter);
    this.counts.push(counts);
    return counts;
  }

  override countDomains(topology: Topology): number {
    const domains = super.countDomains(topology);
    this.domains.push(domains);
    return domains;
  }
}
