import { fits } from '../../model/fit/reference.ts';
import { backedByBorrowers, placing, seenBy } from '../../model/fit/room.ts';
import {
  type LivePod,
  matches,
  type PreemptionRecord,
  waitingCount,
} from '../../model/observed/cluster.ts';
import {
  activeTasks,
  dropping,
  isBackingOff,
  openRecords,
  type Scene,
  type SharedJob,
} from '../../model/observed/scene.ts';
import { entitlements } from '../../model/shares/entitlements.ts';
import type { View } from '../../model/shares/standings.ts';

/** Returns the scene after terminating Pods have ended and older records have been carried out. */
function afterOlderRecords(whole: Scene, added: readonly PreemptionRecord[]): Scene {
  const older = whole.jobs.flatMap((job) =>
    openRecords(job)
      .filter(({ id }) => added.every((record) => record.id !== id))
      .map((record) => ({ job, record })),
  );
  const isDoomed = (pod: LivePod): boolean =>
    older.some(({ record }) => record.victims.some(({ uid }) => uid === pod.uid));
  const doomed = whole.pods.filter((pod) => isDoomed(pod) && pod.state === 'running');
  const budgets = whole.budgets.map((budget) => ({
    ...budget,
    allowed: budget.allowed - doomed.filter(({ labels }) => matches(budget.labels, labels)).length,
  }));
  let scene = dropping(
    { ...whole, budgets },
    (pod) => isDoomed(pod) || pod.state === 'terminating',
  );
  const started = new Set<LivePod>();
  for (const { job, record } of older) {
    // The tasks of a framework have no numbers.
    const isNew = ({ name }: LivePod) =>
      (whole.createdMs.get(name) ?? 0) >= Date.parse(record.startedAt);
    const task = activeTasks(scene, job).find((pod) =>
      job.framework
        ? pod.node === record.agent && isNew(pod) && !started.has(pod)
        : pod.instance === record.instance,
    );
    if (task) started.add(task);
    else scene = placing(scene, job, record.agent);
  }
  return scene;
}

/** Adds a task for each place that another job accumulates. */
function withAccumulations(scene: Scene, taker: SharedJob): Scene {
  let filled = scene;
  for (const job of scene.jobs)
    for (const node of job === taker ? [] : job.places)
      if (waitingCount(filled, job) > 0) filled = placing(filled, job, node);
  return filled;
}

/** Yields the scene, and then the scene after waiting tasks have taken free room, in every order. */
function* withRivals(scene: Scene, taker: SharedJob, depth: number): Generator<Scene> {
  yield scene;
  for (const job of depth === 0 ? [] : scene.jobs) {
    if (waitingCount(scene, job) <= (job === taker ? 1 : 0) || isBackingOff(scene, job)) continue;
    const seen = seenBy(job.tier === 'production' ? backedByBorrowers(scene) : scene, job);
    for (const agent of scene.agents)
      if (fits(seen, job, agent))
        yield* withRivals(placing(scene, job, agent.name), taker, depth - 1);
  }
}

/** The maximum number of waiting tasks that are assumed to take free room first. */
const MAX_RIVALS = 3;

/**
 * Yields the views in which the operator may have decided on the `added` records, the plainest
 * first. It may not have noticed the latest changes of demand and settings, and it may have
 * promised accumulated or free room to other tasks.
 */
export function* viewsOf(
  whole: Scene,
  recent: readonly Scene[],
  taker: SharedJob,
  added: readonly PreemptionRecord[],
): Generator<View> {
  const settled = afterOlderRecords(whole, added);
  for (const then of [whole, ...recent]) {
    const entitled = entitlements(then);
    const plain = { ...settled, roles: then.roles, quotas: then.quotas, agents: then.agents };
    for (const start of new Set([plain, withAccumulations(plain, taker)]))
      for (const scene of withRivals(start, taker, MAX_RIVALS)) yield { scene, entitled };
  }
}
