import type { Cases } from '../../model/cases.ts';
import { isWithin, sum } from '../../model/facts/amounts.ts';
import type { NodePool } from '../../model/facts/nodePools.ts';
import { quotasIn } from '../../model/facts/quotaRules.ts';
import { hasRoom, placing } from '../../model/fit/room.ts';
import { isActive } from '../../model/observed/cluster.ts';
import { agentsIn, poolAt, poolsIn, usablePools } from '../../model/observed/poolScene.ts';
import { heldPlaces, type Scene, type SharedJob, waitingJobs } from '../../model/observed/scene.ts';
import { NOTICE_MS, type Past, type SharingOracle } from '../../swarm/judges/oracle.ts';

/** Returns the pools that the job tries before that of the node, in steps of equal rank. */
function earlierSteps(scene: Scene, job: SharedJob, node: string): readonly NodePool[][] {
  const rankOf = ({ name, order }: NodePool): number => job.poolList?.indexOf(name) ?? order;
  const usable = usablePools(scene, job);
  const earlier = poolsIn(scene).filter(
    (pool) => usable.includes(pool.name) && rankOf(pool) < rankOf(poolAt(scene, node)),
  );
  return [...Map.groupBy(earlier, rankOf).values()];
}

const mayOffer = (scene: Scene): boolean => waitingJobs(scene).some(({ framework }) => framework);

/** Whether room may be held or offered. The operator records no hold on the room of a Pod that ends anyway. */
const mayHoldRoom = (scene: Scene, launched: SharedJob): boolean =>
  !scene.pods.every(isActive) ||
  mayOffer(scene) ||
  scene.jobs.some(
    (job) =>
      job.update !== undefined ||
      (heldPlaces(job).length > 0 && !(job.gang && job.name === launched.name && isFresh(job))),
  );

/** A gang holds its places whenever it starts. They are fresh if it has not waited for them. */
const isFresh = ({ status, waitsSinceMs }: SharedJob): boolean =>
  status.preemptions === undefined &&
  Date.parse(status.gathering?.since ?? '') <= waitsSinceMs + NOTICE_MS;

/**
 * Returns an earlier pool that had room at a launch. Pods are not created in the order of the
 * decisions, so the room must exist beside all tasks of the moments before and after.
 */
function skippedPool(past: Past, launch: Past['launches'][number]): NodePool | undefined {
  const { job, node, scene, recent = [] } = launch;
  const isNear = (atMs: number): boolean => Math.abs(atMs - scene.nowMs) <= NOTICE_MS;
  const earlier = earlierSteps(scene, job, node).flat();
  const later = past.launches
    .slice(past.launches.indexOf(launch) + 1)
    .filter((other) => isNear(other.scene.nowMs));
  const scenes = [scene, ...recent, ...later.map((other) => other.scene)];
  const isUnsettled =
    past.edits.some(({ change, atMs }) => change?.kind !== 'job' && isNear(atMs)) ||
    past.finishedMs.some(isNear) ||
    past.leaderSinceMs >= scene.nowMs - 2 * NOTICE_MS ||
    (job.gang !== undefined && !isNear(job.waitsSinceMs)) ||
    scenes.some((other) => mayHoldRoom(other, job));
  if (earlier.length === 0 || job.framework || isUnsettled) return undefined;
  const fullest = later
    .filter((other) => !job.gang || other.job.name !== job.name)
    .reduce((filled, other) => placing(filled, other.job, other.node), scene);
  return earlier.find(({ name }) =>
    [scene, fullest].every((state) => hasRoom(state, job, agentsIn(scene.agents, name))),
  );
}

/** A task takes the first of its pools that has room, and a later one only after the fallback time. */
export const order = (cases: Cases): SharingOracle => ({
  *onLaunch({ scene, past, job, pod }) {
    if (earlierSteps(scene, job, pod.node).length === 0) return;
    const own = job.framework && 'a framework chooses its pool';
    cases.note('order of pools', own ?? (mayOffer(scene) ? 'room may be offered' : undefined));
    cases.note('fallback time', own);
    if (own) return;
    const created = past.edits.find(
      ({ change }) => change?.kind === 'job' && change.name === job.name,
    );
    if (created === undefined || past.reconfiguredMs > created.atMs - NOTICE_MS) return;
    const mayRefuse = ({ name }: NodePool): boolean =>
      quotasIn(scene.quotas, name).some(
        ({ role, limits }) => isWithin(job.role, role) && Object.keys(limits).length > 0,
      );
    const waitMs = sum(earlierSteps(scene, job, pod.node), (step) =>
      Math.max(...step.map((pool) => (mayRefuse(pool) ? 0 : pool.fallbackMs))),
    );
    // The start of a wait is stored in whole seconds.
    if (scene.nowMs - created.atMs < waitMs - 1000)
      yield 'a task falls back to a later pool too early';
  },

  *onState({ scene, past }) {
    for (const launch of past.launches) {
      const ageMs = scene.nowMs - launch.scene.nowMs;
      const pool =
        ageMs > NOTICE_MS && ageMs < 3 * NOTICE_MS ? skippedPool(past, launch) : undefined;
      if (pool === undefined) continue;
      const detail = `it started on ${launch.node} ${ageMs / 1000} s ago, when pool ${pool.name} had room`;
      yield { kind: 'a task skips an earlier pool', job: launch.job, seconds: 0, detail };
    }
  },
});
