import {
  ADHOC_JOBS,
  POD_SETS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { recordedJobOf } from '../../guests/guestJobs.ts';
import { readAmounts } from '../../safety/facts/amounts.ts';
import type { Facts } from '../../safety/facts/facts.ts';
import { readGang } from '../../safety/facts/gang.ts';
import { isServing, type PodRecord } from '../../safety/facts/podRecord.ts';
import { isMovable } from '../../safety/moves.ts';
import { activeTasks } from '../../sharing/scene.ts';
import {
  type Agent,
  type Cluster,
  isOpen,
  type Job,
  matches,
  poolOf,
  waitingCount,
} from '../../untidy/cluster.ts';
import type { Finding } from '../../untidy/finding.ts';
import { fits, withTask } from '../../untidy/reference.ts';
import { appOf, type GangController } from './gangController.ts';
import { RACK } from './gangPlan.ts';

interface Rest {
  readonly facts: Facts;
  readonly cluster: Cluster;
  readonly gangs: readonly GangController[];
}

/** The tasks that a job or gang must start together. */
interface Demand {
  readonly name: string;
  readonly tasks: readonly Job[];
  /** All tasks need one value of this, and the same as the members that run on `nodes`. */
  readonly domainOf: (agent: Agent) => string;
  readonly nodes: readonly string[];
  readonly isGang: boolean;
}

const workloads = ({ api }: Facts) =>
  [SERVICE_JOBS, ADHOC_JOBS, POD_SETS].flatMap((ref) => [...api.all(ref)] as ServiceJobObject[]);

export const hasOpenRecord = (facts: Facts): boolean =>
  workloads(facts).some(({ status }) => status?.preemptions?.some(isOpen));

/** Returns what is wrong with a cluster in which no Pod starts or stops. */
export function judgeRest(rest: Rest): readonly Finding[] {
  const { cluster, gangs } = rest;
  const jobs = cluster.jobs.filter(({ name }) => !gangs.some((gang) => name.startsWith(gang.name)));
  const demands = [
    ...jobs.filter((job) => waitingCount(cluster, job) > 0).map((job) => demandOfJob(rest, job)),
    ...gangs.flatMap((gang) => demandOfGang(cluster, gang)),
  ];
  return [
    ...demands.flatMap((demand) => judgeWaiting(rest, demand)),
    ...gangs.filter(isTorn).map(({ name }) => found('gangs', 'a part of a gang runs alone', name)),
    // An unfinished update has an extra instance of its own.
    ...jobs
      .filter((job) => waitingCount(cluster, job) < (job.update ? -1 : 0))
      .map(({ name }) => found('moves', 'an extra instance remains', name)),
    ...judgeHolds(rest, demands),
  ];
}

const found = (oracle: Finding['oracle'], kind: string, subject: string): Finding => ({
  oracle,
  kind,
  message: `${kind}: ${subject}`,
});

/** Children are preempted one by one, and their parent stays. */
const isTorn = ({ plan, placed, missing }: GangController): boolean =>
  plan.kind !== 'children' && placed.length > 0 && missing.length > 0;

function demandOfJob({ facts, cluster }: Rest, job: Job): Demand {
  const { name } = job;
  const guest = facts.pods.find(({ pod }) => job.isGuest && pod.metadata.labels?.['app'] === name);
  const quorum = guest
    ? readGang(facts, guest)?.quorum
    : workloads(facts).find(({ metadata }) => metadata.name === name)?.spec.gang?.minCount;
  const nodes = activeTasks(cluster, job).map(({ node }) => node);
  const tasks = Array.from({ length: Math.max(1, (quorum ?? 1) - nodes.length) }, () => job);
  const isGang = quorum !== undefined;
  return { name, tasks, nodes, isGang, domainOf: (agent) => (isGang ? poolOf(agent).name : '') };
}

/** A whole gang may still want an elastic worker. A late part has no Pod, so sizes come from the plan. */
function demandOfGang({ jobs }: Cluster, gang: GangController): readonly Demand[] {
  const { name, plan, missing } = gang;
  const job = jobs.find((other) => other.name.startsWith(name));
  const elastic = gang.parts.filter((part) =>
    gang.gated.some(({ metadata }) => metadata.labels?.['app'] === appOf(plan, part)),
  );
  const parts = missing.length > 0 ? missing : elastic.slice(0, 1);
  if (job === undefined || parts.length === 0) return [];
  const tasks = parts.map(({ cpus, gpus = 0, nodeSelector }) => ({
    ...job,
    amounts: { ...job.amounts, ...readAmounts({ cpus, gpus }) },
    nodeSelector,
  }));
  const nodes = gang.placed.map(({ spec }) => spec.nodeName ?? '');
  const domainOf = (agent: Agent) =>
    `${poolOf(agent).name} ${plan.needsOneRack && agent.labels[RACK]}`;
  return [{ name, tasks, nodes, domainOf, isGang: true }];
}

/** Tries every assignment of the tasks to the agents. */
const fitTogether = (
  cluster: Cluster,
  [task, ...others]: readonly Job[],
  agents: readonly Agent[],
): boolean =>
  task === undefined ||
  agents.some(
    (agent) =>
      fits(cluster, task, agent) && fitTogether(withTask(cluster, task, agent), others, agents),
  );

const hasRoom = (cluster: Cluster, { tasks, nodes, domainOf }: Demand, open: readonly Agent[]) =>
  [...Map.groupBy(open, domainOf)].some(
    ([domain, agents]) =>
      cluster.agents.every((agent) => !nodes.includes(agent.name) || domainOf(agent) === domain) &&
      fitTogether(cluster, tasks, agents),
  );

const isOwnedBy = (workload: ServiceJobObject, { name }: Demand): boolean =>
  recordedJobOf(workload)?.startsWith(name) === true;

function judgeWaiting(rest: Rest, demand: Demand): readonly Finding[] {
  const { facts, cluster } = rest;
  const held = workloads(facts)
    .filter((workload) => !isOwnedBy(workload, demand))
    .flatMap(({ status }) => status?.gathering?.places ?? []);
  // Room that is gathered for other work also uses quota, by an amount that only the operator knows.
  if (held.length > 0 && cluster.quotas.length > 0) return [];
  const open = cluster.agents.filter(({ name }) => held.every(({ agent }) => agent !== name));
  const { status } = workloads(facts).find((workload) => isOwnedBy(workload, demand)) ?? {};
  const subject = `${demand.name} ("${status?.pending?.summary ?? ''}")`;
  if (hasRoom(cluster, demand, open))
    return [found('due', `a ${demand.isGang ? 'gang' : 'task'} waits although it fits`, subject)];
  const helper = facts.live
    .filter((record) => !record.pod.metadata.name.startsWith(demand.name))
    .find((record) => afterMoves(rest, record, open).some((next) => hasRoom(next, demand, open)));
  if (helper === undefined) return [];
  const kind = `a ${demand.isGang ? 'gang' : 'task'} waits although one move would start it`;
  return [found('due', kind, `${subject}, by ${helper.pod.metadata.name}`)];
}

/**
 * Returns the cluster after each simple move of a task: it is in no gang, its job is healthy and was
 * in no move, and its copy fits beside it in the same pool.
 */
function afterMoves({ facts, cluster }: Rest, record: PodRecord, open: readonly Agent[]) {
  const { uid, labels = {} } = record.pod.metadata;
  const job = cluster.jobs.find(({ name }) => name === labels['app']);
  const siblings = facts.podsOf(record.owner ?? '');
  const tried = new Set(facts.moves.since(0).flatMap(({ tasks }) => tasks.map((task) => task.uid)));
  const isSimple =
    isMovable(facts, record) &&
    // A guest stops first, so the only Pod of a Deployment stays.
    (!job?.isGuest || job.isAdhoc || job.instances > 1) &&
    readGang(facts, record) === undefined &&
    siblings.filter(isServing).length === job?.instances &&
    siblings.every(({ pod }) => !tried.has(pod.metadata.uid ?? '')) &&
    cluster.budgets.every((budget) => budget.allowed > 0 || !matches(budget.labels, labels));
  if (job === undefined || job.update || !isSimple) return [];
  const without = { ...cluster, pods: cluster.pods.filter((pod) => pod.uid !== uid) };
  // A service that has several nodes keeps two.
  const others = new Set(activeTasks(without, job).map(({ node }) => node));
  return open
    .filter(({ name }) => job.isAdhoc || others.size !== 1 || !others.has(name))
    .filter((agent) => poolOf(agent).name === facts.certainPoolOf(record.node))
    .filter((agent) => agent.name !== record.node && fits(cluster, job, agent))
    .map((agent) => withTask(without, job, agent));
}

/** Room may stay gathered only for work that waits, and only while a task runs that can end. */
function judgeHolds({ facts }: Rest, demands: readonly Demand[]): readonly Finding[] {
  const mayEnd = facts.live.some(({ kind, pod, owner = '' }) =>
    kind === 'guest'
      ? pod.spec.restartPolicy !== 'Always'
      : facts.jobs.get(owner)?.latest?.kind === ADHOC_JOBS.kind,
  );
  return workloads(facts)
    .filter(({ status }) => status?.gathering?.places?.length)
    .filter((workload) => !mayEnd || !demands.some((demand) => isOwnedBy(workload, demand)))
    .map(({ metadata }) => found('holds', 'room stays held', metadata.name));
}
