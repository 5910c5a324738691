import type { GuestOwner } from '../model/guest.ts';
import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';

/** The kinds whose Pods can form gangs without any setting. `RayCluster` covers RayJobs, and `JobSet` TrainJobs. */
export const GANG_OWNER_KINDS = [
  'JobSet',
  'LeaderWorkerSet',
  'RayCluster',
  'PyTorchJob',
  'MPIJob',
  'TFJob',
  'XGBoostJob',
  'JAXJob',
  'PaddleJob',
] as const;

type GangOwnerKind = (typeof GANG_OWNER_KINDS)[number];

const named = (kind: GangOwnerKind | 'RayJob', name: string | undefined): GuestOwner | undefined =>
  name ? { kind, name } : undefined;

/** KubeRay puts no label on the submitter of a RayJob, but always sets this variable. */
const isRaySubmitter = ({ spec }: Pod): boolean =>
  spec.containers[0]?.env?.some(({ name }) => name === 'RAY_JOB_SUBMISSION_ID') === true;

/** Returns the object that describes the Pod's gang. It is often the owner of the Pod's controller. */
export function gangOwnerOf(pod: Pod): GuestOwner | undefined {
  const { apiVersion = '', kind, name } = controllerOf(pod) ?? {};
  const { labels = {} } = pod.metadata;
  const isOfMpi = labels['training.kubeflow.org/operator-name'] === 'mpi-operator';
  switch (`${kind}.${apiVersion.split('/')[0]}`) {
    case 'Job.batch':
      if (isOfMpi) return named('MPIJob', labels['training.kubeflow.org/job-name']);
      if (isRaySubmitter(pod)) return named('RayJob', name);
      return named('JobSet', labels['jobset.sigs.k8s.io/jobset-name']);
    case 'StatefulSet.apps':
      return named('LeaderWorkerSet', labels['leaderworkerset.sigs.k8s.io/name']);
    case 'RayCluster.ray.io':
      return named('RayCluster', name);
    case 'PyTorchJob.kubeflow.org':
    case 'TFJob.kubeflow.org':
    case 'XGBoostJob.kubeflow.org':
    case 'JAXJob.kubeflow.org':
    case 'PaddleJob.kubeflow.org':
      return named(kind as GangOwnerKind, name);
    case 'MPIJob.kubeflow.org':
      return isOfMpi ? named('MPIJob', name) : undefined;
    default:
      return undefined;
  }
}
