/**
 * Source: Kubeflow's training operator 1.9, `pkg/controller.v1/`, and its MPI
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

type SpecsField = `${'pytorch' | 'mpi' | 'tf' | 'xgb' | 'jax' | 'paddle'}ReplicaSpecs`;

interface KubeflowJob extends KubeObject {
  readonly spec?: { readonly [Field in SpecsField]?: ReplicaSpecs } & {
    readonly elasticPolicy?: { readonly minReplicas?: number };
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

/** Kubeflow's minimums count the other members too, such as the master or launcher. */
const elastic = (workers: OwnedPart, minimum: number | undefined, others = 1): OwnedPart =>
  minimum === undefined ? workers : { ...workers, minCount: minimum - others };

const LEADERS = ['master', 'chief'];

/** The kinds of the training operator differ only in the field that has their replicas. */
export const trainingJob = (kind: string, field: SpecsField): GangKind<KubeflowJob> => ({
  ref: customKind('kubeflow.org', 'v1', kind),
  isStopped,
  hasNoRetries: ({ spec }) =>
    forbidsRetries(spec?.runPolicy) ||
    Object.values(spec?.[field] ?? {}).some((part) => part.restartPolicy === 'Never'),
  gangOf({ spec = {} }, { labels = {} }) {
    const fixed = [...LEADERS, 'ps', 'evaluator']
      .map((name) => partOf(spec[field], name))
      .filter(({ count }) => count > 0);
    const others = fixed.reduce((sum, { count }) => sum + count, 0);
    const workers = partOf(spec[field], 'worker');
    const minimum =
      spec.runPolicy?.schedulingPolicy?.minAvailable ?? spec.elasticPolicy?.minReplicas;
    const part = labels[`${PREFIX}/replica-type`];
    if (workers.count === 0 || fixed.some(({ name }) => LEADERS.includes(name)))
      return { part, parts: [...fixed, elastic(workers, minimum, others)] };
    // Without a master, the workers meet at the first of them, so the gang cannot do without it.
    const first = { ...workers, name: 'first worker', count: 1 };
    const rest = elastic({ ...workers, count: workers.count - 1 }, minimum, others + 1);
    const isFirst = part === workers.name && labels[`${PREFIX}/replica-index`] === '0';
    return { part: isFirst ? first.name : part, parts: [first, ...fixed, rest] };
  },
});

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
