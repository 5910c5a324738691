import { attached } from '../../../common/model/attached.ts';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Guest } from '../../../common/model/guest.ts';
import {
  type AgentId,
  agentId,
  type FrameworkId,
  frameworkId,
  JOBS_FRAMEWORK,
  type RolePath,
  rolePath,
  type TaskId,
  taskId,
} from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import { add, NO_RESOURCES, type Resources, resources } from '../../../common/model/resources.ts';
import { isTerminal } from '../../../common/model/taskState.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { agentOfPod } from './agentOfPod.ts';
import { hasPodEndedFirst } from './endedFirst.ts';
import { isMarkedAsTask, isOfFramework, jobOfPod, ownerOf } from './jobOfPod.ts';
import { readySince, startOf, timeOf } from './podTimes.ts';
import { exitOf } from './program.ts';
import { type PodTaskState, taskStateOf } from './rules/podState.ts';

/** Extended resources under which a node publishes revocable capacity, in milli-CPU and bytes. */
export const REVOCABLE_CPU = 'mezzo.dev/revocable-cpu';
export const REVOCABLE_MEMORY = 'mezzo.dev/revocable-memory';

/** The properties of a task that controllers and ledger need, read from its Pod. */
export interface TaskView {
  readonly pod: Pod;
  /** `namespace/name` of the Pod. */
  readonly key: string;
  readonly task: TaskId;
  readonly agent: AgentId;
  readonly framework: FrameworkId;
  readonly role: RolePath;
  readonly tier: Tier;
  readonly priority: number;
  /** Set if reclaim may not get the task's room back, although the task is preemptible. */
  readonly protectedBy?: string | undefined;
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The part of `resources` that is charged to reservations. */
  readonly reserved: Resources;
  /** Names of the task's persistent volumes. */
  readonly volumes: readonly string[];
  readonly flaps: number;
  readonly failures: number;
  readonly jobUid: string | undefined;
  /** `kind/namespace/name`; undefined for tasks of external frameworks. */
  readonly jobKey: string | undefined;
  readonly instance: number;
  readonly generation: number;
  readonly templateHash: string;
  readonly state: PodTaskState;
  /** True if the task has ended. Sidecars may hold its resources a little longer: `isLingering`. */
  readonly terminal: boolean;
  readonly deleting: boolean;
  readonly held: boolean;
  /** A guest becomes a task at its admission, so its wait behind the gate is no part of its age. */
  readonly createdAtMs: number;
  readonly startedAtMs: number | undefined;
  /** When the Pod became Ready; undefined while it is not Ready. */
  readonly readySinceMs: number | undefined;
  readonly terminalAtMs: number | undefined;
}

const views = attached<Pod, TaskView>();

/**
 * Returns the task that a Pod is charged as; the task's `role` pays for the Pod. Such a Pod counts
 * towards the role's share and quota, is listed as a task, and can be preempted. Returns undefined
 * if no role pays; the Pod then only reduces its agent's capacity.
 */
export const chargedTaskOf = (pod: Pod): TaskView | undefined =>
  (pod.guest === undefined ? isCreatedByMezzo(pod) : jobOfPod(pod)) ? taskViewOf(pod) : undefined;

/**
 * True if the Pod is marked as a task, or a job or framework owns it. Mezzo manages the lifecycle of
 * such a Pod: it launches, drains and releases the Pod, and records how it ended. The chart's policy
 * pod-rules keeps users from creating one.
 */
export const isCreatedByMezzo = (pod: Pod): boolean =>
  isMarkedAsTask(pod) || ownerOf(pod) !== undefined || isOfFramework(pod);

/** Returns the role that is written on one of Mezzo's Pods. */
export const recordedRoleOf = ({ metadata: { labels, annotations } }: Pod): RolePath =>
  rolePath(annotations?.[ANNOTATION.rolePath] ?? labels?.[LABEL.role] ?? '*');

/** The task of one of Mezzo's Pods, or of a guest. Objects are immutable, so each is read once. */
export function taskViewOf(pod: Pod): TaskView {
  const known = views.get(pod);
  if (known) return known;
  const view = pod.guest === undefined ? readTask(pod) : asGuest(readTask(pod), pod.guest);
  views.set(pod, view);
  return view;
}

/** The lent CPU that a revocable guest is charged if it does not request `REVOCABLE_CPU`. */
export const DEFAULT_LENT_MILLIS = 100;

/** Pods of different namespaces may have the same name, so the task id has both. */
const asGuest = (task: TaskView, { role, tier, priority }: Guest): TaskView => ({
  ...task,
  task: taskId(`${task.pod.metadata.namespace}.${task.pod.metadata.name}`),
  framework: JOBS_FRAMEWORK,
  role,
  tier,
  priority,
  revocable:
    tier === 'revocable' ? { cpus: DEFAULT_LENT_MILLIS, ...task.revocable } : task.revocable,
});

function readTask(pod: Pod): TaskView {
  const labels = pod.metadata.labels ?? {};
  const annotations = pod.metadata.annotations ?? {};
  const amounts = taskAmounts(pod);
  const state = taskStateOf(pod);
  const terminal = isTerminal(state.state);
  const job = jobOfPod(pod);
  return {
    pod,
    key: `${pod.metadata.namespace ?? ''}/${pod.metadata.name}`,
    task: taskId(annotations[ANNOTATION.taskId] ?? pod.metadata.name),
    agent: agentId(agentOfPod(pod) ?? ''),
    framework: frameworkId(
      annotations[ANNOTATION.frameworkId] ??
        (ownerOf(pod) === undefined ? (labels[LABEL.framework] ?? '') : JOBS_FRAMEWORK),
    ),
    role: pod.payer ?? recordedRoleOf(pod),
    tier: tierOf(labels[LABEL.tier]),
    priority: Number(annotations[ANNOTATION.priority] ?? 0) || 0,
    protectedBy: pod.protectedBy,
    resources: amounts.resources,
    revocable: amounts.revocable,
    // The reservations belong to the recorded role.
    reserved: pod.payer ? NO_RESOURCES : parseAnnotation(annotations[ANNOTATION.reserved]),
    volumes: volumesOf(pod),
    flaps: Number(annotations[ANNOTATION.flaps] ?? 0) || 0,
    failures: Number(annotations[ANNOTATION.failures] ?? 0) || 0,
    jobUid: job?.uid,
    jobKey: job?.key,
    instance: job?.instance ?? 0,
    generation: job?.generation ?? 0,
    templateHash: labels[LABEL.templateHash] ?? '',
    state,
    terminal,
    deleting: pod.metadata.deletionTimestamp !== undefined,
    held: pod.metadata.finalizers?.includes(TASK_FINALIZER) ?? false,
    createdAtMs: pod.guest?.admittedAtMs ?? timeOf(pod.metadata.creationTimestamp) ?? 0,
    startedAtMs: startOf(pod),
    readySinceMs: readySince(pod),
    terminalAtMs: terminal ? terminalTime(pod) : undefined,
  };
}

/**
 * Returns a task's resources: its Pod's requests, and the amounts that only an annotation shows, such
 * as devices by claim, or the memory of a BestEffort borrower that release 0.6.0 has started.
 */
export function taskAmounts(pod: Pod): { resources: Resources; revocable: Resources } {
  const annotated = pod.metadata.annotations?.[ANNOTATION.resources];
  const requests = podRequests(pod);
  const all = annotated === undefined ? requests : add(requests, parseAnnotation(annotated));
  return sharedAmounts(countedPart(pod, all));
}

/**
 * Leaves out the resources that do not exist: see `ResourceNames`. A waiting Pod keeps them, because
 * it must not seem to fit.
 */
export function countedPart(pod: Pod, amounts: Resources): Resources {
  if (pod.countedNames === undefined || agentOfPod(pod) === undefined) return amounts;
  return resources(Object.fromEntries(pod.countedNames.map((name) => [name, amounts[name]])));
}

const MAX_SIZES = 10_000;
const sizes = new BoundedMap<string, ReturnType<typeof splitRevocable>>(MAX_SIZES);

/** Tasks of one size share their amounts, so that a sum over many tasks reads little memory. */
function sharedAmounts(requests: Resources): ReturnType<typeof splitRevocable> {
  const key = JSON.stringify(requests);
  let amounts = sizes.get(key);
  if (amounts === undefined) sizes.set(key, (amounts = splitRevocable(requests)));
  return amounts;
}

/** Returns the resources that a task holds beyond the requests of its Pod. */
export const annotatedResources = ({ metadata }: Pod): Resources =>
  parseAnnotation(metadata.annotations?.[ANNOTATION.resources]);

/** An invalid annotation counts as empty; the requests of the Pod still count. */
function parseAnnotation(text: string | undefined): Resources {
  if (text === undefined) return NO_RESOURCES;
  try {
    const value: unknown = JSON.parse(text);
    return value !== null && typeof value === 'object' && !Array.isArray(value)
      ? parseResources(value as { [name: string]: string })
      : {};
  } catch {
    return {};
  }
}

/** Returns the names of a Pod's persistent volumes; empty if the Pod's annotation is invalid. */
export function volumesOf({ metadata }: Pod): readonly string[] {
  const text = metadata.annotations?.[ANNOTATION.volumes];
  if (text === undefined) return NO_VOLUMES;
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) ? value.filter((name) => typeof name === 'string') : NO_VOLUMES;
  } catch {
    return NO_VOLUMES;
  }
}

const NO_VOLUMES: readonly string[] = Object.freeze([]);

/** Separates revocable extended resources from the others and gives them their Mesos names. */
export function splitRevocable(amounts: Resources): { resources: Resources; revocable: Resources } {
  const { [REVOCABLE_CPU]: cpu, [REVOCABLE_MEMORY]: memory, ...plain } = amounts;
  // Extended resources are integers: milli-CPU and bytes.
  return {
    resources: resources(plain),
    revocable: resources({ cpus: (cpu ?? 0) / 1000, mem: (memory ?? 0) / 1000 }),
  };
}

/** The reverse of `splitRevocable`. */
export const joinRevocable = (plain: Resources, { cpus = 0, mem = 0 }: Resources): Resources =>
  resources({ ...plain, [REVOCABLE_CPU]: cpus * 1000, [REVOCABLE_MEMORY]: mem * 1000 });

function tierOf(label: string | undefined): Tier {
  return label === 'production' || label === 'revocable' ? label : 'preemptible';
}

/**
 * Returns when the task ended, by the node's clock if known. The result is never earlier than the
 * Pod's creation, because a dead Pod's name must stay taken for long enough.
 */
function terminalTime(pod: Pod): number {
  const lostAtMs = timeOf(pod.metadata.annotations?.[ANNOTATION.lost]);
  const endedMs =
    timeOf(exitOf(pod)?.finishedAt) ??
    lostAtMs ??
    deletionTime(pod) ??
    unreadySince(pod) ??
    timeOf(pod.status?.startTime) ??
    0;
  return Math.max(endedMs, timeOf(pod.metadata.creationTimestamp) ?? 0);
}

/**
 * Returns when the Pod became unready. This is the only sign of when an evicted Pod ended, because
 * its containers are gone before their state is read.
 */
function unreadySince({ status }: Pod): number | undefined {
  const unready = status?.conditions?.find(
    (condition) => condition.type === 'Ready' && condition.status === 'False',
  );
  return timeOf(unready?.lastTransitionTime);
}

/**
 * Returns when the Pod was deleted. Returns undefined if the Pod was not deleted, or if its task
 * had ended before the deletion.
 */
function deletionTime(pod: Pod): number | undefined {
  const { deletionTimestamp, annotations } = pod.metadata;
  if (deletionTimestamp === undefined || hasPodEndedFirst(pod)) return undefined;
  return timeOf(annotations?.[ANNOTATION.killedAt]) ?? timeOf(deletionTimestamp);
}

/**
 * True if a terminating Pod has a longer grace period than its job currently specifies. Does not
 * apply if the delete request set the Pod's grace period.
 */
export function isEndingSlowerThan({ metadata, spec, status }: Pod, graceSeconds: number): boolean {
  const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed';
  const given = metadata.deletionGracePeriodSeconds ?? 0;
  return (
    metadata.deletionTimestamp !== undefined &&
    !hasEnded &&
    given > graceSeconds &&
    given === spec.terminationGracePeriodSeconds
  );
}

/** True if the task is being stopped, or is about to be. */
export const isLeaving = ({ deleting, pod }: TaskView): boolean =>
  deleting || pod.metadata.annotations?.[ANNOTATION.intent] !== undefined;

/** True for a live task of Mezzo's own that uses the persistent volume. */
export function usesVolume(pod: Pod, volume: string): boolean {
  const task = isCreatedByMezzo(pod) ? taskViewOf(pod) : undefined;
  return task !== undefined && !task.terminal && task.volumes.includes(volume);
}
