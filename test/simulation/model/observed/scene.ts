import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AdhocJobObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { isSilent } from '../../frameworkJobs.ts';
import { type Amounts, isWithin } from '../facts/amounts.ts';
import { type Cluster, isActive, isOpen, type Job, type LivePod, waitingCount } from './cluster.ts';

// The cluster, with the fields that concern sharing.

export interface Policy {
  readonly reclaim: 'Never' | 'Guarantee' | 'FairShare';
  readonly afterSeconds: number;
  readonly minRunSeconds: number;
  readonly halfLifeSeconds?: number | undefined;
}

/** `instances` leaves out the instances that have ended for good. */
export interface SharedJob extends Job {
  readonly isAdhoc: boolean;
  readonly finished: number;
  /** The rest of `maxRunSeconds`, counted from the creation of the first Pod. */
  readonly runSecondsLeft: number;
  /** When the back-off of a gang ends. It is infinite while the gang is being stopped. */
  readonly retryMs: number;
  /** Since when the job has had a waiting instance without a break. */
  readonly waitsSinceMs: number;
  /** When a drain last evicted one of its Pods. Unset once the job has all its Pods again. */
  readonly drainedMs?: number | undefined;
  readonly gang: AdhocJobObject['spec']['gang'];
  /** Set for a part of a gang: the name of that gang. `gang` then has the minimum of the part. */
  readonly partOf?: string | undefined;
  /** The sizes of a guest's waiting Pods, which differ in a rollout. `amounts` is that of the newest. */
  readonly waitingSizes?: readonly Amounts[];
  /** The agent of each instance for which room is accumulated, as the operator records it. */
  readonly places: readonly string[];
}

export interface Role {
  readonly weight: number;
  readonly policy: Policy;
  readonly status?: RoleObject['status'];
}

export interface Scene extends Cluster {
  readonly nowMs: number;
  readonly jobs: readonly SharedJob[];
  /** Roles by path, `ROOT` among them. */
  readonly roles: ReadonlyMap<string, Role>;
  /** When each Pod was created or admitted, by name, rounded down to seconds. */
  readonly createdMs: ReadonlyMap<string, number>;
}

export const ROOT = '';
export const DEFAULT_POLICY: Policy = { reclaim: 'Never', afterSeconds: 30, minRunSeconds: 300 };

export const isStopping = ({ metadata, spec }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined || spec.activeDeadlineSeconds !== undefined;

/** Whether a task has run to its end without being stopped. */
export const hasFinished = (pod: Pod): boolean =>
  pod.status?.phase === 'Succeeded' && !isStopping(pod);

export const cpus = ({ amounts }: { readonly amounts: Amounts }): number => amounts.cpus ?? 0;

export const activeTasks = ({ pods }: Cluster, job: Job): readonly LivePod[] =>
  pods.filter((pod) => pod.task?.job === job.name && isActive(pod));

export const ageSeconds = ({ nowMs, createdMs }: Scene, pod: LivePod): number =>
  (nowMs - (createdMs.get(pod.name) ?? nowMs)) / 1000;

export const openRecords = ({ status }: Job) => (status.preemptions ?? []).filter(isOpen);

/** Returns the agent of each instance that has accumulated room or the room of a preemption. */
export function heldPlaces(job: SharedJob): readonly string[] {
  const isAccumulated = (instance: number): boolean =>
    (job.status.gathering?.places ?? []).some(({ instances }) =>
      decodeIndexRanges(instances).has(instance),
    );
  const records = openRecords(job).filter(({ instance }) => !isAccumulated(instance));
  // The status of a guest's PodSet also stores the room that its old Pods have left.
  const { successors = [] } = job.status as { successors?: readonly { agent: string }[] };
  return [...job.places, ...[...records, ...successors].map(({ agent }) => agent)];
}

export const isBackingOff = ({ nowMs }: Scene, job: SharedJob): boolean => nowMs < job.retryMs;

export const waitingJobs = (scene: Scene): readonly SharedJob[] =>
  scene.jobs.filter((job) => waitingCount(scene, job) > 0);

/** Whether the job is a framework that wants offers, and has not said for what. */
export const hasUnknownDemand = (scene: Scene, job: Job): boolean =>
  job.framework?.sendsNoRequest === true && waitingCount(scene, job) > 0;

/**
 * False for a silent framework until it has shown a task. Mezzo then neither accumulates nor frees
 * room for it.
 */
export const hasKnownSize = (scene: Scene, job: SharedJob): boolean =>
  !isSilent(job.framework) ||
  activeTasks(scene, job).length + job.finished > 0 ||
  'lastTasks' in job.status;

/** The number of tasks that the job must run together. Finished instances count as members. */
export const quorum = (job: SharedJob): number =>
  Math.max(1, (job.gang?.minCount ?? 1) - job.finished);

/** The number of tasks that the job's next start needs. */
export const nextCount = (scene: Scene, job: SharedJob): number =>
  Math.max(1, quorum(job) - activeTasks(scene, job).length);

export const dropping = (scene: Scene, isGone: (pod: LivePod) => boolean): Scene => ({
  ...scene,
  pods: scene.pods.filter((pod) => !isGone(pod)),
});

export const weightOf = ({ roles }: Scene, path: string): number => roles.get(path)?.weight ?? 1;

/** A role's own jobs compete with its children as one more child, which has this path. */
export const leafOf = (role: string): string => `${role}/.`;

/** Returns the paths from the top level down to the role's own jobs. */
export const lineage = (role: string): readonly string[] =>
  leafOf(role)
    .split('/')
    .map((_part, last, parts) => parts.slice(0, last + 1).join('/'));

/** Returns the part of the lineage of `role` below the lowest role that is also above `other`. */
export const branch = (role: string, other: string): readonly string[] =>
  lineage(role).filter((path) => !isWithin(leafOf(other), path));

export function policyBetween({ roles }: Scene, role: string, other: string): Policy {
  const decider = lineage(role).findLast((path) => isWithin(leafOf(other), path)) ?? ROOT;
  return roles.get(decider)?.policy ?? DEFAULT_POLICY;
}
