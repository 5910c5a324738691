import { groupBy } from '../../../common/model/groupBy.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BEHAVIOURS, type Behaviour, IN_EVERY_RELEASE, type TaskInCluster } from './behaviours.ts';
import type { Harm } from './decideHarms.ts';
import {
  type ClusterFacts,
  keyOf,
  objectsOf,
  type PodOwner,
  type Subject,
  subjectOf,
  type Workload,
} from './facts.ts';
import { RoleShares } from './roleShares.ts';
import { type RunningTask, runningTasksOf } from './runningTasks.ts';
import { threatsOf, waitingWorkOf } from './waitingWork.ts';

export const isBefore = (version: string, other: string): boolean =>
  version.localeCompare(other, 'en', { numeric: true }) < 0;

/** Returns the behaviours that a rollback to this version loses. */
export const behavioursLostBy = (version: string): readonly Behaviour[] =>
  Object.entries(BEHAVIOURS)
    .flatMap(([since, rows]) => (isBefore(version, since) ? rows : []))
    .concat(IN_EVERY_RELEASE)
    .filter(({ oldest = version }) => !isBefore(version, oldest));

/** JobSets and training jobs name the objects that they create after themselves. */
function isAbove({ kind, metadata }: PodOwner, { pod }: RunningTask): boolean {
  const { uid, name = '' } = controllerOf(pod) ?? {};
  if (uid === metadata.uid) return true;
  return kind !== 'Job' && (name === metadata.name || name.startsWith(`${metadata.name}-`));
}

function tasksIn(facts: ClusterFacts, version: string): readonly TaskInCluster[] {
  const shares = new RoleShares(facts);
  const tasks = runningTasksOf(facts);
  const waiting = waitingWorkOf(facts, shares);
  const losesPools = isBefore(version, '0.4.0') && objectsOf(facts, 'Pool').length > 0;
  const threats = threatsOf(tasks, waiting, {
    shares,
    reclaims: !isBefore(version, '0.3.0'),
    knowsPriorityClasses: !isBefore(version, '0.4.0'),
    sharesDiffer: (role) =>
      losesPools || (isBefore(version, '0.5.0') && shares.hasUsageHistory(role)),
  });
  const workloads = new Map(facts.objects.map((it) => [keyOf(subjectOf(it)), it as Workload]));
  const gangs = new Set(waiting.flatMap((work) => (work.kind === 'gang' ? work.workload : [])));
  const owners = groupBy(facts.owners, ({ metadata }) => metadata.namespace ?? '');
  return tasks.map((task) => {
    const { owner, terms, role } = task;
    const workload = workloads.get(
      keyOf(terms ? { ...owner, kind: 'PodSet', name: terms.set } : owner),
    );
    return {
      ...task,
      workload,
      limitedOwners: (owners.get(owner.namespace ?? '') ?? []).filter((it) => isAbove(it, task)),
      isUnderFairShare: shares.reclaimBetween(shares.pathOf(role ?? '*')) === 'FairShare',
      threat: threats.get(task),
      awaitsGang: workload !== undefined && gangs.has(workload),
      nowMs: facts.nowMs,
    };
  });
}

interface Finding {
  readonly row: Behaviour;
  readonly subject: Subject;
  readonly why: string;
  readonly task?: string;
}

/**
 * Lists the work that the rules of an earlier release would harm, or might: one entry for each
 * workload and reason. A task with a known harm is not listed again as uncertain.
 */
export function decideStops(facts: ClusterFacts, version: string): readonly Harm[] {
  const tasks = tasksIn(facts, version);
  const workloads = objectsOf(facts, 'ServiceJob', 'AdhocJob', 'CronJob');
  const named = new Set<TaskInCluster>();
  const findings = behavioursLostBy(version).flatMap((row): readonly Finding[] => [
    ...workloads.flatMap((workload) => {
      const why = row.ofWorkload?.(workload);
      return why === undefined ? [] : { row, subject: subjectOf(workload), why };
    }),
    ...tasks.flatMap((task) => {
      const why = row.isKnown || !named.has(task) ? row.ofTask?.(task) : undefined;
      if (why === undefined) return [];
      named.add(task);
      return { row, subject: task.owner, why, task: task.pod.metadata.name };
    }),
  ]);
  const entries = groupBy(findings, ({ row, subject }) => `${row.reason} ${keyOf(subject)}`);
  return [...entries.values()].flatMap((same) =>
    same.slice(0, 1).map(({ row: { reason, isKnown, effect, remedy }, subject, why }) => ({
      ...subject,
      reason,
      fields: [],
      effect,
      remedy,
      isKnown,
      why,
      tasks: same.flatMap(({ task }) => task ?? []),
    })),
  );
}
