// Ranking every agent of a large cluster for each task would be too slow. So `sampleHosts` reads the
// agents that have room only until it has enough good ones, and the scheduler ranks that sample.

import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import type { Toleration } from '../../../common/model/taints.ts';
import type { Need, Room } from '../allocator/rooms.ts';
import { brokenConstraint } from './constraints.ts';
import { breaksWholeAgent } from './deviceFit.ts';
import { failuresOn } from './failures.ts';
import { checksReading, failedCheck } from './fitChecks.ts';
import { mustBeJoined } from './joinedPods.ts';
import { mayBorrow } from './quotaChecks.ts';
import { unusedDevices } from './scarceDevices.ts';
import type { Simulation } from './simulation.ts';

/**
 * A sample has one good agent for each task, and this many more. With fewer, small tasks would often
 * miss the partly used agents, and take the empty ones that large tasks need.
 * Source: kube-scheduler's `minFeasibleNodesToFind`.
 */
const SPARE_AGENTS = 100;

const CHECKS = checksReading('agent', 'podCount', 'otherPods');

/** Returns the query with which the allocator searches for the room of a group's task. */
export const needOf = memoize((group: TaskGroup): Need => {
  const { role, tier, resources, revocable, placement } = group;
  const tolerations = (placement?.tolerations ?? []).filter((each) => !isDefault(each));
  const maySuit: Need['maySuit'] = ({ attributes }) =>
    brokenConstraint(group.constraints, attributes) === undefined;
  return { maySuit, role, tier, resources, revocable, borrows: mayBorrow(group), tolerations };
});

/** True for the two tolerations that Kubernetes adds to every Pod. Such nodes stay unusable. */
const isDefault = ({ key, effect }: Toleration): boolean =>
  effect === 'NoExecute' &&
  (key === 'node.kubernetes.io/not-ready' || key === 'node.kubernetes.io/unreachable');

/**
 * Returns how many good hosts to find. A task reads all agents if a sample could miss what it looks
 * for: the emptiest agent, a preferred agent, or a small zone to spread to.
 */
export function sampleSize(group: TaskGroup, tasks: number): number {
  const { nodes = [], pods = [], spread = [] } = group.placement?.preferred ?? {};
  const apart = [...spread, ...pods.map(({ term }) => term)];
  const seesAll =
    mustBeJoined(group) ||
    [...nodes, ...pods].some(({ weight }) => weight > 0) ||
    apart.some(({ topologyKey }) => topologyKey !== 'kubernetes.io/hostname');
  return seesAll ? Number.POSITIVE_INFINITY : tasks + SPARE_AGENTS;
}

export interface Sample {
  /** The hosts on which a task fits, or may fit after other tasks were placed. */
  readonly hosts: Room[];
  /** True if a rule about other Pods keeps the task from one of the hosts. */
  isRuled: boolean;
  /** The agents to try again soon, because no event will announce the end of their obstacle. */
  readonly recheck: AgentId[];
}

interface SampleOptions {
  readonly group: TaskGroup;
  readonly size: number;
  /** Tests for obstacles beyond the fit checks, such as quota. No event announces their end. */
  readonly isAllowed: (host: Room) => boolean;
  readonly sample: Sample;
}

/**
 * Adds rooms to the sample until `size` of them are good. Two kinds of agent are added but do not count:
 * - A last choice. It has a soft taint, a Pod that the task prefers to avoid, or scarce devices that the
 *   task would not use, or it has refused or failed the job before.
 * - An agent whose devices are all free, if the task needs only some. The search must go on until it has
 *   found the few partly used agents.
 */
export function sampleHosts(
  rooms: Iterable<Room>,
  simulation: Simulation<Room>,
  { group, size, isAllowed, sample }: SampleOptions,
): void {
  const context = simulation.contextOf(group);
  const scarce = simulation.scarceDevices;
  const isLastChoice = (agent: AgentId): boolean =>
    (context.rules?.nodePoints(agent) ?? 0) < 0 ||
    (context.rules?.podPoints(agent) ?? 0) < 0 ||
    unusedDevices(scarce, agent, group) > 0 ||
    failuresOn(context, agent) > 0 ||
    context.refusals?.has(agent) === true;
  let good = 0;
  for (const host of rooms) {
    const failed = failedCheck(host, context, CHECKS);
    const needsRecheck = failed ? failed.name === 'RecentRefusal' : !isAllowed(host);
    if (needsRecheck) {
      sample.recheck.push(host.agent.id);
      continue;
    }
    // A rule about other Pods may allow the host once other tasks are placed, so such a host is kept.
    if (failed !== undefined && failed.reads !== 'otherPods') continue;
    sample.hosts.push(host);
    if (failed !== undefined) sample.isRuled = true;
    else if (!isLastChoice(host.agent.id) && !breaksWholeAgent(host, group)) good += 1;
    if (good === size) break;
  }
}
