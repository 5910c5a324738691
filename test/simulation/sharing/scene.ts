import { decodeIndexRanges } from '../../../common/model/indexRanges.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { guestJobs } from '../guests/guestJobs.ts';
import {
  type Amounts,
  type Cluster,
  isOpen,
  isWithin,
  type Job,
  type LivePod,
  readCluster,
  waitingCount,
} from '../untidy/cluster.ts';

// The cluster of the untidy scenario, with the fields that concern sharing.

export interface Policy {
  readonly reclaim: 'Never' | 'Guarantee' | 'FairShare';
  readonly afterSeconds: number;
  readonly minRunSeconds: number;
}

/** `instances` leaves out the instances that have ended for good. */
export interface SharedJob extends Job {
  readonly isAdhoc: boolean;
  readonly finished: number;
  readonly maxRunSeconds: number | undefined;
  readonly gang: AdhocJobObject['spec']['gang'];
  /** The agent of each instance for which room is gathered. */
  readonly places: readonly string[];
}

export interface Scene extends Cluster {
  readonly nowMs: number;
  readonly jobs: readonly SharedJob[];
  /** Roles by path, `ROOT` among them. */
  readonly roles: ReadonlyMap<string, { readonly weight: number; readonly policy: Policy }>;
  /** When each Pod was created or released, by name, rounded down to seconds. */
  readonly createdMs: ReadonlyMap<string, number>;
}

export const ROOT = '';
const DEFAULT_POLICY: Policy = { reclaim: 'Never', afterSeconds: 30, minRunSeconds: 300 };

export function readScene(
  api: FakeApiServer,
  topPolicy: Policy,
  releasedMs?: ReadonlyMap<string, number>,
): Scene {
  const cluster = readCluster(api);
  const pods = [...api.all(PODS)] as Pod[];
  const objects = [
    ...api.all(SERVICE_JOBS),
    ...api.all(ADHOC_JOBS),
    ...guestJobs(api),
  ] as AdhocJobObject[];
  const roles = new Map([[ROOT, { weight: 1, policy: topPolicy }]]);
  for (const { spec } of [...api.all(ROLES)] as RoleObject[]) {
    const policy = { ...DEFAULT_POLICY, ...spec.sharing } as Policy;
    roles.set(spec.path, { weight: spec.weight ?? 1, policy });
  }
  return {
    ...cluster,
    nowMs: api.clock.nowMs(),
    roles,
    jobs: cluster.jobs.flatMap((job) =>
      objects
        .filter(({ metadata }) => metadata.name === job.name)
        .map((object) => readJob(job, object, pods)),
    ),
    createdMs: new Map(
      pods.map(({ metadata }) => [
        metadata.name,
        releasedMs?.get(metadata.name) ?? Date.parse(metadata.creationTimestamp ?? ''),
      ]),
    ),
  };
}

/** Whether a task has run to its end without being stopped. */
export const hasFinished = ({ metadata, spec, status }: Pod): boolean =>
  status?.phase === 'Succeeded' &&
  metadata.deletionTimestamp === undefined &&
  spec.activeDeadlineSeconds === undefined;

function readJob(
  job: Job,
  { kind, spec, status }: AdhocJobObject,
  pods: readonly Pod[],
): SharedJob {
  const finished = new Set(decodeIndexRanges(status?.finished ?? ''));
  for (const pod of pods)
    if (hasFinished(pod) && pod.metadata.labels?.[LABEL.job] === job.name)
      finished.add(Number(pod.metadata.labels[LABEL.instance]));
  const ended = finished.size + decodeIndexRanges(status?.failed ?? '').size;
  return {
    ...job,
    instances: status?.result === undefined ? Math.max(0, job.instances - ended) : 0,
    isAdhoc: kind === ADHOC_JOBS.kind,
    finished: finished.size,
    maxRunSeconds: spec.maxRunSeconds,
    gang: spec.gang,
    places: (status?.gathering?.places ?? []).flatMap(({ agent, instances }) =>
      [...decodeIndexRanges(instances)].map(() => agent),
    ),
  };
}

export const cpus = ({ amounts }: { readonly amounts: Amounts }): number => amounts.cpus ?? 0;

export const isActive = ({ state }: LivePod): boolean =>
  state === 'starting' || state === 'running';

export const activeTasks = ({ pods }: Cluster, job: Job): readonly LivePod[] =>
  pods.filter((pod) => pod.task?.job === job.name && isActive(pod));

export const ownerOf = ({ jobs }: Scene, pod: LivePod): SharedJob | undefined =>
  jobs.find(({ name }) => name === pod.task?.job);

export const ageSeconds = ({ nowMs, createdMs }: Scene, pod: LivePod): number =>
  (nowMs - (createdMs.get(pod.name) ?? nowMs)) / 1000;

export const openRecords = ({ status }: Job) => (status.preemptions ?? []).filter(isOpen);

/** Returns the agent of each instance that has gathered room or the room of a preemption. */
export function heldPlaces(job: SharedJob): readonly string[] {
  const isGathered = (instance: number): boolean =>
    (job.status.gathering?.places ?? []).some(({ instances }) =>
      decodeIndexRanges(instances).has(instance),
    );
  const records = openRecords(job).filter(({ instance }) => !isGathered(instance));
  return [...job.places, ...records.map(({ agent }) => agent)];
}

export const waitingJobs = (scene: Scene): readonly SharedJob[] =>
  scene.jobs.filter((job) => waitingCount(scene, job) > 0);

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
