import { equalJson, stableJson } from '../../../common/model/hash.ts';
import { jobKeyOf } from '../../../common/model/job.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { TaskState } from '../../../common/model/taskState.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type {
  AdhocJobObject,
  AgentObject,
  MaintenanceWindowObject,
  QuotaObject,
  ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { emptiedBy } from '../capacity/emptiedAgents.ts';
import { isLeftToKubelet } from '../jobs/shared/decideOrphan.ts';
import { findJob } from '../jobs/shared/jobWorkloads.ts';
import { isFiguresOnly } from '../jobs/shared/statusPace.ts';
import { VOLUME_LABEL } from '../reservations/volumes/volumeNames.ts';
import type { World } from '../runtime/world.ts';
import { isOpen } from '../scheduler/preemption/records.ts';
import { jobOfPod } from '../tasks/jobOfPod.ts';
import { isReachable } from '../tasks/rules/taskLifecycle.ts';
import { isAmbiguousEnd, isCreatedByMezzo, taskViewOf } from '../tasks/taskView.ts';
import type { ControllerName } from './controllerSet.ts';

export interface RoutingTargets {
  readonly enqueue: (controller: ControllerName, key: string) => void;
  readonly trigger: () => void;
  /** A kubelet refused to admit a task's Pod, for this reason. */
  readonly refused: (reason: string) => void;
  /**
   * Called for an illegal task transition, which means that the Pod's previous or current state was
   * misjudged.
   */
  readonly illegal: (pod: Pod, from: TaskState, to: TaskState) => void;
}

const keyOf = (object: KubeObject): string =>
  `${object.metadata.namespace ?? ''}/${object.metadata.name}`;

/** Routes each change to the controllers it concerns. Returns a function that stops it. */
export function routeEvents(
  world: World,
  { enqueue, trigger, refused, illegal }: RoutingTargets,
): () => void {
  const preemptions = (
    kind: 'ServiceJob' | 'AdhocJob',
    job: ServiceJobObject | AdhocJobObject,
  ): void => {
    if (job.status?.preemptions?.some(isOpen) !== true) return;
    enqueue('preemption', jobKeyOf(kind, job.metadata.namespace ?? '', job.metadata.name));
  };
  const jobsOfRoles = (): void => {
    for (const job of world.serviceJobs.list()) enqueue('serviceJob', keyOf(job));
    for (const job of world.adhocJobs.list()) enqueue('adhocJob', keyOf(job));
    for (const cron of world.cronJobs.list()) enqueue('cronJob', keyOf(cron));
  };
  const stops = [
    world.serviceJobs.subscribe((event) => {
      const { object } = event;
      if (!isFigure(event)) enqueue('serviceJob', keyOf(object));
      preemptions('ServiceJob', object);
    }),
    world.adhocJobs.subscribe((event) => {
      const { object } = event;
      if (!isFigure(event)) enqueue('adhocJob', keyOf(object));
      preemptions('AdhocJob', object);
      const cron = object.metadata.labels?.[LABEL.cronJob];
      if (cron !== undefined) enqueue('cronJob', `${object.metadata.namespace ?? ''}/${cron}`);
    }),
    world.cronJobs.subscribe(({ object }) => enqueue('cronJob', keyOf(object))),
    world.pods.subscribe((event) => {
      const { object } = event;
      const refusal = refusalIn(event);
      if (refusal !== undefined) refused(refusal);
      judgeTransition(event, illegal);
      const job = isCreatedByMezzo(object) ? jobOfPod(object)?.key : undefined;
      if (job !== undefined && !(isLeaving(event) && findJob(world, job) === undefined)) {
        const [kind, ...key] = job.split('/');
        enqueue(kind === 'ServiceJob' ? 'serviceJob' : 'adhocJob', key.join('/'));
      }
      for (const name of volumesAbout(object)) enqueue('volume', name);
      if (isDeletedAfterEnd(event)) enqueue('taskEnd', keyOf(object));
      trigger();
    }),
    world.nodes.subscribe(({ object }) => {
      enqueue('agent', object.metadata.name);
      trigger();
    }),
    world.agents.subscribe((event) => {
      if (!isSpecChange(event) && !isNewEstimate(event)) return;
      enqueue('agent', event.object.metadata.name);
      trigger();
    }),
    world.roles.subscribe((event) => {
      if (!isSpecChange(event)) return;
      enqueue('role', `Role/${event.object.metadata.name}`);
      jobsOfRoles();
      trigger();
    }),
    world.quotas.subscribe((event) => {
      if (isSpecChange(event)) enqueue('role', `Quota/${event.object.metadata.name}`);
      else if (!isVerdict(event)) return;
      jobsOfRoles();
      trigger();
    }),
    world.reservations.subscribe(({ object }) => {
      enqueue('reservation', object.metadata.name);
      if (object.spec.volume !== undefined) enqueue('volume', object.metadata.name);
      trigger();
    }),
    world.maintenanceWindows.subscribe((event) => {
      enqueue('maintenance', event.object.metadata.name);
      for (const job of servicesOn(world, agentsTurned(event))) enqueue('serviceJob', job);
      trigger();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

/**
 * True if only informational figures in a job's status changed. The job's own controller wrote
 * them, and would make the same decision again.
 */
function isFigure({
  kind,
  object,
  previous,
}: Change<ServiceJobObject> | Change<AdhocJobObject>): boolean {
  return (
    kind === 'modified' &&
    previous !== undefined &&
    equalJson(withoutStatus(previous), withoutStatus(object)) &&
    isFiguresOnly(previous.status ?? {}, object.status ?? {})
  );
}

const withoutStatus = ({ metadata, spec }: ServiceJobObject | AdhocJobObject): object => ({
  spec,
  metadata: { ...metadata, resourceVersion: '' },
});

/**
 * True for a Pod change that a deleted job can ignore. A deleted job's Pods can cause thousands of
 * such changes, and jobs are reconciled periodically anyway.
 */
const isLeaving = ({ kind, object }: Change<Pod>): boolean =>
  kind === 'deleted' || (kind === 'modified' && isLeftToKubelet(taskViewOf(object)));

/** True when the deletion of a Pod, some of whose containers had ended, is seen for the first time. */
const isDeletedAfterEnd = ({ kind, object, previous }: Change<Pod>): boolean =>
  kind !== 'deleted' &&
  previous?.metadata.deletionTimestamp === undefined &&
  object.metadata.annotations?.[ANNOTATION.endedFirst] !== undefined;

/** Agents that a maintenance window has started or stopped draining. */
function agentsTurned({
  kind,
  object,
  previous,
}: Change<MaintenanceWindowObject>): readonly string[] {
  const now = emptiedBy(object);
  if (kind !== 'modified' || previous === undefined) return now;
  const before = emptiedBy(previous);
  return [
    ...now.filter((agent) => !before.includes(agent)),
    ...before.filter((agent) => !now.includes(agent)),
  ];
}

/** Service jobs with tasks on these agents, as `namespace/name`. */
function servicesOn({ pods }: World, agents: readonly string[]): ReadonlySet<string> {
  const jobs = agents
    .flatMap((agent) => pods.byIndex('node', agent))
    .flatMap((pod) => jobOfPod(pod)?.key ?? [])
    .filter((key) => key.startsWith('ServiceJob/'));
  return new Set(jobs.map((key) => key.slice('ServiceJob/'.length)));
}

/** Returns the volume whose folder the Pod manages, and the volumes that its task uses. */
function volumesAbout(pod: Pod): readonly string[] {
  const own = pod.metadata.labels?.[VOLUME_LABEL];
  return [
    ...(own === undefined ? [] : [own]),
    ...(isCreatedByMezzo(pod) ? taskViewOf(pod).volumes : []),
  ];
}

/** The reason when a task's Pod has just failed and none of its containers had started. */
function refusalIn({ kind, object, previous }: Change<Pod>): string | undefined {
  const isNew = kind === 'modified' && previous?.status?.phase !== 'Failed';
  if (!isNew || object.status?.phase !== 'Failed' || !isCreatedByMezzo(object)) return undefined;
  const { state, startedAtMs } = taskViewOf(object);
  return state.state === 'LOST' && startedAtMs === undefined ? state.reason : undefined;
}

function judgeTransition(
  { kind, object, previous }: Change<Pod>,
  illegal: RoutingTargets['illegal'],
): void {
  if (kind !== 'modified' || previous === undefined || !isCreatedByMezzo(object)) return;
  if (isAmbiguousEnd(object) || isAmbiguousEnd(previous)) return;
  const from = taskViewOf(previous).state.state;
  const to = taskViewOf(object).state.state;
  if (!isReachable(from, to)) illegal(object, from, to);
}

interface Change<T extends KubeObject> {
  readonly kind: string;
  readonly object: T;
  readonly previous?: T;
}

/** The node's agent has updated its revocable estimate. */
function isNewEstimate({ object, previous }: Change<AgentObject>): boolean {
  return stableJson(object.status?.revocable) !== stableJson(previous?.status?.revocable);
}

/** True if a quota's effective amounts changed because it was accepted or refused. */
function isVerdict({ object, previous }: Change<QuotaObject>): boolean {
  return stableJson(object.status?.inEffect) !== stableJson(previous?.status?.inEffect);
}

/**
 * True unless the event leaves the spec unchanged. The operator updates the statuses of roles and
 * agents every few seconds, and reconciling after each of those writes would loop forever.
 */
function isSpecChange(event: Change<KubeObject>): boolean {
  return (
    event.kind !== 'modified' ||
    event.object.metadata.generation !== event.previous?.metadata.generation
  );
}
