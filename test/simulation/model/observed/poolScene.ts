import { isWithin, perResource, sum } from '../facts/amounts.ts';
import type { NodePool } from '../facts/nodePools.ts';
import { quotasIn } from '../facts/quotaRules.ts';
import { nodeFaults } from '../fit/reference.ts';
import { domainOf } from '../fit/room.ts';
import { copies } from '../shares/taskClasses.ts';
import { type Agent, type LivePod, poolOf } from './cluster.ts';
import { quorum, type Scene, type SharedJob } from './scene.ts';

// The pools of a scene, and which of them a job can use.

const sortKey = ({ name }: NodePool): string => (name === 'default' ? '' : name);

/** Returns the pools that have nodes, in the order in which a job without a list tries them. */
export const poolsIn = ({ agents }: Scene): readonly NodePool[] =>
  [...new Map(agents.map(poolOf).map((pool) => [pool.name, pool])).values()].toSorted(
    (left, right) => left.order - right.order || (sortKey(left) < sortKey(right) ? -1 : 1),
  );

export const poolAt = ({ agents }: Scene, node: string): NodePool =>
  poolOf(agents.find(({ name }) => name === node));

export const agentsIn = (agents: readonly Agent[], pool: string): readonly Agent[] =>
  agents.filter((agent) => poolOf(agent).name === pool);

export const isProduction = ({ task }: LivePod): boolean => task?.tier === 'production';

const placesOnAgent = (agent: Agent, job: SharedJob): number =>
  nodeFaults(job, agent).length > 0
    ? 0
    : copies(
        job.amounts,
        perResource((name) => agent.allocatable[name] ?? 0),
      );

/** Counts the tasks of a job that would fit on the agents if they were empty. A gang uses one domain. */
export const placesOn = (agents: readonly Agent[], job: SharedJob): number =>
  Math.max(
    0,
    ...Array.from(Map.groupBy(agents, (agent) => domainOf(job, agent)).values(), (domain) =>
      sum(domain, (agent) => placesOnAgent(agent, job)),
    ),
  );

/** Returns the pools in which the job could run if it were alone, in the order in which it tries them. */
export const usablePools = (scene: Scene, job: SharedJob): readonly string[] =>
  (job.poolList ?? poolsIn(scene).map(({ name }) => name)).filter(
    (pool) =>
      placesOn(agentsIn(scene.agents, pool), job) >= quorum(job) &&
      quotasIn(scene.quotas, pool).every(
        ({ role, limits }) =>
          !isWithin(job.role, role) || copies(job.amounts, limits) >= quorum(job),
      ),
  );

/** Whether a relabelled node or a changed Pool has put the members of a gang in several pools. */
export const isSplit = (scene: Scene, job: SharedJob): boolean =>
  job.gang !== undefined &&
  new Set(
    scene.pods.flatMap(({ task, node }) =>
      task?.job === job.name ? poolAt(scene, node).name : [],
    ),
  ).size > 1;
