// The objects of other projects as their users write them, without any setting of Mezzo.

import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { PodTemplateSpec as Template } from '../../common/schema/kubeObjects.ts';

export interface Manifest {
  readonly ref: ResourceRef;
  readonly spec: object;
}

const refOf = (group: string, version: string, kind: string): ResourceRef => ({
  group,
  version,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});

export const objectOf = ({ ref, spec }: Manifest, metadata: KubeObject['metadata']) => ({
  apiVersion: `${ref.group}/${ref.version}`,
  kind: ref.kind,
  metadata,
  spec,
});

export const replicatedJob = (name: string, pods: number, template: Template, more = {}) => ({
  name,
  template: { spec: { parallelism: pods, completions: pods, backoffLimit: 0, template } },
  ...more,
});

export const dependsOn = (name: string, status: 'Ready' | 'Complete') => ({
  dependsOn: [{ name, status }],
});

export const jobSet = (replicatedJobs: readonly object[], more = {}): Manifest => ({
  ref: refOf('jobset.x-k8s.io', 'v1alpha2', 'JobSet'),
  spec: { replicatedJobs, failurePolicy: { maxRestarts: 1 }, ...more },
});

export const leaderWorkerSet = (size: number, workerTemplate: Template, more = {}): Manifest => ({
  ref: refOf('leaderworkerset.x-k8s.io', 'v1', 'LeaderWorkerSet'),
  spec: { leaderWorkerTemplate: { size, workerTemplate }, ...more },
});

export const rayCluster = (head: Template, workers: object, more = {}): Manifest => ({
  ref: refOf('ray.io', 'v1', 'RayCluster'),
  spec: {
    headGroupSpec: { template: head },
    workerGroupSpecs: [{ groupName: 'gpu', ...workers }],
    ...more,
  },
});

export const rayJob = ({ spec }: Manifest): Manifest => ({
  ref: refOf('ray.io', 'v1', 'RayJob'),
  spec: { entrypoint: 'python train.py', shutdownAfterJobFinishes: true, rayClusterSpec: spec },
});

export const pyTorchJob = (pytorchReplicaSpecs: object, more = {}): Manifest => ({
  ref: refOf('kubeflow.org', 'v1', 'PyTorchJob'),
  spec: { pytorchReplicaSpecs, ...more },
});

export const mpiJob = (launcher: Template, workers: object, more = {}): Manifest => ({
  ref: refOf('kubeflow.org', 'v2beta1', 'MPIJob'),
  spec: {
    mpiReplicaSpecs: { Launcher: { replicas: 1, template: launcher }, Worker: workers },
    runPolicy: { cleanPodPolicy: 'Running' },
    ...more,
  },
});
