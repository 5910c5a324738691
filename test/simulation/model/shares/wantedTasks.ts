import { isDeepStrictEqual } from 'node:util';
import { hasCode } from '../../../../common/model/causes/storedWaitCause.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { isSilent } from '../../frameworkJobs.ts';
import { isWithin, sum } from '../facts/amounts.ts';
import { quotasIn } from '../facts/quotaRules.ts';
import { fits, nodeFaults, withTask } from '../fit/reference.ts';
import { domainOf, withoutGuarantees } from '../fit/room.ts';
import {
  type Agent,
  type Cluster,
  type LivePod,
  matches,
  ownerOf,
  poolOf,
  waitingCount,
} from '../observed/cluster.ts';
import {
  activeTasks,
  cpus,
  dropping,
  hasUnknownDemand,
  quorum,
  type Scene,
  type SharedJob,
} from '../observed/scene.ts';
import { combinations } from './combinations.ts';
import { accepted } from './entitlements.ts';
import { hasShare, type Tasks, usableOn } from './poolSupply.ts';
import { classOf, classOfPod, copies } from './taskClasses.ts';

// Which tasks count as demand, and in which pools.
// Source: docs/concepts/sharing.md, docs/concepts/pools.md and docs/reference/framework-settings.md.

/** A running task counts in the pool where it runs. */
export const runningTasks = (scene: Scene): readonly Tasks[] =>
  scene.pods.filter(hasShare).flatMap((pod) => {
    const { task, node, amounts } = pod;
    const [owner, agent] = [ownerOf(scene, pod), scene.agents.find(({ name }) => name === node)];
    if (!task || !agent) return [];
    return {
      ...(owner ? classOfPod(owner, pod) : classOf({ tier: task.tier, amounts }, 1)),
      role: task.role,
      tolerates: owner?.tolerates ?? [],
      node,
      inPools: new Map([[poolOf(agent).name, 1]]),
    };
  });

const hasSizeOf = (job: SharedJob, pod: LivePod): boolean =>
  equalJson(classOfPod(job, pod).size, classOf(job, 1).size);

/** Returns these agents without tasks, quotas and Reservations. */
const emptyOn = (scene: Scene, agents: readonly Agent[]): Cluster => ({
  ...scene,
  agents: agents.map((agent) => ({ ...agent, allocatable: usableOn(scene, agent) })),
  pods: [],
  quotas: [],
  pools: [],
});

/** A gang needs one pool, and one value of its topology key. */
const domainsFor = (job: SharedJob, agents: readonly Agent[]): readonly (readonly Agent[])[] => [
  ...Map.groupBy(agents, (agent) => domainOf(job, agent)).values(),
];

/** Counts the tasks of a job that the agents could run if they had no other tasks, up to `enough`. */
function placesOn(scene: Scene, agents: readonly Agent[], job: SharedJob, enough: number): number {
  // Whether a task finds the Pods that it follows is left open: see `waysOfJob`.
  const alone = { ...job, affinity: [] };
  const counts = domainsFor(job, agents).map((domain) => {
    let cluster = emptyOn(scene, domain);
    if (job.ports.length + job.antiAffinity.length + job.maxPerValue.length === 0)
      return sum(cluster.agents, (agent) =>
        nodeFaults(job, agent).length > 0 ? 0 : copies(job.amounts, agent.allocatable),
      );
    for (const agent of cluster.agents)
      while (cluster.pods.length < enough && fits(cluster, alone, agent))
        cluster = withTask(cluster, alone, agent);
    return cluster.pods.length;
  });
  return Math.min(enough, Math.max(0, ...counts));
}

/** Counts how many of `waiting` further tasks could run on the agents beside the job's own. */
function runnableOn(scene: Scene, agents: readonly Agent[], job: SharedJob, waiting: number) {
  const own = scene.pods.filter(
    (pod) =>
      hasShare(pod) &&
      pod.task?.job === job.name &&
      (job.gang !== undefined || hasSizeOf(job, pod)) &&
      agents.some((agent) => agent.name === pod.node && nodeFaults(job, agent).length === 0),
  );
  const places = placesOn(scene, agents, job, Math.max(quorum(job), own.length + waiting));
  return places < quorum(job) ? 0 : Math.max(0, Math.min(waiting, places - own.length));
}

/** A waiting task counts in each pool in which it could run if its job were alone. A gang stays in its pool. */
function whileWaiting(scene: Scene, job: SharedJob, waiting: number): Tasks {
  const count = runnableOn(scene, scene.agents, job, waiting);
  const pools = Map.groupBy(scene.agents, (agent) => poolOf(agent).name);
  const members = job.gang ? activeTasks(scene, job) : [];
  const inPools = Array.from(pools, ([pool, agents]) => {
    const isAllowed = quotasIn(accepted(scene), pool).every(
      ({ role, limits }) => !isWithin(job.role, role) || copies(job.amounts, limits) >= quorum(job),
    );
    const isHome =
      members.length === 0 || members.some(({ node }) => agents.some(({ name }) => name === node));
    return [pool, isAllowed && isHome ? runnableOn(scene, agents, job, count) : 0] as const;
  });
  const { role, tolerates } = job;
  return { ...classOf(job, count), role, tolerates, inPools: new Map(inPools) };
}

/** Only its status shows that a job pauses or avoids nodes. That claim adds a reading, and removes none. */
const mayHoldBack = ({ status }: SharedJob): boolean =>
  (status.pending?.causes ?? []).some(
    (cause) => hasCode(cause, 'BackingOff', 'NextTry') || cause.detail === 'TaskFailed',
  ) || status.conditions?.some(({ reason }) => reason === 'GangBackOff') === true;

/** The ways in which some waiting tasks may count, from the most to the least. Specs and Pods do not always tell. */
type Ways = readonly (readonly Tasks[])[];

/** Mezzo assumes that a framework without REQUEST wants one more task, unless it has given up on it. */
function waysOfAssumedTask(scene: Scene, job: SharedJob): Ways {
  const { statedCpus } = job.framework ?? {};
  const amounts = { ...job.amounts, ...(statedCpus && { cpus: 1000 * statedCpus }) };
  const assumed = [whileWaiting(scene, { ...job, amounts }, 1)];
  const isSure =
    hasUnknownDemand(scene, job) && !isSilent(job.framework) && !('backOffs' in job.status);
  return isSure ? [assumed] : [assumed, []];
}

/** A REQUEST names no job, so its entries may count even if the framework's own tasks have all their places. */
function waysOfRequest(scene: Scene, job: SharedJob, waiting: number): Ways {
  const without = dropping(scene, ({ task }) => task?.job === job.name);
  const [most, least] = [whileWaiting(without, job, waiting), whileWaiting(scene, job, waiting)];
  return isDeepStrictEqual(most, least) ? [[most]] : [[most], [least]];
}

/** The newest Pods of a rollout may fit on no node. The older ones that wait are still demand. */
function waitingOfAnySize(scene: Scene, job: SharedJob, count: number): readonly Tasks[] {
  const newest = whileWaiting(scene, job, count);
  if (newest.count > 0 || job.gang || job.waitingSizes === undefined) return [newest];
  const bySize = Map.groupBy(job.waitingSizes, (amounts) => JSON.stringify(amounts));
  return Array.from(bySize.values(), (alike) =>
    whileWaiting(scene, { ...job, amounts: alike[0] ?? {} }, Math.min(count, alike.length)),
  );
}

function waysOfJob(scene: Scene, job: SharedJob): Ways {
  if (job.tier === 'revocable') return [[]];
  if (job.framework?.sendsNoRequest) return waysOfAssumedTask(scene, job);
  const waiting = Math.max(0, waitingCount(scene, job));
  if (job.framework) return waysOfRequest(scene, job, waiting);
  const isResizing = job.update && activeTasks(scene, job).some((pod) => !hasSizeOf(job, pod));
  const followsOthers = job.affinity.some(({ labels }) => !matches(labels, job.labels));
  const counts = [
    // The update may ask for an extra Pod before it stops an old one.
    isResizing ? waiting + 1 : waiting,
    followsOthers || mayHoldBack(job) ? 0 : waiting,
  ];
  return [...new Set(counts)].map((count) =>
    count > 0 ? waitingOfAnySize(scene, job, count) : [],
  );
}

/** Whether the minimums of all parts surely fit in an empty pool, within the limits. Large parts go first. */
function fitTogether(scene: Scene, parts: readonly SharedJob[], pool: string): boolean {
  const agents = scene.agents.filter((agent) => poolOf(agent).name === pool);
  const tasks = parts
    .flatMap((part) => Array.from({ length: quorum(part) }, () => part))
    .toSorted((left, right) => cpus(right) - cpus(left));
  return domainsFor(parts[0] as SharedJob, agents).some((domain) => {
    let cluster: Cluster = { ...emptyOn(scene, domain), quotas: withoutGuarantees(scene).quotas };
    return tasks.every((task) => {
      const agent = cluster.agents.find((each) => fits(cluster, task, each));
      if (agent) cluster = withTask(cluster, task, agent);
      return agent !== undefined;
    });
  });
}

/** The parts of a gang may count wherever each could run, or only where all could. */
function waysOfParts(scene: Scene, parts: readonly SharedJob[]): Ways {
  const all = parts.flatMap((part) => waysOfJob(scene, part)[0] ?? []);
  const pools = new Set(all.flatMap(({ inPools }) => [...inPools.keys()]));
  const shared = [...pools].filter(
    (pool) => !parts.some(mayHoldBack) && fitTogether(scene, parts, pool),
  );
  const joint = all.map((tasks) => {
    const inPools = new Map([...tasks.inPools].filter(([pool]) => shared.includes(pool)));
    return { ...tasks, inPools, count: inPools.size > 0 ? tasks.count : 0 };
  });
  return shared.length === pools.size ? [all] : [all, joint];
}

/** If a role has more uncertain jobs than this, only its most and its least demand are tried. */
const MAX_UNCERTAIN_JOBS = 3;

/** Returns for each role the ways in which its waiting tasks may count. */
export const waitingTasks = (scene: Scene): readonly Ways[] =>
  Array.from(Map.groupBy(scene.jobs, ({ role }) => role).values(), (ofRole) => {
    const units = Map.groupBy(ofRole, ({ partOf, name }) => partOf ?? name);
    const all = Array.from(units.values(), (jobs) =>
      jobs.length === 1 ? waysOfJob(scene, jobs[0] as SharedJob) : waysOfParts(scene, jobs),
    );
    return all.filter((ways) => ways.length > 1).length > MAX_UNCERTAIN_JOBS
      ? [0, -1].map((end) => all.flatMap((ways) => ways.at(end) ?? []))
      : combinations(all).map((chosen) => chosen.flat());
  });
