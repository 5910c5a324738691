import { isDeepStrictEqual } from 'node:util';
import { equalJson } from '../../../../common/model/hash.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { onlyReclaims } from '../../frameworkJobs.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { appOf, GangController } from '../../training/story/gangController.ts';
import { RACK } from '../../training/story/gangPlan.ts';
import { copiesIn, perResource, RESOURCES, readAmounts } from '../facts/amounts.ts';
import { chargedScene } from '../observed/chargedScene.ts';
import {
  type Agent,
  type Cluster,
  type Job,
  type LivePod,
  matches,
  ownerOf,
  poolOf,
  waitingCount,
} from '../observed/cluster.ts';
import { forBorrowers, type Rest, workloads } from '../observed/restScene.ts';
import { retryWaitOf } from '../observed/retries.ts';
import {
  activeTasks,
  nextCount,
  type Scene,
  type SharedJob,
  waitingJobs,
} from '../observed/scene.ts';
import { hasPlainShares } from '../shares/plainShares.ts';
import { isKeptFromTier } from '../shares/standings.ts';
import { viewsOf } from '../shares/viewsOf.ts';
import { withHoldsOfOthers } from './accumulated.ts';
import { freeOn } from './books.ts';
import {
  arePeers,
  gradeOf,
  isExemptFromDefault,
  isKeptWithinShare,
  reportsBudget,
  reportsKeptVictim,
  SPARE,
} from './essential.ts';
import { fits, meetsRefusedLimit, outranks, without, withTask } from './reference.ts';
import { afterReclaims, seenBy } from './room.ts';

/** The tasks that a job or gang must start together. */
export interface Demand {
  readonly name: string;
  readonly job: SharedJob;
  readonly tasks: readonly SharedJob[];
  /** Set for a gang. It needs one pool and one value of this label, those of its members on `nodes`. */
  readonly gang?: { readonly label: string; readonly nodes: readonly string[] };
  /** The nodes that a retry may not use yet. */
  readonly avoided?: readonly string[];
  /** Set for a retry that has passed over free room. Its rank gives it no accumulated room. */
  readonly takesOnlyFreeRoom?: boolean;
}

export function demandOf(scene: Scene, job: SharedJob): Demand {
  const nodes = activeTasks(scene, job).map(({ node }) => node);
  const [length, { sizes = [] }] = [nextCount(scene, job), job];
  // A rollout may leave Pods of several sizes to a gang that needs them all.
  const isMixed = sizes.length === length && sizes.some((size) => !equalJson(size, job.amounts));
  const tasks = isMixed
    ? sizes.map((amounts) => ({ ...job, amounts }))
    : Array.from({ length }, () => job);
  return {
    name: job.name,
    job,
    tasks,
    ...(job.gang && { gang: { label: job.gang.topologyKey ?? '', nodes } }),
  };
}

/** A whole gang may still want an elastic worker. A late part has no Pod, so sizes come from the plan. */
function demandOfParts({ jobs }: Scene, gang: GangController): readonly Demand[] {
  const { name, plan, missing } = gang;
  const job = jobs.find((other) => other.name.startsWith(name));
  const elastic = gang.parts.filter((part) =>
    gang.gated.some((pod) => jobNameOf(pod) === appOf(plan, part)),
  );
  const parts = missing.length > 0 ? missing : elastic.slice(0, 1);
  if (job === undefined || parts.length === 0 || gang.awaitsOldPod) return [];
  const tasks = parts.map(({ cpus, gpus = 0, nodeSelector }) => ({
    ...job,
    amounts: { ...job.amounts, ...readAmounts({ cpus, gpus }) },
    nodeSelector,
  }));
  const nodes = gang.placed.map(({ spec }) => spec.nodeName ?? '');
  return [{ name, job, tasks, gang: { label: plan.needsOneRack ? RACK : '', nodes } }];
}

export const isPart = ({ run }: Rest, { name }: Job): boolean =>
  run.gangs.has(name.split('-')[0] ?? '');

function withRetryWait(rest: Rest, demand: Demand): Demand {
  const wait = demand.gang ? undefined : retryWaitOf(rest, demand.job);
  if (wait === undefined) return demand;
  const job = wait.hasPassedRoom ? { ...demand.job, mayPreempt: false } : demand.job;
  return { ...demand, job, avoided: wait.avoided, takesOnlyFreeRoom: wait.hasPassedRoom };
}

/** Returns all work that waits. A gang that needs the instance of a stuck Pod asks for nothing. */
export function demandsOf(rest: Rest): readonly Demand[] {
  const { run, scene } = rest;
  return [
    ...waitingJobs(scene)
      .filter((job) => !isPart(rest, job) && nextCount(scene, job) <= waitingCount(scene, job))
      .map((job) => withRetryWait(rest, demandOf(scene, job))),
    ...[...run.gangs.values()].flatMap((gang) =>
      gang.gated.length > 0 ? demandOfParts(scene, gang) : [],
    ),
  ];
}

export const isFor = (workload: KubeObject, { name }: Demand): boolean =>
  recordedJobOf(workload)?.startsWith(name) === true;

/**
 * Adds the room and quota that are accumulated for other work. A gang holds at most the size of its
 * largest part.
 */
function withHolds(rest: Rest, scene: Scene, { name, job, takesOnlyFreeRoom }: Demand): Scene {
  const accumulatingJobs = workloads(rest.facts).flatMap((workload) => {
    const { gathering } = workload.status ?? {};
    if (gathering === undefined) return [];
    // A service that lacks no instance may accumulate for an extra one.
    const owner = [...demandsOf(rest), ...scene.jobs.map((other) => demandOf(scene, other))].find(
      (other) => isFor(workload, other),
    );
    if (!owner || owner.name === name) return [];
    if (outranks(job, owner.job) && !takesOnlyFreeRoom) return [];
    const amounts = perResource((unit) =>
      Math.max(...owner.tasks.map((task) => task.amounts[unit] ?? 0)),
    );
    const places = (gathering.places ?? []).flatMap((place) =>
      Array.from(decodeIndexRanges(place.instances), () => place),
    );
    return { ...owner.job, amounts, status: { gathering: { ...gathering, places } } };
  });
  return { ...scene, pods: withHoldsOfOthers({ ...scene, jobs: accumulatingJobs }, job).pods };
}

/** Tries every assignment of the tasks to the agents, once. Equal tasks take the first agent that fits. */
function fitTogether(start: Cluster, tasks: readonly Job[], agents: readonly Agent[]): boolean {
  const kinds = tasks.map((task) => tasks.findIndex((other) => isDeepStrictEqual(other, task)));
  const tried = new Set<string>();
  const fitRest = (cluster: Cluster, placed: readonly string[]): boolean => {
    const [at, assignment] = [placed.length, placed.toSorted().join()];
    const task = tasks[at];
    if (task === undefined) return true;
    if (tried.has(assignment)) return false;
    tried.add(assignment);
    return agents
      .filter((agent) => fits(cluster, task, agent))
      .slice(0, task === tasks[at + 1] ? 1 : Infinity)
      .some((agent) =>
        fitRest(withTask(cluster, task, agent), [...placed, `${kinds[at]} ${agent.name}`]),
      );
  };
  const hasEnough = RESOURCES.every((name) => {
    const free = agents.map((agent) => freeOn(start, agent, name, tasks[0]?.role ?? ''));
    const total = free.reduce((all, each) => all + Math.max(0, each.reserved + each.unreserved), 0);
    return tasks.reduce((all, { amounts }) => all + (amounts[name] ?? 0), 0) <= total;
  });
  return hasEnough && fitRest(start, []);
}

/** Whether the demand can start on these agents of `scene`, which may differ from the real one. */
export function canStart(
  rest: Rest,
  demand: Demand,
  scene = rest.scene,
  isUsable = (_agent: Agent) => true,
): boolean {
  return [scene, ...afterReclaims(scene, demand.job)].every((each) =>
    fitsIn(rest, demand, each, isUsable),
  );
}

function fitsIn(rest: Rest, demand: Demand, scene: Scene, isUsable: (agent: Agent) => boolean) {
  const { job, tasks, gang } = demand;
  const held = withHolds(rest, scene, demand);
  const seen = job.tier === 'revocable' ? forBorrowers(rest, held) : seenBy(held, job);
  const domainOf = (agent: Agent) => gang && `${poolOf(agent).name} ${agent.labels[gang.label]}`;
  const used = seen.agents.filter(({ name }) => gang?.nodes.includes(name)).map(domainOf);
  const open = seen.agents.filter(({ name }) => !demand.avoided?.includes(name));
  return [...Map.groupBy(open.filter(isUsable), domainOf)].some(
    ([domain, agents]) =>
      used.every((other) => other === domain) && fitTogether(seen, tasks, agents),
  );
}

/** Whether a task can be preempted without regard to any other task. */
export function isPlainVictim(rest: Rest, pod: LivePod): boolean {
  const owner = ownerOf(rest.scene, pod);
  const isAlone = owner !== undefined && !owner.gang && !isPart(rest, owner);
  const hasBudget = rest.scene.budgets.some(({ labels }) => matches(labels, pod.labels));
  const isPreemptible = [owner, pod.task].every((each) => each?.tier === 'preemptible');
  return isAlone && !hasBudget && isPreemptible && pod.state === 'running';
}

/** Whether, in some reading of the shares, the share of a victim's role keeps it from the job's tier. */
export function isWithinShare(rest: Rest, job: Job, victims: readonly LivePod[]): boolean {
  if (!victims.some((pod) => isKeptWithinShare(rest.scene, job, pod, victims))) return false;
  const scene = chargedScene(rest);
  const isVictim = ({ uid }: LivePod): boolean => victims.some((pod) => pod.uid === uid);
  return [...new Set(scene.agents.map((agent) => poolOf(agent).name))]
    .flatMap((pool) => viewsOf({ ...rest, scene }, pool).flat())
    .some((view) => isKeptFromTier(view, job, view.scene.pods.filter(isVictim), 'must'));
}

/** Returns all plain victims of a production task, if it can start without them. */
export function plainVictimsFor(rest: Rest, demand: Demand, scene = rest.scene) {
  const { tier, mayPreempt, framework, isUnnamed } = demand.job;
  // A framework or a part of a gang has no status that says why it waits, and a status names only one
  // obstacle. Then only the reference can tell.
  const isKept = (set: readonly LivePod[]): boolean =>
    framework || isPart(rest, demand.job) || reportsBudget(demand.job)
      ? isWithinShare(rest, demand.job, set)
      : reportsKeptVictim(scene, demand.job, set) &&
        (!hasPlainShares(rest) || isWithinShare(rest, demand.job, set));
  const victims: LivePod[] = [];
  for (const pod of scene.pods)
    if (
      isPlainVictim(rest, pod) &&
      !(isUnnamed && isExemptFromDefault(scene, pod, victims)) &&
      !isKept([...victims, pod])
    )
      victims.push(pod);
  const after = without(scene, victims);
  return tier === 'production' &&
    mayPreempt &&
    !onlyReclaims(framework) &&
    !scene.agents.some((agent) => meetsRefusedLimit(scene, demand.job, agent)) &&
    canStart(rest, demand, after)
    ? victims
    : undefined;
}

/** Says how the demand gets room in `scene`, if it certainly does. */
export function roomFor(rest: Rest, demand: Demand, scene = rest.scene) {
  if (canStart(rest, demand, scene)) return 'free room';
  return plainVictimsFor(rest, demand, scene) && 'the room of victims';
}

/** Returns the spare tasks of the job's peers that are at least as large, so that a share which covers one covers the job. */
export const sparesFor = (
  rest: Rest,
  job: Job,
  { amounts }: Pick<Job, 'amounts'> = job,
): readonly LivePod[] =>
  rest.scene.pods.filter(
    (pod) =>
      arePeers(job, ownerOf(rest.scene, pod)) &&
      isPlainVictim(rest, pod) &&
      gradeOf(rest.scene, pod) === SPARE &&
      copiesIn(pod.amounts, amounts) > 0,
  );
