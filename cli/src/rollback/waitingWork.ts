/**
 * Finds the running tasks that a scheduler might evict for work that waits now. Every release has
 * corrected its choice of victims, so the objects cannot show what an earlier one will decide. They
 * do show who could have a right to evict whom, and these rules grant that right generously.
 * Source: docs/concepts/who-can-evict-whom.md.
 */

import { groupBy } from '../../../common/model/groupBy.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { WAITING_IS_FUTILE } from '../../../common/model/sharing.ts';
import { allowsNamespace } from '../../../common/model/stages/names.ts';
import { namedRoleOf } from '../../../common/schema/givenRoles.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import {
  type ClusterFacts,
  keyOf,
  objectsOf,
  type Subject,
  subjectOf,
  type Workload,
} from './facts.ts';
import type { RoleShares } from './roleShares.ts';
import { hasEnded, ownerOf, type RunningTask } from './runningTasks.ts';

export interface WaitingWork {
  readonly workload: Workload;
  readonly owner: Subject;
  readonly role: string;
  readonly tier: string;
  readonly priority: number;
  /** `offers` is a framework that may want nothing: its status does not say whether tasks wait. */
  readonly kind: 'tasks' | 'gang' | 'rollout' | 'offers';
  /** Resources that each of its tasks needs. Some may be missing. */
  readonly needs: readonly string[];
  /** The role whose limit it has reached. */
  readonly limitedBy?: string | undefined;
}

const BACKING_OFF = new Set(['InstancesThrottled', 'InstancesFailing', 'InstancesRetrying']);

function waitsForRoom({ status: { pending, conditions = [] } = {} }: Workload): boolean {
  if (pending === undefined || pending.summary.includes(WAITING_IS_FUTILE)) return false;
  return (
    pending.position !== undefined || !conditions.some(({ reason }) => BACKING_OFF.has(reason))
  );
}

/** Returns the keys of the workloads that have Pods of more than one ReplicaSet. */
function rolloutsOf({ pods }: ClusterFacts): ReadonlySet<string> {
  const controllers = new Map<string, string | undefined>();
  const rollouts = new Set<string>();
  for (const pod of pods.filter((it) => !hasEnded(it))) {
    const [key, controller] = [keyOf(ownerOf(pod)), controllerOf(pod)?.name];
    if (!controllers.has(key)) controllers.set(key, controller);
    else if (controllers.get(key) !== controller) rollouts.add(key);
  }
  return rollouts;
}

const requestedBy = (spec: Pod['spec']): readonly string[] =>
  Object.entries(requestsAsked(spec)).flatMap(([name, amount]) => (amount ? name : []));

/** The CRD has no types for a podTemplate, so its fields may hold anything. */
function requestedByTemplate(spec: Pod['spec']): readonly string[] {
  try {
    return requestedBy(spec);
  } catch {
    return [];
  }
}

function needsOf({ spec }: Workload, waitingPods: readonly Pod[] = []): readonly string[] {
  if (spec?.template) return Object.keys(spec.template.resources ?? {});
  if (spec?.podTemplate?.spec) return requestedByTemplate(spec.podTemplate.spec);
  const [first = [], ...others] = waitingPods.map((pod) => requestedBy(pod.spec));
  return first.filter((name) => others.every((names) => names.includes(name)));
}

/** Work that names `*` may run in any role that was given to its namespace. */
function payersOf(role: string, namespace: string | undefined, facts: ClusterFacts): string[] {
  if (role !== '*') return [role];
  const object = objectsOf(facts, 'Namespace').find(({ metadata }) => metadata.name === namespace);
  const listing = objectsOf(facts, 'Role').filter(
    ({ spec: { namespaces = [] } }) =>
      namespaces.length > 0 && allowsNamespace(namespaces, namespace ?? ''),
  );
  return [role, namedRoleOf(object) ?? [], listing.map(({ spec }) => spec.path)].flat();
}

export function waitingWorkOf(facts: ClusterFacts, shares: RoleShares): readonly WaitingWork[] {
  const rollouts = rolloutsOf(facts);
  const unbound = facts.pods.filter((pod) => !pod.spec.nodeName && !hasEnded(pod));
  const waitingPods = groupBy(unbound, (pod) => keyOf(ownerOf(pod)));
  const kindOf = ({ kind, metadata, spec, status }: Workload, owner: Subject) => {
    if (kind === 'Framework') return status?.reclaim?.gathering ? 'tasks' : 'offers';
    if (spec?.gang || (kind === 'PodSet' && metadata.name.startsWith('gang-'))) return 'gang';
    return rollouts.has(keyOf(owner)) ? 'rollout' : 'tasks';
  };
  return objectsOf(facts, 'ServiceJob', 'AdhocJob', 'PodSet', 'Framework')
    .filter((it) => (it.kind === 'Framework' ? it.status?.connected : waitsForRoom(it)))
    .flatMap((workload) => {
      const { spec = {}, status } = workload;
      const owner = { ...subjectOf(workload), ...spec.owner };
      const work: Omit<WaitingWork, 'role'> = {
        workload,
        owner,
        tier: spec.tier ?? (workload.kind === 'Framework' ? 'production' : 'preemptible'),
        priority: spec.priority ?? 0,
        kind: kindOf(workload, owner),
        needs: needsOf(workload, waitingPods.get(keyOf(owner))),
        limitedBy: /^role (\S+) is at its limit/.exec(status?.pending?.summary ?? '')?.[1],
      };
      return (spec.roles ?? [spec.role ?? '*'])
        .flatMap((role) => payersOf(role, owner.namespace, facts))
        .map((role) => ({ ...work, role: shares.pathOf(role) }));
    });
}

export interface OlderRules {
  readonly shares: RoleShares;
  readonly reclaims: boolean;
  readonly knowsPriorityClasses: boolean;
  /** True if the release computes other fair shares than the status of this role shows. */
  readonly sharesDiffer: (role: string) => boolean;
}

/** The fields of a task that decide who may evict it. */
type Rank = Pick<RunningTask, 'role' | 'tier' | 'priority'>;

function outranks(work: WaitingWork, task: Rank): boolean {
  if (work.kind === 'offers') return false;
  if (work.tier === 'production' && task.tier !== 'production') return true;
  if ((task.role ?? work.role) !== work.role || task.tier !== work.tier) return false;
  if (work.tier === 'revocable') return false;
  return task.priority < work.priority || (work.kind === 'rollout' && work.tier === 'preemptible');
}

function reclaims(
  work: WaitingWork & { readonly mayFitShare: boolean },
  task: Rank,
  rules: OlderRules,
): boolean {
  const { shares } = rules;
  if (!rules.reclaims || task.tier !== 'preemptible' || work.tier === 'revocable') return false;
  if (task.role === work.role)
    return shares.borrowsInOnePool(work.role) && shares.reclaimBetween(work.role) !== 'Never';
  const policy = shares.reclaimBetween(work.role, task.role);
  if (policy === 'Never') return false;
  if (work.kind === 'offers' && task.role && !shares.isAboveBaseShare(task.role)) return false;
  const hasGuarantee = shares.isBelowGuarantee(work.role);
  if (policy === 'Guarantee') return hasGuarantee;
  if (hasGuarantee && shares.isBelowShare(work.role, work.needs)) return true;
  if (work.mayFitShare || work.kind === 'rollout') return true;
  // Roles compete at the level where their paths part, so a team's share counts against other teams.
  const branch = pathAndAncestors(work.role).filter((path) => !isWithin(task.role ?? path, path));
  return [work.role, ...branch].every((path) => shares.isBelowShare(path, work.needs));
}

/** Returns, for each task that might be evicted, the first work that it might be evicted for. */
export function threatsOf(
  tasks: readonly RunningTask[],
  waiting: readonly WaitingWork[],
  rules: OlderRules,
): ReadonlyMap<RunningTask, WaitingWork> {
  const rankOf = ({ pod, role, tier, priority, isGuest }: RunningTask): Rank => ({
    role: role && rules.shares.pathOf(role),
    tier,
    priority: priority || (isGuest && rules.knowsPriorityClasses ? (pod.spec.priority ?? 0) : 0),
  });
  // Thousands of tasks have few ranks, so each rank is judged once.
  const groups = groupBy(tasks, (task) => JSON.stringify(rankOf(task)));
  const ranks = [...groups].map(([key, members]) => ({ ...(JSON.parse(key) as Rank), members }));
  const threats = new Map<RunningTask, WaitingWork>();
  const threatened = new Set<object>();
  for (const work of waiting.filter(({ role }) => rules.shares.mayPreempt(role))) {
    // A share covers the more important tasks of its role first.
    const mayFitShare =
      rules.sharesDiffer(work.role) ||
      ranks.some((rank) => rank.role === work.role && outranks(work, rank));
    const victims = ranks.filter(
      (rank) => outranks(work, rank) || reclaims({ ...work, mayFitShare }, rank, rules),
    );
    const { limitedBy } = work;
    // Work at a limit evicts nothing unless some victim counts in that limit.
    if (limitedBy && !victims.some(({ role }) => isWithin(role ?? limitedBy, limitedBy))) continue;
    for (const rank of victims.filter((it) => !threatened.has(it))) {
      threatened.add(rank);
      for (const task of rank.members) threats.set(task, work);
    }
  }
  return threats;
}
