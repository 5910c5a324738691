import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod, PodTemplateSpec } from '../../../../common/schema/kubeObjects.ts';
import type { Commit } from '../../../support/fakeApiServer.ts';

// The parts of a gang, read from the spec of its owner as the owner's own documentation defines it.

export interface Part {
  readonly name: string;
  readonly minCount: number;
  readonly template: PodTemplateSpec;
}

interface Membership {
  /** Identifies the gang in the cluster. */
  readonly key: string;
  readonly part: string | undefined;
  readonly parts: readonly Part[];
}

interface Replicas {
  readonly replicas?: number;
  readonly template: PodTemplateSpec;
}

interface OwnerSpec {
  readonly replicatedJobs: readonly {
    readonly name: string;
    readonly replicas?: number;
    readonly dependsOn?: readonly { readonly name: string; readonly status: string }[];
    readonly template: { readonly spec: Replicas & { readonly parallelism?: number } };
  }[];
  readonly leaderWorkerTemplate: {
    readonly size?: number;
    readonly leaderTemplate?: PodTemplateSpec;
    readonly workerTemplate: PodTemplateSpec;
  };
  readonly enableInTreeAutoscaling?: boolean;
  readonly headGroupSpec: Replicas;
  readonly workerGroupSpecs?: readonly (Replicas & {
    readonly groupName: string;
    readonly minReplicas?: number;
    readonly numOfHosts?: number;
  })[];
  readonly pytorchReplicaSpecs?: Readonly<Record<string, Replicas>>;
  readonly mpiReplicaSpecs?: Readonly<Record<string, Replicas>>;
  readonly runPolicy?: { readonly schedulingPolicy?: { readonly minAvailable?: number } };
  readonly elasticPolicy?: { readonly minReplicas?: number };
}

interface OwnerKind {
  /** The label of a Pod that names its owner. */
  readonly nameLabel: string;
  /** The label that tells the gangs of one owner apart. */
  readonly groupLabel?: string;
  readonly partOf: (labels: Readonly<Record<string, string>>) => string | undefined;
  readonly partsOf: (spec: OwnerSpec) => readonly Part[];
}

const KUBEFLOW: OwnerKind = {
  nameLabel: 'training.kubeflow.org/job-name',
  partOf: (labels) =>
    labels['training.kubeflow.org/replica-type'] ?? labels['training.kubeflow.org/job-role'],
  partsOf({ pytorchReplicaSpecs, mpiReplicaSpecs, elasticPolicy, runPolicy }) {
    const specs = Object.entries({ ...pytorchReplicaSpecs, ...mpiReplicaSpecs });
    // The minimum includes the master or launcher.
    const minimum = runPolicy?.schedulingPolicy?.minAvailable ?? elasticPolicy?.minReplicas;
    return specs.map(([name, { replicas = 1, template }]) => ({
      name: name.toLowerCase(),
      minCount: name === 'Worker' && minimum ? minimum - (specs.length - 1) : replicas,
      template,
    }));
  },
};

const KINDS: Readonly<Record<string, OwnerKind>> = {
  JobSet: {
    nameLabel: 'jobset.sigs.k8s.io/jobset-name',
    partOf: (labels) => labels['jobset.sigs.k8s.io/replicatedjob-name'],
    // A Job whose completion another one awaits does not run together with the rest.
    partsOf: ({ replicatedJobs }) =>
      replicatedJobs
        .filter(({ name }) =>
          replicatedJobs
            .flatMap(({ dependsOn = [] }) => dependsOn)
            .every((awaited) => awaited.name !== name || awaited.status !== 'Complete'),
        )
        .map(({ name, replicas = 1, template: { spec } }) => ({
          name,
          minCount: replicas * (spec.parallelism ?? 1),
          template: spec.template,
        })),
  },
  LeaderWorkerSet: {
    nameLabel: 'leaderworkerset.sigs.k8s.io/name',
    groupLabel: 'leaderworkerset.sigs.k8s.io/group-index',
    partOf: (labels) =>
      labels['leaderworkerset.sigs.k8s.io/worker-index'] === '0' ? 'leader' : 'worker',
    partsOf: ({ leaderWorkerTemplate: { size = 1, leaderTemplate, workerTemplate } }) => [
      { name: 'leader', minCount: 1, template: leaderTemplate ?? workerTemplate },
      { name: 'worker', minCount: size - 1, template: workerTemplate },
    ],
  },
  RayCluster: {
    nameLabel: 'ray.io/cluster',
    partOf: (labels) => (labels['ray.io/node-type'] === 'head' ? 'head' : labels['ray.io/group']),
    partsOf: ({ headGroupSpec, workerGroupSpecs = [], enableInTreeAutoscaling }) => [
      { name: 'head', minCount: 1, template: headGroupSpec.template },
      ...workerGroupSpecs.map(
        ({ groupName, replicas = 0, minReplicas = 0, numOfHosts = 1, template }) => ({
          name: groupName,
          minCount: (enableInTreeAutoscaling ? minReplicas : minReplicas || replicas) * numOfHosts,
          template,
        }),
      ),
    ],
  },
  PyTorchJob: KUBEFLOW,
  MPIJob: KUBEFLOW,
};

/** The last spec of each owner whose Pods may form a gang. */
export class GangOwners {
  /** The kinds that the operator is told to read. */
  kinds: readonly string[] = [];
  readonly #specs = new Map<string, OwnerSpec>();

  note({ ref: { kind }, change }: Commit): void {
    const { metadata, spec } = change.object as KubeObject & { readonly spec: OwnerSpec };
    if (kind in KINDS) this.#specs.set(`${kind} ${metadata.namespace}/${metadata.name}`, spec);
  }

  membershipOf({ metadata: { namespace, labels = {} } }: Pod): Membership | undefined {
    for (const name of this.kinds) {
      const kind = KINDS[name];
      const owner = `${name} ${namespace}/${labels[kind?.nameLabel ?? '']}`;
      const spec = this.#specs.get(owner);
      if (kind === undefined || spec === undefined) continue;
      const [part, parts] = [kind.partOf(labels), kind.partsOf(spec)];
      if (parts.some((other) => other.name === part))
        return { key: `${owner}/${labels[kind.groupLabel ?? ''] ?? ''}`, part, parts };
    }
    return undefined;
  }
}
