import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, STATEFUL_SETS } from '../../../../common/schema/kubeKinds.ts';
import type { PodTemplateSpec } from '../../../../common/schema/kubeObjects.ts';
import type { Labels } from '../../model/observed/cluster.ts';
import type { GangPlan, PartPlan } from './gangPlan.ts';

/** How one kind of controller describes a gang, and labels and owns its Pods. */
interface GangKind {
  readonly ref: ResourceRef;
  readonly spec?: (plan: GangPlan, templateOf: (part: PartPlan) => PodTemplateSpec) => object;
  readonly labels: (plan: GangPlan, part: PartPlan, index: number) => Labels;
  readonly annotations?: (plan: GangPlan, part: PartPlan) => Labels;
  /** The kind of the object between the owner and the Pods of a part. */
  readonly controllers?: { readonly [Name in PartPlan['name']]?: ResourceRef };
  /** The parts whose loss of a Pod makes the controller replace all Pods. */
  readonly restartsWith?: readonly PartPlan['name'][];
}

const refOf = (group: string, version: string, kind: string): ResourceRef => ({
  group,
  version,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});

/** A kind that Mezzo does not know. */
const TRAINERS = refOf('example.com', 'v1', 'Trainer');

export const GANG_KINDS: { readonly [Kind in GangPlan['kind']]: GangKind } = {
  labels: {
    ref: TRAINERS,
    labels: ({ name, worker }) => ({
      'mezzo.dev/gang': name,
      'mezzo.dev/gang-size': String(1 + worker.minCount),
    }),
  },
  kueue: {
    ref: TRAINERS,
    labels: ({ name }) => ({ 'kueue.x-k8s.io/pod-group-name': name }),
    annotations: ({ worker }) => ({
      'kueue.x-k8s.io/pod-group-total-count': String(1 + worker.count),
    }),
  },
  children: {
    ref: TRAINERS,
    labels: ({ name, worker }) => ({ ...(!worker.isOwned && { 'mezzo.dev/gang': name }) }),
    annotations: ({ worker }, part) => ({
      ...(part !== worker &&
        !worker.isOwned && {
          'mezzo.dev/children': String(worker.minCount),
          'mezzo.dev/child-requests': `cpu=${worker.cpus},memory=64Mi,nvidia.com/gpu=${worker.gpus ?? 0}`,
        }),
    }),
    restartsWith: ['head'],
  },
  JobSet: {
    ref: refOf('jobset.x-k8s.io', 'v1alpha2', 'JobSet'),
    spec: ({ head, worker }, templateOf) => ({
      replicatedJobs: [head, worker].map((part) => ({
        name: part.name,
        ...(part.isLate && { dependsOn: [{ name: head.name, status: 'Ready' }] }),
        template: { spec: { parallelism: part.count, template: templateOf(part) } },
      })),
    }),
    labels: ({ name }, part) => ({
      'jobset.sigs.k8s.io/jobset-name': name,
      'jobset.sigs.k8s.io/replicatedjob-name': part.name,
    }),
    controllers: { head: BATCH_JOBS, worker: BATCH_JOBS },
    restartsWith: ['head', 'worker'],
  },
  LeaderWorkerSet: {
    ref: refOf('leaderworkerset.x-k8s.io', 'v1', 'LeaderWorkerSet'),
    spec: ({ head, worker }, templateOf) => ({
      startupPolicy: worker.isLate ? 'LeaderReady' : 'LeaderCreated',
      leaderWorkerTemplate: {
        size: 1 + worker.count,
        leaderTemplate: templateOf(head),
        workerTemplate: templateOf(worker),
      },
    }),
    labels: ({ name, head }, part, index) => ({
      'leaderworkerset.sigs.k8s.io/name': name,
      'leaderworkerset.sigs.k8s.io/group-index': '0',
      'leaderworkerset.sigs.k8s.io/worker-index': String(part === head ? 0 : index + 1),
    }),
    controllers: { head: STATEFUL_SETS, worker: STATEFUL_SETS },
    restartsWith: ['head', 'worker'],
  },
  RayCluster: {
    ref: refOf('ray.io', 'v1', 'RayCluster'),
    spec: ({ head, worker }, templateOf) => ({
      headGroupSpec: { template: templateOf(head) },
      workerGroupSpecs: [
        {
          groupName: worker.name,
          replicas: worker.count,
          minReplicas: worker.minCount,
          template: templateOf(worker),
        },
      ],
    }),
    labels: ({ name }, part) => ({
      'ray.io/cluster': name,
      'ray.io/node-type': part.name,
      'ray.io/group': part.name,
    }),
  },
  MPIJob: {
    ref: refOf('kubeflow.org', 'v2beta1', 'MPIJob'),
    spec: ({ head, worker }, templateOf) => ({
      launcherCreationPolicy: head.isLate ? 'WaitForWorkersReady' : 'AtStartup',
      mpiReplicaSpecs: {
        Launcher: { replicas: 1, template: templateOf(head) },
        Worker: { replicas: worker.count, template: templateOf(worker) },
      },
    }),
    labels: ({ name, head }, part) => ({
      'training.kubeflow.org/operator-name': 'mpi-operator',
      'training.kubeflow.org/job-name': name,
      'training.kubeflow.org/job-role': part === head ? 'launcher' : 'worker',
    }),
    controllers: { head: BATCH_JOBS },
  },
};
