import { equalJson } from '../../../../common/model/hash.ts';
import { type JobKind, jobKeyOf } from '../../../../common/model/job.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { sortedWithin } from '../../../../common/model/rowsWithin.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { CronJobObject, JobObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { isQuotaChange, isReservationChange } from '../../capacity/changes.ts';
import { accessChanges, deletedRoleEvents } from '../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE, roleTableOf } from '../../capacity/roleTable.ts';
import type { CacheEvent, CacheReader } from '../../runtime/cache.ts';
import { isSpecChange, ownKey, type Source, type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import { isFiguresOnly } from '../../runtime/rules/decideStatusDelay.ts';
import type { World } from '../../runtime/world.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import { jobOfPod } from '../../tasks/jobOfPod.ts';
import { isCreatedByMezzo, taskViewOf } from '../../tasks/taskView.ts';
import { watchGangRoom } from '../gang/watchGangRoom.ts';
import { isLeftToKubelet } from './decideOrphan.ts';
import { lacksRole } from './jobRole.ts';

/** Watches for jobs that are created, edited or deleted. */
export const watchEdits = (jobs: CacheReader<JobObject>): Watch =>
  watch(jobs, (event) => (isEdit(event) ? ownKey(event) : []));

/** Watches the records in the statuses of jobs, and the roles and quotas that limit the jobs. */
export const watchRecordsAndLimits = (world: World, jobs: CacheReader<JobObject>): Watch[] => [
  watch(jobs, (event) => (isNewRecord(event) ? ownKey(event) : [])),
  ...watchRoles(world, jobs, ({ spec }) => spec.role),
  ...watchGangRoom(
    world,
    jobs,
    ({ spec, status = {} }) => spec.gang !== undefined && !('result' in status),
  ),
];

/**
 * When a role or a quota changes, enqueues the jobs of the same top-level role, and all jobs that may
 * be waiting for something. When a reservation changes, enqueues the jobs that have a limit and the
 * same top-level role: a refinement also takes from its parent. When a role opens or closes to a
 * namespace, enqueues the jobs that may name it. When a Pool changes, enqueues gangs and the jobs that list pools.
 */
export function watchRoles<Job extends JobObject | CronJobObject>(
  { roles, quotas, reservations, namespaces, pools }: World,
  jobs: CacheReader<Job>,
  namedRoleOf: (job: Job) => string,
): Watch[] {
  const limitedJobsNear = (role: string): readonly string[] => {
    if (jobs.size === 0) return [];
    const [top = role] = role.split('/');
    const limited = sortedWithin(roleTableOf(roles.list(), quotas.list()).specs, top).filter(
      (spec) => [spec, ...(spec.pools ?? [])].some(({ limits }) => Object.keys(limits).length > 0),
    );
    if (limited.length === 0) return [];
    return jobs
      .list()
      .filter((job) => limited.some(({ path }) => isWithin(reportedRoleOf(job), path)))
      .map((job) => cacheKey(job.metadata));
  };
  const jobsNear = (role: string): readonly string[] => {
    const [top = role] = role.split('/');
    return jobs
      .list()
      .filter((job) => isWithin(reportedRoleOf(job), top) || !isSettled(job))
      .map((job) => cacheKey(job.metadata));
  };
  const inDefaultRole = (): readonly string[] =>
    jobs.list().flatMap((job) => (namedRoleOf(job) === DEFAULT_ROLE ? cacheKey(job.metadata) : []));
  return [
    watch(changesOf(roles), (event) =>
      isSpecChange(event) ? jobsNear(event.object.spec.path) : [],
    ),
    watch(changesOf(roles), (event) => (mayGiveRoles(event) ? inDefaultRole() : [])),
    watch(deletedRoleEvents({ roles, quotas }), inDefaultRole),
    watch(accessChanges({ roles, quotas, namespaces }), (concerns) =>
      jobs
        .list()
        .flatMap((job) =>
          concerns(job.metadata.namespace ?? '', namedRoleOf(job)) ? cacheKey(job.metadata) : [],
        ),
    ),
    watchNewNamespaces(namespaces, jobs),
    watch(changesOf(quotas), (event) =>
      isQuotaChange(event) ? jobsNear(event.object.spec.role) : [],
    ),
    watch(changesOf(pools), (event) =>
      isSpecChange(event)
        ? jobs
            .list()
            .filter(readsPools)
            .map((job) => cacheKey(job.metadata))
        : [],
    ),
    watch(changesOf(reservations), (event) =>
      isReservationChange(event) ? limitedJobsNear(event.object.spec.role) : [],
    ),
  ];
}

/** Enqueues the jobs that may have been seen before their Namespace: see `awaitsNamespace`. */
const watchNewNamespaces = (
  namespaces: World['namespaces'],
  jobs: Pick<CacheReader<JobObject | CronJobObject>, 'list'>,
): Watch =>
  watch(changesOf(namespaces), ({ kind, object }) =>
    (kind === 'added' ? jobs.list() : [])
      .filter((job) => job.metadata.namespace === object.metadata.name && lacksRole(job))
      .map((job) => cacheKey(job.metadata)),
  );

function readsPools({ spec }: JobObject | CronJobObject): boolean {
  const { pools, gang } = 'jobTemplate' in spec ? spec.jobTemplate.spec : spec;
  return (pools ?? gang) !== undefined;
}

/** A Namespace may name a Role before that exists, so every new or deleted Role counts. */
const mayGiveRoles = (event: CacheEvent<RoleObject>): boolean =>
  event.kind !== 'modified' ||
  !equalJson(event.object.spec.namespaces, event.previous.spec.namespaces);

/** Leaves out the objects that exist at the start, when every job is enqueued anyway. */
const changesOf = <T>(cache: CacheReader<T>): Source<CacheEvent<T>> => ({
  subscribe: (handler) => cache.subscribeToChanges(handler),
});

function isSettled({ status = {} }: JobObject | CronJobObject): boolean {
  if ('result' in status) return true;
  const isUpdating = 'update' in status && status.update?.finishedAt === undefined;
  const isReady = status.conditions?.some(
    (condition) => condition.type === 'Ready' && condition.status === 'True',
  );
  return isReady === true && !isUpdating && !('pending' in status);
}

/** Watches a source of `kind/namespace/name` for the keys of one kind. */
export const watchJobKeys = (jobKeys: Source<string>, kind: JobKind | 'CronJob'): Watch =>
  watch(jobKeys, (jobKey) => withoutKind(kind, jobKey));

/** Enqueues `kind/namespace/name` when a job with an open preemption changes. */
export function watchOpenPreemptions({ serviceJobs, adhocJobs }: World): Watch[] {
  const watchKind = (kind: JobKind, jobs: CacheReader<JobObject>): Watch =>
    watch(jobs, ({ object: { metadata, status } }) =>
      status?.preemptions?.some(isOpen)
        ? [jobKeyOf(kind, metadata.namespace ?? '', metadata.name)]
        : [],
    );
  return [watchKind('ServiceJob', serviceJobs), watchKind('AdhocJob', adhocJobs)];
}

/** The `namespace/name` of the Pod's job; empty unless the job is of this kind. */
export function jobOfKind(kind: JobKind, pod: Pod): readonly string[] {
  const job = isCreatedByMezzo(pod) ? jobOfPod(pod) : undefined;
  return job === undefined ? [] : withoutKind(kind, job.key);
}

const withoutKind = (kind: string, jobKey: string): readonly string[] =>
  jobKey.startsWith(`${kind}/`) ? [jobKey.slice(kind.length + 1)] : [];

/** Figures are no record: the job's own controller wrote them, and would decide the same again. */
const isNewRecord = (event: CacheEvent<JobObject>): boolean =>
  event.kind === 'modified' &&
  !isFiguresOnly(event.previous.status ?? {}, event.object.status ?? {}) &&
  !isEdit(event);

const isEdit = (event: CacheEvent<JobObject>): boolean =>
  event.kind !== 'modified' || !equalJson(definitionOf(event.previous), definitionOf(event.object));

/** The numbers say which slots a job has, so only a decision about the whole job checks them. */
const definitionOf = ({ metadata, spec, status = {} }: JobObject): object => ({
  spec,
  numbers: 'numbers' in status && status.numbers,
  metadata: { ...metadata, resourceVersion: '' },
});

/**
 * True for a Pod change that a deleted job can ignore. A deleted job's Pods can cause thousands of
 * such changes, and jobs are reconciled periodically anyway.
 */
export const isLeaving = ({ kind, object }: CacheEvent<Pod>): boolean =>
  kind === 'deleted' || (kind === 'modified' && isLeftToKubelet(taskViewOf(object)));
