import { isWithin, perResource, type Resource, sum } from '../facts/amounts.ts';
import { reservationsOn } from '../fit/books.ts';
import { type Agent, type LivePod, poolOf } from '../observed/cluster.ts';
import type { Scene } from '../observed/scene.ts';
import type { Demand } from './entitlements.ts';
import { classOf, type Size, type TaskClass, totalOf } from './taskClasses.ts';

// What the roles of one pool divide, and which tasks they ask it for.
// Source: docs/concepts/sharing.md, "How the fair share is computed".

/** Tasks of one job that run in the same pool, or that wait. */
export interface Tasks extends TaskClass {
  readonly role: string;
  readonly tolerates: readonly string[];
  /** Set for a task that runs, and for an idle Reservation. */
  readonly node?: string;
  /** How many of the tasks count in each pool. */
  readonly inPools: ReadonlyMap<string, number>;
}

const isClosed = ({ isReady, isCordoned }: Agent): boolean => isCordoned || !isReady;
const isOpenToAll = (agent: Agent): boolean => !isClosed(agent) && agent.taints.length === 0;

export const hasShare = ({ task, state }: LivePod): boolean =>
  task !== undefined && state !== 'lost';

/** Returns a node's resources without foreign Pods, lost tasks, and Reservations that await quota. */
export const usableOn = (scene: Scene, agent: Agent): Size =>
  perResource((name) => {
    const others = scene.pods.filter((pod) => pod.node === agent.name && !hasShare(pod));
    const taken =
      sum(others, ({ amounts }) => amounts[name]) +
      sum(reservationsOn(scene, agent.name, name), ({ withheld }) => withheld);
    return Math.max(0, (agent.allocatable[name] ?? 0) - taken);
  });

/**
 * A closed node counts with its tasks. Tainted nodes count with their tasks and with all that tolerate
 * them, up to their size. In a pool whose tasks all tolerate them, they count in full.
 */
function capacityOf(
  scene: Scene,
  agents: readonly Agent[],
  all: readonly Tasks[],
  isPool: boolean,
) {
  const groups = Map.groupBy(agents, (agent) => isClosed(agent) || agent.taints.join());
  const parts = Array.from(groups.values(), (alike) => {
    const admits = ({ tolerates }: Tasks): boolean =>
      alike.every(
        (agent) => !isClosed(agent) && agent.taints.every((key) => tolerates.includes(key)),
      );
    const whole = perResource((name) => sum(alike, (agent) => usableOn(scene, agent)[name]));
    if (alike.every(isOpenToAll) || (isPool && all.length > 0 && all.every(admits))) return whole;
    const wanted = totalOf(
      all.filter((tasks) => admits(tasks) || alike.some(({ name }) => name === tasks.node)),
    );
    return perResource((name) => Math.min(whole[name], wanted[name]));
  });
  return perResource((name) => sum(parts, (part) => part[name]));
}

const reservationsIn = (scene: Scene, agents: readonly Agent[], name: Resource) =>
  agents.filter(isOpenToAll).flatMap((agent) => reservationsOn(scene, agent.name, name));

/** Nobody can reclaim the idle part of a Reservation, so it counts as a production task of its role. */
export const idleTasks = (scene: Scene): readonly Tasks[] =>
  [...Map.groupBy(scene.agents.filter(isOpenToAll), (agent) => poolOf(agent).name)].flatMap(
    ([pool, agents]) =>
      [...new Set(scene.pools.map(({ role }) => role))].flatMap((role) => {
        const amounts = perResource((name) =>
          sum(reservationsIn(scene, agents, name), (each) => (each.role === role ? each.idle : 0)),
        );
        const count = Number(Object.values(amounts).some(Boolean));
        const [node, inPools] = [agents[0]?.name ?? '', new Map([[pool, count]])];
        return {
          ...classOf({ tier: 'production', amounts }, count),
          role,
          tolerates: [],
          node,
          inPools,
        };
      }),
  );

/** Returns the demand of these tasks for the agents of one pool, or of a cluster without Pools. */
export const demandFor = (
  scene: Scene,
  agents: readonly Agent[],
  all: readonly Tasks[],
  isPool: boolean,
): Demand => ({
  capacity: capacityOf(scene, agents, all, isPool),
  reservedFor: (path) =>
    perResource((name) =>
      sum(reservationsIn(scene, agents, name), ({ role, inEffect }) =>
        isWithin(role, path) ? inEffect : 0,
      ),
    ),
  classesOf: (role) => all.filter((tasks) => tasks.role === role),
});
