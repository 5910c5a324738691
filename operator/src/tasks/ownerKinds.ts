/**
 * Everything that Mezzo knows of the controllers that own guests. `OWNER_KINDS` has one row for each
 * kind. A kind without a row gets `UNKNOWN`, and its Pods are judged by what they show.
 * Source: Kueue, `pkg/controller/jobframework/interface.go`; the controllers in Kubernetes.
 */

import { type Guest, type GuestOwner, isInfrastructure } from '../../../common/model/guest.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS, DEPLOYMENTS, STATEFUL_SETS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasPodEnded } from './containerFacts.ts';
import { disruptionOf, isEvicted } from './endCause.ts';
import type { GangKind } from './gangKinds/gangKind.ts';
import { JOB_SET } from './gangKinds/jobSet.ts';
import { MPI_JOB, trainingJob } from './gangKinds/kubeflow.ts';
import { LEADER_WORKER_SET } from './gangKinds/leaderWorkerSet.ts';
import { RAY_CLUSTER } from './gangKinds/ray.ts';

/** The fields that Mezzo reads of a Deployment, a StatefulSet or a Job. */
export interface OwnerObject extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly ordinals?: { readonly start?: number };
    readonly podManagementPolicy?: string;
    readonly paused?: boolean;
    readonly progressDeadlineSeconds?: number;
    readonly strategy?: { readonly rollingUpdate?: { readonly maxUnavailable?: number | string } };
    readonly parallelism?: number;
    readonly completions?: number;
    readonly backoffLimit?: number;
    readonly backoffLimitPerIndex?: number;
    readonly suspend?: boolean;
    readonly activeDeadlineSeconds?: number;
    readonly podFailurePolicy?: { readonly rules?: readonly FailureRule[] };
  };
  readonly status?: {
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly availableReplicas?: number;
    readonly succeeded?: number;
    readonly failed?: number;
    readonly uncountedTerminatedPods?: { readonly failed?: readonly string[] };
    readonly failedIndexes?: string;
    readonly startTime?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

export interface FailureRule {
  readonly action: string;
  readonly onExitCodes?: { readonly operator: string; readonly values: readonly number[] };
  readonly onPodConditions?: readonly { readonly type: string; readonly status?: string }[];
}

export interface OwnerKind {
  /** True if the Pods are replicas of a service, which is lost with its last ready Pod. */
  readonly isService: boolean;
  /** True if each gang is a replica of a service, which is lost with its last gang. */
  readonly servesInGangs?: true;
  /** True if the owner creates all its Pods without waiting for one of them to start. */
  readonly createsAllAtOnce: boolean;
  /** How the owner replaces the Pods whose room is held (`leavesRoom`). */
  readonly succession: Succession;
  /** Set if the owner describes gangs. It applies only if `--gangs-of` names the kind. */
  readonly gangs?: GangKind;
}

interface Succession {
  /** Unset if Mezzo does not read the owner. Only time then shows that no successor comes. */
  readonly ref?: ResourceRef;
  /** True if the successor has the name and the number of its predecessor. */
  readonly isNumbered: boolean;
  /** The longest time that the owner may need to create a successor, after the old Pod has ended. */
  readonly holdMs: number;
  /** Set if room is held for the lost members of gangs, and not for deleted replicas. */
  readonly isMember?: (guest: Guest) => boolean;
  /** Returns the number of Pods that the owner wants to run now. `gangs` says it for each part. */
  readonly wanted?: (owner: OwnerObject) => number;
}

const isDeleted = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined;
const replicasOf = ({ spec }: OwnerObject): number => spec?.replicas ?? 1;

const JOB_ENDS: ReadonlySet<string> = new Set([
  'FailureTarget',
  'Failed',
  'SuccessCriteriaMet',
  'Complete',
]);

/** True if a Job has ended or is suspended. */
export const isJobStopped = ({ spec, status }: OwnerObject): boolean =>
  spec?.suspend === true ||
  (status?.conditions ?? []).some((each) => JOB_ENDS.has(each.type) && each.status === 'True');

/** Source: Kubernetes `pkg/controller/job/job_controller.go`, `manageJob`. */
export function activePodsOf(job: OwnerObject): number {
  const { parallelism = 1, completions } = job.spec ?? {};
  const { succeeded = 0 } = job.status ?? {};
  if (isJobStopped(job)) return 0;
  if (completions === undefined) return succeeded > 0 ? 0 : parallelism;
  return Math.min(parallelism, completions - succeeded);
}

/** The back-off of a Job grows to ten minutes. */
const JOB_HOLD_MS = 660_000;

const isLost = (pod: Pod): boolean =>
  pod.status?.phase === 'Failed' || (isDeleted(pod) && pod.status?.phase !== 'Succeeded');

const ownerOfGangs = (gangs: GangKind, holdMs = 60_000): OwnerKind => ({
  isService: false,
  createsAllAtOnce: false,
  gangs,
  succession: {
    ref: gangs.ref,
    isNumbered: false,
    holdMs,
    isMember: ({ gang }) => gang?.parts !== undefined,
  },
});

const UNREAD: Succession = { isNumbered: false, holdMs: 30_000 };

const OWNER_KINDS: Readonly<Record<string, OwnerKind>> = {
  Deployment: {
    isService: true,
    createsAllAtOnce: true,
    succession: { ref: DEPLOYMENTS, isNumbered: false, holdMs: 60_000, wanted: replicasOf },
  },
  ReplicaSet: { isService: true, createsAllAtOnce: true, succession: UNREAD },
  Rollout: { isService: true, createsAllAtOnce: true, succession: UNREAD },
  StatefulSet: {
    isService: true,
    createsAllAtOnce: false,
    succession: { ref: STATEFUL_SETS, isNumbered: true, holdMs: 60_000, wanted: replicasOf },
  },
  Job: {
    isService: false,
    createsAllAtOnce: true,
    succession: {
      ref: BATCH_JOBS,
      isNumbered: false,
      holdMs: JOB_HOLD_MS,
      isMember: ({ gang }) => gang !== undefined,
      wanted: activePodsOf,
    },
  },
  JobSet: ownerOfGangs(JOB_SET, JOB_HOLD_MS),
  // A new leader may load a model before its workers are created.
  LeaderWorkerSet: { ...ownerOfGangs(LEADER_WORKER_SET, 1_800_000), servesInGangs: true },
  RayCluster: ownerOfGangs(RAY_CLUSTER),
  PyTorchJob: ownerOfGangs(trainingJob('PyTorchJob', 'pytorchReplicaSpecs')),
  TFJob: ownerOfGangs(trainingJob('TFJob', 'tfReplicaSpecs')),
  XGBoostJob: ownerOfGangs(trainingJob('XGBoostJob', 'xgbReplicaSpecs')),
  JAXJob: ownerOfGangs(trainingJob('JAXJob', 'jaxReplicaSpecs')),
  PaddleJob: ownerOfGangs(trainingJob('PaddleJob', 'paddleReplicaSpecs')),
  MPIJob: ownerOfGangs(MPI_JOB),
};

const UNKNOWN: OwnerKind = { isService: false, createsAllAtOnce: false, succession: UNREAD };

export const ownerKindOf = (owner: GuestOwner | undefined): OwnerKind =>
  owner !== undefined && Object.hasOwn(OWNER_KINDS, owner.kind)
    ? (OWNER_KINDS[owner.kind] as OwnerKind)
    : UNKNOWN;

export const isKnownOwner = (owner: GuestOwner | undefined): boolean =>
  owner !== undefined && Object.hasOwn(OWNER_KINDS, owner.kind);

/** Until its LeaderWorkerSet is read, for example, a member looks like any Pod of a StatefulSet. */
const mayChangeOwner = ({ reading, owner }: Guest): boolean =>
  reading?.isRead === false && reading.of.kind !== owner.kind;

/**
 * True for a guest that is a replica of a service: it never ends by itself, and a controller keeps it
 * up. A Deployment has its replicas in ReplicaSets; Flink attaches other Pods to it directly.
 */
export function isReplica(pod: Pod): boolean {
  if (pod.guest === undefined || (pod.spec.restartPolicy ?? 'Always') !== 'Always') return false;
  const [kind, controller] = [ownerKindOf(pod.guest.owner), controllerOf(pod)];
  if (kind.isService) return controller?.kind !== DEPLOYMENTS.kind;
  return kind === UNKNOWN && controller !== undefined && !isInfrastructure(pod);
}

/** Returns what a guest is to its service, if an owner of gangs runs one. A training gang is none. */
export const inGangService = (pod: {
  readonly metadata: Pod['metadata'];
  readonly guest?: Pick<Guest, 'owner'> | undefined;
}) => ownerKindOf(pod.guest?.owner).gangs?.inService?.(pod.metadata);

/**
 * True if a guest's room is held for a successor, unless Mezzo has evicted the guest. That is so for
 * each drained Pod with a controller, for a replica or a member of a gang that is deleted or evicted,
 * and for a member that fails.
 */
export function leavesRoom(pod: Pod): boolean {
  const { guest } = pod;
  if (!(guest?.isEvictable || guest?.isProtected) || mayChangeOwner(guest)) return false;
  const isDrained = disruptionOf(pod)?.cause === 'drained' && isLost(pod);
  if (isDrained && controllerOf(pod) !== undefined && !isInfrastructure(pod)) return true;
  const { isMember } = ownerKindOf(guest.owner).succession;
  if (isMember) return isMember(guest) && isLost(pod);
  return (isDeleted(pod) || (hasPodEnded(pod) && isEvicted(pod))) && isReplica(pod);
}
