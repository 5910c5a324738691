import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { OwnerStatus } from './chapter.ts';

/** The fields that the drill reads of a Deployment, a StatefulSet or a Job. */
export interface Owner extends KubeObject {
  readonly spec: { readonly replicas?: number; readonly parallelism?: number };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly availableReplicas?: number;
    readonly ready?: number;
    readonly failed?: number;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

export function serviceStatus({ metadata, spec, status = {} }: Owner): OwnerStatus {
  const { replicas = 0, updatedReplicas = 0, availableReplicas: ready = 0 } = status;
  const isWhole =
    status.observedGeneration === metadata.generation &&
    [replicas, updatedReplicas, ready].every((count) => count === spec.replicas);
  return { ready, isWhole, failures: 0 };
}

const hasCondition = ({ status }: Owner, type: string): boolean =>
  (status?.conditions ?? []).some((each) => each.type === type && each.status === 'True');

/** Sums up one Job, or all the Jobs of a CronJob. */
export function jobsStatus(jobs: readonly Owner[]): OwnerStatus {
  const total = (field: 'ready' | 'failed'): number =>
    jobs.reduce((sum, { status }) => sum + (status?.[field] ?? 0), 0);
  const isComplete = jobs.length > 0 && jobs.every((job) => hasCondition(job, 'Complete'));
  const hasFailed = jobs.some(
    (job) => hasCondition(job, 'FailureTarget') || hasCondition(job, 'Failed'),
  );
  return {
    ready: total('ready'),
    isWhole: total('ready') === jobs[0]?.spec.parallelism,
    failures: total('failed'),
    result: (hasFailed && 'Failed') || (isComplete && 'Complete') || undefined,
  };
}
