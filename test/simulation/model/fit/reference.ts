import { onlyReclaims } from '../../frameworkJobs.ts';
import { isWithin, perResource, RESOURCES, type Resource, sum } from '../facts/amounts.ts';
import { childrenOf, poolsNamedBy } from '../facts/quotaRules.ts';
import {
  type Agent,
  type Cluster,
  isActive,
  type Job,
  type LivePod,
  matches,
  onlyPool,
  ownerOf,
  poolOf,
  type Term,
} from '../observed/cluster.ts';
import { consumed, freeOn, heldByJob, heldByTier, spareBeside, unmet } from './books.ts';
import { displaces, growsInto } from './essential.ts';

// A slow, plain answer to "where may one more task of this job run, and at whose cost?". It shares
// no decision code with the operator, and tries every set of victims.
// Source: docs/concepts/{preemption,roles-and-quotas,reservations}.md, and
// docs/concepts/sharing.md.

/** A place for a task, and the tasks that must end first. */
export interface Witness {
  readonly agent: Agent;
  readonly victims: readonly LivePod[];
}

/** Returns all reasons against the agent, with the codes of `status.pending.heldBack[].check`. */
type Rule = (cluster: Cluster, job: Job, agent: Agent) => readonly string[];

const when = (isTrue: boolean, code: string): readonly string[] => (isTrue ? [code] : []);
const requested = (job: Job): readonly Resource[] => RESOURCES.filter((name) => job.amounts[name]);

/**
 * Returns the Pods on all nodes that have the same value of a label as the agent. Lost tasks do not
 * count, because they would keep their own replacements away. kube-scheduler counts them all the same
 * for a guest.
 */
function podsNear(
  { agents, pods }: Cluster,
  agent: Agent,
  label: string,
  withLost = false,
): readonly LivePod[] {
  const near = agents.filter((other) => other.labels[label] === agent.labels[label]);
  return pods.filter(
    (pod) => (withLost || pod.state !== 'lost') && near.some(({ name }) => name === pod.node),
  );
}

const hasMatchNear = (cluster: Cluster, agent: Agent, term: Term, withLost = false): boolean =>
  podsNear(cluster, agent, term.topologyKey, withLost).some((pod) =>
    matches(term.labels, pod.labels),
  );

/** Reasons that no preemption removes. */
export const nodeFaults = (job: Job, agent: Agent): readonly string[] => [
  ...when(!agent.isReady, 'NodeNotReady'),
  ...when(agent.isCordoned, 'NodeCordoned'),
  ...agent.taints.flatMap((key) => when(!job.tolerates.includes(key), `NodeTainted:${key}`)),
  ...when(!matches(job.nodeSelector ?? {}, agent.labels), 'NodeSelector'),
  ...when(job.poolList?.includes(poolOf(agent).name) === false, 'Constraint:mezzo.dev/pool'),
];

const AGENT_RULES: readonly Rule[] = [
  (_cluster, job, agent) => nodeFaults(job, agent),
  (cluster, job, agent) =>
    requested(job).flatMap((name) => {
      const { reserved, unreserved } = freeOn(cluster, agent, name, job.role);
      return when((job.amounts[name] ?? 0) > reserved + unreserved, `Insufficient:${name}`);
    }),
  (cluster, job, agent) =>
    job.maxPerValue.flatMap(({ attribute, limit }) => {
      const own = podsNear(cluster, agent, attribute).filter((pod) => pod.task?.job === job.name);
      return when(own.length >= limit, `Constraint:${attribute}`);
    }),
  ({ pods }, job, agent) =>
    job.ports.flatMap((port) =>
      when(
        pods.some((pod) => pod.node === agent.name && pod.ports.includes(port)),
        `HostPort:${port}`,
      ),
    ),
  (cluster, job, agent) =>
    job.affinity.flatMap((term) => {
      // As in Kubernetes, the first Pod of a group that requires itself may start anywhere.
      const isFirst =
        matches(term.labels, job.labels) &&
        !cluster.pods.some(
          (pod) => (job.isGuest || pod.state !== 'lost') && matches(term.labels, pod.labels),
        );
      const isBroken = !isFirst && !hasMatchNear(cluster, agent, term, job.isGuest);
      return when(isBroken, `PodAffinity:${term.topologyKey}`);
    }),
  (cluster, job, agent) =>
    job.antiAffinity.flatMap((term) =>
      when(hasMatchNear(cluster, agent, term, job.isGuest), `PodAntiAffinity:${term.topologyKey}`),
    ),
  (cluster, job, agent) =>
    cluster.pods.flatMap((pod) =>
      pod.antiAffinity.flatMap(({ labels, topologyKey }) =>
        when(
          matches(labels, job.labels) &&
            podsNear(cluster, agent, topologyKey, job.isGuest).includes(pod),
          `AvoidedByPods:${topologyKey}`,
        ),
      ),
    ),
];

/** The part of the task that the reservations of the agent do not cover. */
const unreservedPart = (cluster: Cluster, job: Job, agent: Agent, name: Resource): number =>
  Math.max(0, (job.amounts[name] ?? 0) - freeOn(cluster, agent, name, job.role).paid);

/** What the updates of other jobs keep for a rollback. None is kept from a job that outranks them. */
const keptFrom = ({ jobs, pods }: Cluster, job: Job, role: string, name: Resource): number =>
  sum(jobs, (other) => {
    if (other.name === job.name || !isWithin(other.role, role) || outranks(job, other)) return 0;
    const has = heldByJob(pods, other.name, name);
    return Math.max(0, (other.update?.held[name] ?? 0) - has);
  });

/** The Pods without a node whose quota the job must leave. A job that outranks one may take its quota. */
const promisedBeside = ({ jobs, unplaced = [] }: Cluster, job: Job, role: string) =>
  unplaced.filter(({ task }) => {
    const owner = jobs.find(({ name }) => name === task?.job);
    if (!task || !owner || owner.name === job.name || !isWithin(task.role, role)) return false;
    return task.tier === 'production' || !outranks(job, owner);
  });

const limitFaults: Rule = (cluster, job, agent) =>
  cluster.quotas
    .filter(({ role }) => isWithin(job.role, role))
    .flatMap(({ role, limits, tierLimits }) =>
      requested(job).flatMap((name) => {
        const extra = unreservedPart(cluster, job, agent, name);
        const promised = promisedBeside(cluster, job, role);
        const inTier =
          heldByTier(cluster, role, job.tier, name) +
          sum(promised, ({ task, amounts }) => (task?.tier === job.tier ? amounts[name] : 0)) +
          (job.amounts[name] ?? 0);
        const kept = keptFrom(cluster, job, role, name) + sum(promised, (pod) => pod.amounts[name]);
        const isOver =
          extra > 0 && consumed(cluster, role, name) + kept + extra > (limits[name] ?? Infinity);
        return [
          // Reserved room that has not returned is not free.
          ...when(
            isOver && extra > freeOn(cluster, agent, name).unreserved,
            `Insufficient:${name}`,
          ),
          ...when(isOver, `RoleLimit:${role}`),
          ...when(inTier > (tierLimits[job.tier]?.[name] ?? Infinity), `TierLimit:${role}`),
        ];
      }),
    );

/** Returns the agent's pool as a cluster, unless no Quota names that pool. */
function poolAround(cluster: Cluster, agent: Agent): Cluster | undefined {
  const { name } = poolOf(agent);
  return cluster.quotas.some(({ pools }) => pools?.[name]) ? onlyPool(cluster, name) : undefined;
}

/** Compares a further amount for the job with the guarantees and limits of its role and ancestors. */
function coverageOf(cluster: Cluster, job: Job, name: Resource, extra: number) {
  const lineage = job.role.split('/').map((_, last, parts) => parts.slice(0, last + 1).join('/'));
  const others = [undefined, ...lineage]
    .flatMap((parent) => childrenOf(cluster.quotas, parent))
    .filter((role) => !lineage.includes(role) && unmet(cluster, role, name) > 0);
  const lackingIn = (roles: readonly string[]): number =>
    sum(roles, (role) => unmet(cluster, role, name));
  const levels = cluster.quotas
    .filter(({ role }) => lineage.includes(role))
    .map(({ role, guarantees, limits }) => {
      const lacking = lackingIn(others.filter((other) => isWithin(other, role)));
      const taken = consumed(cluster, role, name) + lacking + extra;
      return {
        isCovered: taken <= (guarantees[name] ?? 0),
        isCrowded: lacking > 0 && taken > (limits[name] ?? Infinity),
      };
    });
  return {
    others,
    lacking: lackingIn(others),
    isCovered: levels.some(({ isCovered }) => isCovered),
    isCrowded: levels.some(({ isCrowded }) => isCrowded),
  };
}

/**
 * A task may go beyond the guarantees of its role and its ancestors only if the unmet guarantees of
 * other roles still fit: on the agents, and below each limit that they share with the task's role.
 * A guarantee in the agent's pool goes before the guarantees of others in the cluster.
 */
const guaranteeFaults: Rule = (cluster, job, agent) =>
  requested(job).flatMap((name) => {
    if (!cluster.quotas.some(({ guarantees }) => guarantees[name])) return [];
    const extra = unreservedPart(cluster, job, agent, name);
    const { others, lacking, isCovered, isCrowded } = coverageOf(cluster, job, name, extra);
    if (extra === 0 || others.length === 0 || isCovered) return [];
    if (extra <= spareBeside(cluster, agent, name, lacking) && !isCrowded) return [];
    const pool = poolAround(cluster, agent);
    if (pool !== undefined && coverageOf(pool, job, name, extra).isCovered) return [];
    return cluster.quotas
      .filter(({ role }) => others.some((other) => isWithin(role, other)))
      .filter(({ role }) => unmet(cluster, role, name) > 0)
      .map(({ role }) => `HeldForGuarantee:${role}`);
  });

const QUOTA_RULES: readonly Rule[] = [limitFaults, guaranteeFaults];

const poolQuotaFaults: Rule = (cluster, job, agent) => {
  const pool = poolAround(cluster, agent);
  return pool === undefined ? [] : QUOTA_RULES.flatMap((rule) => rule(pool, job, agent));
};

/** Raises the guarantees of other roles by the free room that pools keep for them. */
function withPoolDues(
  cluster: Cluster,
  job: Job,
  name: Resource,
  counts = (_agent: Agent) => true,
): Cluster {
  const pools = poolsNamedBy(cluster.quotas).map((pool) => onlyPool(cluster, pool));
  const quotas = cluster.quotas.map((quota) => {
    const due = sum(pools, (pool) =>
      Math.min(
        unmet(pool, quota.role, name),
        sum(pool.agents.filter(counts), (agent) => freeOn(pool, agent, name).unreserved),
      ),
    );
    if (due === 0 || isWithin(job.role, quota.role)) return quota;
    const least = Math.max(quota.guarantees[name] ?? 0, consumed(cluster, quota.role, name) + due);
    return { ...quota, guarantees: { ...quota.guarantees, [name]: least } };
  });
  return { ...cluster, quotas };
}

const isUntainted = ({ taints }: Agent): boolean => taints.length === 0;

/** Returns the free room that the other pools keep for the job's role, and for none of its rivals. */
function ownDuesElsewhere(cluster: Cluster, job: Job, agent: Agent, name: Resource): number {
  const { others } = coverageOf(withPoolDues(cluster, job, name), job, name, 0);
  const own = cluster.quotas.filter(
    ({ role }) => isWithin(job.role, role) && !others.some((other) => isWithin(other, role)),
  );
  const pools = poolsNamedBy(cluster.quotas).filter((pool) => pool !== poolOf(agent).name);
  return sum(
    pools.map((pool) => onlyPool(cluster, pool)),
    (pool) => {
      const free = sum(
        pool.agents.filter(isUntainted),
        (each) => freeOn(pool, each, name).unreserved,
      );
      const left = free - coverageOf(pool, job, name, 0).lacking;
      return Math.max(0, ...own.map(({ role }) => Math.min(left, unmet(pool, role, name))));
    },
  );
}

/**
 * The room that a pool keeps for a role also stays free below the cluster limits of its ancestors,
 * and backs no other role's cluster guarantee.
 */
const poolDueFaults: Rule = (cluster, job, agent) =>
  requested(job).flatMap((name) => {
    if (poolsNamedBy(cluster.quotas).length === 0) return [];
    const extra = unreservedPart(cluster, job, agent, name);
    const raised = coverageOf(withPoolDues(cluster, job, name), job, name, extra);
    if (extra === 0 || raised.isCovered) return [];
    const dues = withPoolDues(cluster, job, name, isUntainted(agent) ? isUntainted : undefined);
    const { lacking } = coverageOf(dues, job, name, extra);
    const isShort =
      coverageOf(cluster, job, name, extra).lacking > 0 &&
      extra + ownDuesElsewhere(cluster, job, agent, name) > spareBeside(dues, agent, name, lacking);
    if (!raised.isCrowded && !isShort) return [];
    const pool = poolAround(cluster, agent);
    if (pool !== undefined && coverageOf(pool, job, name, extra).isCovered) return [];
    return raised.others.map((role) => `HeldForGuarantee:${role}`);
  });

const RULES: readonly Rule[] = [...AGENT_RULES, ...QUOTA_RULES, poolQuotaFaults, poolDueFaults];

/** Returns every reason why one more task of the job may not start on the agent. */
export const faultsOn: Rule = (cluster, job, agent) =>
  RULES.flatMap((rule) => rule(cluster, job, agent));

export const fits = (cluster: Cluster, job: Job, agent: Agent): boolean =>
  RULES.every((rule) => rule(cluster, job, agent).length === 0);

export const freeRoom = (cluster: Cluster, job: Job): Agent | undefined =>
  cluster.agents.find((agent) => fits(cluster, job, agent));

/** Returns the cluster with one more task of the job. The task uses reservations first. */
export function withTask(cluster: Cluster, job: Job, agent: Agent): Cluster {
  const { name, role, tier, labels, amounts, ports, antiAffinity } = job;
  const reserved = perResource((resource) =>
    Math.min(amounts[resource] ?? 0, freeOn(cluster, agent, resource, role).reserved),
  );
  const pod: LivePod = {
    name: `${name}-next`,
    node: agent.name,
    task: { job: name, role, tier },
    state: 'starting',
    labels,
    amounts,
    ports,
    antiAffinity,
    reserved,
  };
  return { ...cluster, pods: [...cluster.pods, pod] };
}

export const without = <Whole extends Cluster>(
  cluster: Whole,
  gone: readonly LivePod[],
): Whole => ({
  ...cluster,
  pods: cluster.pods.filter((pod) => !gone.includes(pod)),
});

/** Production preempts lower tiers; a higher priority preempts within its role and tier. */
export function outranks(job: Job, other: Job): boolean {
  if (onlyReclaims(job.framework)) return false;
  if (job.tier !== other.tier) return job.tier === 'production';
  return job.role === other.role && job.priority > other.priority;
}

/** Whether the job's next task ranks above a task that leaves together with `victims`. */
export const ranksAbove = (
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  victims?: readonly LivePod[],
): boolean => outranks(job, ownerOf(cluster, pod) ?? job) || displaces(cluster, job, pod, victims);

/** Whether the job may evict the task without reclaim: by its rank, or for a larger successor. */
export const mayDisplace = (
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  victims: readonly LivePod[] = [],
): boolean => ranksAbove(cluster, job, pod, victims) || growsInto(cluster, job, pod, victims);

export function mayBeVictim(
  cluster: Cluster,
  job: Job,
  pod: LivePod,
  victims?: readonly LivePod[],
): boolean {
  return job.mayPreempt && isActive(pod) && ranksAbove(cluster, job, pod, victims);
}

/**
 * Returns the budgets that refuse the eviction of all victims together. Kubernetes refuses to evict
 * a Pod that has several budgets, and ignores budgets for a Pod that does not run yet.
 */
export function refusingBudgets({ budgets }: Cluster, victims: readonly LivePod[]): string[] {
  const running = victims.filter(({ state }) => state === 'running');
  const hasSeveral = (pod: LivePod): boolean =>
    budgets.filter(({ labels }) => matches(labels, pod.labels)).length > 1;
  return budgets
    .filter(({ labels, allowed }) => {
      const covered = running.filter((pod) => matches(labels, pod.labels));
      return covered.length > allowed || covered.some(hasSeveral);
    })
    .map(({ name }) => name);
}

export function subsets<T>(items: readonly T[]): readonly (readonly T[])[] {
  let sets: (readonly T[])[] = [[]];
  for (const item of items) sets = [...sets, ...sets.map((set) => [...set, item])];
  return sets.toSorted((left, right) => left.length - right.length);
}

/** Nothing is evicted for the limit of a Quota that was never accepted. */
export const meetsRefusedLimit = (cluster: Cluster, job: Job, agent: Agent): boolean =>
  cluster.quotas.some(
    ({ role, isRefused }) =>
      isRefused &&
      faultsOn(cluster, job, agent).some((code) =>
        [`RoleLimit:${role}`, `TierLimit:${role}`].includes(code),
      ),
  );

/** Yields every set of victims that makes room, the smallest first. Budgets are ignored. */
export function* waysToMakeRoom(cluster: Cluster, job: Job): Generator<Witness> {
  const agents = cluster.agents.filter(
    (agent) => nodeFaults(job, agent).length === 0 && !meetsRefusedLimit(cluster, job, agent),
  );
  const candidates = cluster.pods.filter((pod) => mayBeVictim(cluster, job, pod));
  for (const victims of subsets(candidates).slice(1)) {
    if (!victims.every((pod) => ranksAbove(cluster, job, pod, victims))) continue;
    const after = without(cluster, victims);
    const agent = agents.find((candidate) => fits(after, job, candidate));
    if (agent !== undefined) yield { agent, victims };
  }
}

export function legalPreemption(
  cluster: Cluster,
  job: Job,
  isKept: (victims: readonly LivePod[]) => boolean,
): Witness | undefined {
  for (const witness of waysToMakeRoom(cluster, job))
    if (refusingBudgets(cluster, witness.victims).length === 0 && !isKept(witness.victims))
      return witness;
  return undefined;
}
