import type { PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import {
  dependsOn,
  jobSet,
  leaderWorkerSet,
  type Manifest,
  mpiJob,
  rayCluster,
  rayJob,
  replicatedJob,
} from '../../support/trainingManifests.ts';

export const GPU = 'nvidia.com/gpu';

/** One object that each team submits. Two of its Pods take all 8 GPUs of a node. */
export interface Work {
  /** The names of its Pods start with it. */
  readonly name: string;
  readonly manifest: Manifest;
  /** The number of Pods that must run for it to make progress. */
  readonly size: number;
  /** Matches its status after a success. Without it, the work runs until its user deletes it. */
  readonly success?: RegExp;
  /** True if its controller recovers from the crash of a worker. */
  readonly recovers?: true;
}

export const template = (limits: Record<string, string>, more = {}): PodTemplateSpec => ({
  spec: {
    containers: [{ name: 'main', image: 'registry.example/train:1', resources: { limits } }],
    terminationGracePeriodSeconds: 1,
    ...more,
  },
});

const SMALL = { cpu: '1', memory: '1Gi' };
const LARGE = { cpu: '8', memory: '16Gi', [GPU]: '8' };
export const ONCE = { restartPolicy: 'Never' };
const WORKERS = { replicas: 2, template: template(LARGE) };
const COMPLETED = /"terminalState":"Completed"/;

/** The name of a JobSet's step that must complete before the others start. */
export const FIRST_STEP = 'fetch';

export const WORKS: readonly Work[] = [
  {
    name: 'jobset',
    manifest: jobSet([
      replicatedJob('driver', 1, template(SMALL, ONCE)),
      replicatedJob('train', 2, template(LARGE, ONCE)),
    ]),
    size: 3,
    success: COMPLETED,
    recovers: true,
  },
  {
    name: 'steps',
    manifest: jobSet([
      replicatedJob(FIRST_STEP, 1, template(SMALL, ONCE)),
      replicatedJob('server', 1, template(LARGE, ONCE), dependsOn(FIRST_STEP, 'Complete')),
      replicatedJob('train', 1, template(LARGE, ONCE), dependsOn('server', 'Ready')),
    ]),
    size: 2,
    success: COMPLETED,
  },
  {
    name: 'lws',
    manifest: leaderWorkerSet(2, template(LARGE), { startupPolicy: 'LeaderReady' }),
    size: 2,
    recovers: true,
  },
  {
    name: 'rayjob',
    manifest: rayJob(rayCluster(template(SMALL), { ...WORKERS, minReplicas: 1 })),
    size: 4,
    success: /"jobDeploymentStatus":"Complete"/,
    recovers: true,
  },
  {
    name: 'mpi',
    manifest: mpiJob(template(SMALL), WORKERS, { launcherCreationPolicy: 'WaitForWorkersReady' }),
    size: 3,
    success: /"reason":"MPIJobSucceeded"/,
  },
];
