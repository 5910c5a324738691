import type { Cases } from '../../model/cases.ts';
import { withHoldsAgainst } from '../../model/fit/accumulated.ts';
import { canStart, type Demand, isFor } from '../../model/fit/demands.ts';
import { freeRoom, outranks } from '../../model/fit/reference.ts';
import {
  afterReclaims,
  backedByBorrowers,
  hasRoom,
  withAccumulatedRoom,
} from '../../model/fit/room.ts';
import {
  type Agent,
  type Cluster,
  type Job,
  type LivePod,
  waitingCount,
} from '../../model/observed/cluster.ts';
import { agentsIn, isSplit, poolAt, usablePools } from '../../model/observed/poolScene.ts';
import { type Rest, workloads } from '../../model/observed/restScene.ts';
import {
  activeTasks,
  heldPlaces,
  isBackingOff,
  nextCount,
  openRecords,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import type { View } from '../../model/shares/standings.ts';
import type { Past } from '../../swarm/judges/oracle.ts';

// The work that waits, as each reference sees it, and where it fits. All ask `model/fit/reference.ts`
// about a single task. They differ in the held room that they keep from the work.

export interface Waiting {
  readonly name: string;
  readonly job: Job;
  /** The subject of a finding, such as "a gang". */
  readonly who: string;
  /** What its status says. */
  readonly summary: string | undefined;
  /** Set if only this pool is asked for room. */
  readonly pool?: string;
  /** Whether the work can start in the cluster as it is. */
  readonly hasFreeRoom: () => boolean;
}

/** Work in a cluster at rest, with any features. */
export interface WaitingAtRest extends Waiting {
  readonly rest: Rest;
  readonly demand: Demand;
}

/** A job of the reference `untidy`. `cluster` has the holds that the job may not use. */
export interface WaitingByRank extends Waiting {
  readonly cluster: Cluster;
  /** Whether a fair share keeps these victims from the job's tier. */
  readonly isWithinShare: (job: Job, victims: readonly LivePod[]) => boolean;
}

/** The shares of a moment, and the evictions before it. */
export type SharedMoment = View & { readonly past: Pick<Past, 'evictions'> };

/** A job of the reference `sharing`. */
export interface WaitingForShare extends Waiting, SharedMoment {
  readonly job: SharedJob;
  /** The agents that it may use. */
  readonly agents: readonly Agent[];
  /** Whether it can start there after some change of the scene. */
  readonly fitsIn: (after: Scene) => boolean;
}

/** A job of the reference `pools`, and one of the pools that it can use. */
export interface WaitingInPool extends WaitingForShare {
  readonly pool: string;
  readonly cases: Cases;
}

function kindOf({ job, gang }: Demand): string {
  if (job.framework) return 'framework';
  if (job.tier === 'revocable') return 'borrower';
  return gang ? 'gang' : 'task';
}

export function waitingAtRest(rest: Rest, demand: Demand): WaitingAtRest {
  const { name, job } = demand;
  const { status } = workloads(rest.facts).find((workload) => isFor(workload, demand)) ?? {};
  return {
    name,
    job,
    who: `a ${kindOf(demand)}`,
    summary: status?.pending?.summary,
    hasFreeRoom: () => canStart(rest, demand),
    rest,
    demand,
  };
}

const named = (job: Job) => ({ name: job.name, summary: job.status.pending?.summary });

export const waitingByRank = (
  actual: Cluster,
  isWithinShare: WaitingByRank['isWithinShare'],
): readonly WaitingByRank[] =>
  actual.jobs
    .filter((job) => waitingCount(actual, job) > 0)
    .map((job) => {
      const cluster = withHoldsAgainst(actual, job);
      const hasFreeRoom = (): boolean => freeRoom(cluster, job) !== undefined;
      return { ...named(job), job, who: 'a task', hasFreeRoom, cluster, isWithinShare };
    });

/** Returns the agents on which no preemption holds room for another job. */
const unheldAgents = (scene: Scene, job: SharedJob): readonly Agent[] =>
  scene.agents.filter(({ name }) =>
    scene.jobs.every(
      (other) => other === job || openRecords(other).every(({ agent }) => agent !== name),
    ),
  );

/** Only one gang accumulates at a time, and no gang starts without accumulating its places. */
const awaitsOtherGang = (scene: Scene, job: SharedJob): boolean =>
  nextCount(scene, job) > 1 &&
  scene.jobs.some(
    (other) => other !== job && other.gang && other.places.length > 0 && !outranks(job, other),
  );

/** Returns the job as waiting work, unless it backs off or awaits another gang. */
export function waitingForShare(moment: SharedMoment, job: SharedJob): readonly WaitingForShare[] {
  const { scene } = moment;
  if (isBackingOff(scene, job) || awaitsOtherGang(scene, job)) return [];
  const who = nextCount(scene, job) > 1 ? 'a gang' : 'an instance';
  const agents = unheldAgents(scene, job);
  const fitsIn = (after: Scene): boolean => {
    const held = withAccumulatedRoom(after, job);
    return hasRoom(job.tier === 'production' ? backedByBorrowers(held) : held, job, agents);
  };
  return [{ ...moment, ...named(job), job, who, agents, fitsIn, hasFreeRoom: () => fitsIn(scene) }];
}

function waitingInPool(moment: SharedMoment, job: SharedJob, pool: string) {
  const { scene } = moment;
  const agents = agentsIn(unheldAgents(scene, job), pool);
  // The rollout of a guest keeps the room of an old Pod, as an accumulating workload does.
  const jobs = scene.jobs.map((other) => ({
    ...other,
    places: other.isGuest ? heldPlaces(other) : other.places,
  }));
  const fitsIn = (after: Scene): boolean =>
    [after, ...afterReclaims(after, job)].every((each) =>
      hasRoom(withAccumulatedRoom({ ...each, jobs }, job), job, agents),
    );
  const hasFreeRoom = (): boolean => fitsIn(scene);
  return { ...moment, ...named(job), job, who: 'a job', pool, agents, fitsIn, hasFreeRoom };
}

function excuseFor(scene: Scene, job: SharedJob): string | undefined {
  if (awaitsOtherGang(scene, job)) return 'another gang gathers';
  return isSplit(scene, job) ? 'a gang runs in several pools' : undefined;
}

/** Returns the job once for each pool in which it could start. A gang stays with its members. */
export function waitingInPools(
  moment: SharedMoment,
  job: SharedJob,
  cases: Cases,
): readonly WaitingInPool[] {
  const { scene } = moment;
  const excuse = excuseFor(scene, job);
  cases.note('room in a pool is due', excuse);
  if (excuse || isBackingOff(scene, job)) return [];
  const [member] = job.gang ? activeTasks(scene, job) : [];
  return usablePools(scene, job)
    .filter((pool) => member === undefined || poolAt(scene, member.node).name === pool)
    .map((pool) => ({ ...waitingInPool(moment, job, pool), cases }));
}
