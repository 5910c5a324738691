import { isSilent } from '../../frameworkJobs.ts';
import { isWithin, namesIn, perResource, sum } from '../facts/amounts.ts';
import type { Quota } from '../facts/quotaRules.ts';
import {
  type Agent,
  type Cluster,
  type Labels,
  matches,
  ownerOf,
  poolOf,
  waitingCount,
} from '../observed/cluster.ts';
import {
  activeTasks,
  branch,
  dropping,
  nextCount,
  policyBetween,
  quorum,
  type Scene,
  type SharedJob,
} from '../observed/scene.ts';
import { freeOn } from './books.ts';
import { burstOf, isFollowing } from './bursts.ts';
import { fits, outranks, without, withTask } from './reference.ts';

// Extends the answer of `reference.ts` to "does a task fit?" to lent guarantees and to gangs.

/** A guarantee is lent as far up the tree as reclaim is on without a gap, but not against a budget, nor to a fragile step. */
export const mayBorrow = (
  scene: Scene,
  task: { role: string; tier: string; labels: Labels; isFragile?: boolean | undefined },
  lender: string,
): boolean =>
  task.tier === 'preemptible' &&
  !task.isFragile &&
  !scene.budgets.some((budget) => !budget.allowsAll && matches(budget.labels, task.labels)) &&
  !isWithin(task.role, lender) &&
  policyBetween(scene, task.role, lender).reclaim !== 'Never' &&
  branch(lender, task.role)
    .slice(0, -2)
    .every((path) => scene.roles.get(path)?.policy.reclaim !== 'Never');

const onlyLimits = ({ pools = {}, ...quota }: Quota): Quota => ({
  ...quota,
  guarantees: {},
  pools: Object.fromEntries(
    Object.entries(pools).map(([name, { limits }]) => [name, { limits, guarantees: {} }]),
  ),
});

export const hasGuarantee = ({ guarantees }: Quota): boolean => namesIn(guarantees).length > 0;

/** Returns the scene without the guarantees that the job may occupy, except those of the `kept` roles. */
export const withLentTo = (scene: Scene, job: SharedJob, kept: readonly string[] = []): Scene => ({
  ...scene,
  quotas: scene.quotas.map((quota) =>
    mayBorrow(scene, job, quota.role) && !kept.includes(quota.role) ? onlyLimits(quota) : quota,
  ),
});

/** Returns the scene without the guarantees that are lent anew to the job: none in which a silent framework waits. */
export const seenBy = (scene: Scene, job: SharedJob): Scene =>
  withLentTo(scene, job, silentRoles(scene));

export const silentRoles = (scene: Scene): readonly string[] =>
  scene.jobs.flatMap((job) =>
    isSilent(job.framework) && waitingCount(scene, job) > 0 ? job.role : [],
  );

/**
 * A limit keeps room for the guarantee of a sub-role in a pool, also while a role outside the limit
 * borrows that guarantee. Returns the scene without such borrowers, if there are any.
 * Source: docs/concepts/pools.md.
 */
export function afterReclaims(scene: Scene, job: SharedJob): readonly Scene[] {
  const [top = ''] = job.role.split('/');
  const lenders = scene.quotas.filter(({ role, pools }) => pools && role.startsWith(`${top}/`));
  if (lenders.length === 0) return [];
  const borrowers = scene.pods.filter((pod) => {
    const owner = ownerOf(scene, pod);
    if (owner === undefined || isWithin(owner.role, top)) return false;
    const pool = poolOf(scene.agents.find(({ name }) => name === pod.node)).name;
    return lenders.some(({ role, pools }) => pools?.[pool] && mayBorrow(scene, owner, role));
  });
  return borrowers.length > 0 ? [without(scene, borrowers)] : [];
}

/** Returns the gang's domains on these agents: the pool, and the value of its topology key. */
export const domainsOf = (scene: Scene, job: SharedJob, agents: readonly string[]) =>
  new Set(
    scene.agents.filter(({ name }) => agents.includes(name)).map((agent) => domainOf(job, agent)),
  );

export const domainOf = ({ gang }: SharedJob, agent: Agent): string =>
  gang === undefined ? '' : `${poolOf(agent).name} ${agent.labels[gang.topologyKey ?? '']}`;

/** Whether the job's next task, or all tasks that its gang lacks, fit on these agents. */
export function hasRoom(
  scene: Scene,
  job: SharedJob,
  agents = scene.agents,
  count = nextCount(scene, job),
): boolean {
  const used = activeTasks(scene, job).map(({ node }) => node);
  const domains = domainsOf(scene, job, used.length > 0 ? used : agents.map(({ name }) => name));
  return [...domains].some((domain) => {
    let cluster: Cluster = seenBy(scene, job);
    let lacking = count;
    for (const agent of agents.filter((candidate) => domainOf(job, candidate) === domain))
      for (; lacking > 0 && fits(cluster, job, agent); lacking -= 1)
        cluster = withTask(cluster, job, agent);
    return lacking === 0;
  });
}

/** Returns the scene with one more task of the job on the agent, whether or not it fits. */
export function placing(scene: Scene, job: SharedJob, node: string): Scene {
  const agent = scene.agents.find(({ name }) => name === node);
  return agent === undefined ? scene : { ...scene, pods: withTask(scene, job, agent).pods };
}

/**
 * Returns the scene with the room that is accumulated against the job. A hold is what is free on
 * its agent, up to the size of the instance, and counts as consumed.
 */
export function withAccumulatedRoom(scene: Scene, job: SharedJob): Scene {
  let held = scene;
  for (const other of scene.jobs) {
    if (other.name === job.name || outranks(job, other) || waitingCount(scene, other) <= 0)
      continue;
    if (isFollowing(scene, other)) continue;
    for (const agent of other.places.flatMap((place) =>
      scene.agents.filter(({ name }) => name === place),
    )) {
      const before = held;
      const amounts = perResource((name) =>
        Math.min(other.amounts[name] ?? 0, freeOn(before, agent, name).unreserved),
      );
      held = placing(held, { ...other, amounts }, agent.name);
    }
  }
  return held;
}

/**
 * Returns the scene with the room of borrowers as one more, empty agent. That room comes back, so it
 * backs a lent guarantee as free room does. A task counts only if every lender can reclaim it.
 */
export function backedByBorrowers(scene: Scene): Scene {
  const lenders = scene.quotas.filter(hasGuarantee);
  if (lenders.some(({ role }) => silentRoles(scene).includes(role))) return scene;
  const borrowers = scene.pods.filter(
    ({ task, node, state, labels, isFragile }) =>
      task !== undefined &&
      state === 'running' &&
      scene.agents.some(({ name, isCordoned }) => name === node && !isCordoned) &&
      lenders.every(({ role }) => mayBorrow(scene, { ...task, labels, isFragile }, role)),
  );
  const allocatable = perResource((name) => sum(borrowers, ({ amounts }) => amounts[name]));
  const lent = { name: '', labels: {}, allocatable, isReady: true, isCordoned: false, taints: [] };
  return { ...scene, agents: [...scene.agents, lent] };
}

export const withoutGuarantees = (scene: Scene): Scene => ({
  ...scene,
  quotas: scene.quotas.map(onlyLimits),
});

/** Whether the job could not start even if it had the cluster to itself. */
export function isHopeless(scene: Scene, job: SharedJob): boolean {
  const alone = activeTasks(scene, job).length > 0 ? { ...job, gang: undefined } : job;
  const empty = { ...withoutGuarantees(scene), pods: [], jobs: [job] };
  return job.instances < quorum(alone) || !hasRoom(empty, alone);
}

/**
 * Returns the scene after the ad-hoc tasks of all other jobs have ended. The job's own tasks stay,
 * because each frees the room of a whole instance at once: `judgeDue.ts` demands that room as free.
 */
export const afterAdhocTasks = (scene: Scene, job: SharedJob): Scene =>
  dropping(scene, (pod) => {
    const owner = ownerOf(scene, pod);
    // Nobody waits for the burst of another role.
    if (burstOf(owner) && owner?.role !== job.role) return false;
    // A framework counts as a service until one of its tasks has finished.
    if (owner?.framework && owner.finished === 0) return false;
    return pod.task?.job !== job.name && owner?.isAdhoc !== false;
  });
