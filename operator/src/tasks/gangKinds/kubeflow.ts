/**
 * Source: Kubeflow's training operator 1.9, `pkg/controller.v1/pytorch/elastic.go`, and its MPI
 * operator 0.8, `pkg/controller/mpi_job_controller.go`.
 */
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import {
  customKind,
  forbidsRetries,
  type GangKind,
  type OwnedPart,
  type Template,
} from './gangKind.ts';

type ReplicaSpecs = Readonly<
  Record<
    string,
    { readonly replicas?: number; readonly restartPolicy?: string; readonly template?: Template }
  >
>;

interface KubeflowJob extends KubeObject {
  readonly spec?: {
    readonly pytorchReplicaSpecs?: ReplicaSpecs;
    readonly elasticPolicy?: { readonly minReplicas?: number };
    readonly mpiReplicaSpecs?: ReplicaSpecs;
    readonly launcherCreationPolicy?: string;
    readonly runPolicy?: {
      readonly backoffLimit?: number;
      readonly suspend?: boolean;
      readonly schedulingPolicy?: { readonly minAvailable?: number };
    };
  };
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

const PREFIX = 'training.kubeflow.org';

const isStopped = ({ spec, status }: KubeflowJob): boolean =>
  spec?.runPolicy?.suspend === true ||
  (status?.conditions ?? []).some(
    (each) => ['Succeeded', 'Failed'].includes(each.type) && each.status === 'True',
  );

function partOf(specs: ReplicaSpecs | undefined, name: string, defaultCount = 1): OwnedPart {
  const [, spec] = Object.entries(specs ?? {}).find(([type]) => type.toLowerCase() === name) ?? [];
  return { name, template: spec?.template, count: spec ? (spec.replicas ?? defaultCount) : 0 };
}

/** Kubeflow's minimums count the master or launcher too. */
const elastic = (workers: OwnedPart, minimum: number | undefined): OwnedPart =>
  minimum === undefined ? workers : { ...workers, minCount: minimum - 1 };

export const PYTORCH_JOB: GangKind<KubeflowJob> = {
  ref: customKind('kubeflow.org', 'v1', 'PyTorchJob'),
  isStopped,
  hasNoRetries: ({ spec }) =>
    forbidsRetries(spec?.runPolicy) ||
    Object.values(spec?.pytorchReplicaSpecs ?? {}).some((part) => part.restartPolicy === 'Never'),
  gangOf({ spec = {} }, { labels = {} }) {
    const master = partOf(spec.pytorchReplicaSpecs, 'master');
    const workers = partOf(spec.pytorchReplicaSpecs, 'worker');
    const minimum =
      spec.runPolicy?.schedulingPolicy?.minAvailable ?? spec.elasticPolicy?.minReplicas;
    const part = labels[`${PREFIX}/replica-type`];
    if (master.count > 0) return { part, parts: [master, elastic(workers, minimum)] };
    // Without a master, the workers meet at the first of them, so the gang cannot do without it.
    const first = { ...workers, name: 'first worker', count: 1 };
    return {
      part: labels[`${PREFIX}/replica-index`] === '0' ? first.name : part,
      parts: [first, elastic({ ...workers, count: workers.count - 1 }, minimum)],
    };
  },
};

export const MPI_JOB: GangKind<KubeflowJob> = {
  ref: customKind('kubeflow.org', 'v2beta1', 'MPIJob'),
  isStopped,
  hasNoRetries: ({ spec }) => forbidsRetries(spec?.runPolicy),
  gangOf({ spec = {} }, { labels }) {
    // Such a launcher is created only after all workers are ready, so none of them is elastic.
    const startsLater = spec.launcherCreationPolicy === 'WaitForWorkersReady';
    const minimum = startsLater ? undefined : spec.runPolicy?.schedulingPolicy?.minAvailable;
    return {
      part: labels?.[`${PREFIX}/job-role`],
      parts: [
        { ...partOf(spec.mpiReplicaSpecs, 'launcher'), startsLater },
        elastic(partOf(spec.mpiReplicaSpecs, 'worker', 0), minimum),
      ],
    };
  },
};
