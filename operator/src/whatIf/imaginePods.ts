import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { asPod } from '../guests/decideMembership.ts';
import type { OwnedPart, Template } from '../tasks/gangKinds/gangKind.ts';
import { type OwnerObject, ownerKindOf } from '../tasks/ownerKinds.ts';

/** A workload of another controller, with the fields from which its Pods follow. */
export interface WrittenOwner extends KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly spec: OwnerObject['spec'] & {
    readonly template?: Template;
    readonly volumeClaimTemplates?: readonly object[];
    readonly jobTemplate?: { readonly metadata?: object; readonly spec: WrittenOwner['spec'] };
    readonly rayClusterSpec?: WrittenOwner['spec'];
    readonly replicatedJobs?: readonly { readonly name: string }[];
    readonly leaderWorkerTemplate?: Partial<Record<'leaderTemplate' | 'workerTemplate', Template>>;
  };
  readonly status?: { readonly rayClusterName?: string };
}

export interface ImaginedPart {
  readonly name: string;
  readonly count: number;
  /** One of the part's Pods, as its controller would create it in an admitted namespace. */
  readonly pod: Pod;
}

export interface ImaginedPods {
  /** The object that the operator would read for these Pods. */
  readonly owner: WrittenOwner;
  readonly parts: readonly ImaginedPart[];
  /** How often the owner repeats all parts. */
  readonly groups: number;
}

const UID = 'what-if';

/** Returns the Job of a CronJob, the cluster of a RayJob, or else the object itself. */
function ownerIn(object: WrittenOwner): WrittenOwner & { readonly job?: KubeObject } {
  const { kind, metadata, spec, status } = object;
  const { name, namespace = '' } = metadata;
  const created = { namespace, name: `${name}-${UID}` };
  if (kind === 'CronJob' && spec.jobTemplate) {
    const run = { ...spec.jobTemplate.metadata, ...created };
    return { ...object, kind: 'Job', metadata: run, spec: spec.jobTemplate.spec };
  }
  if (kind !== 'RayJob' || !spec.rayClusterSpec) return object;
  const cluster = { ...metadata, name: status?.rayClusterName ?? created.name };
  return {
    ...object,
    kind: 'RayCluster',
    metadata: cluster,
    spec: spec.rayClusterSpec,
    job: object,
  };
}

/** Returns the controller and the labels by which `guestOwnerOf` and `gangOwnerOf` find the owner. */
function marksOf({ apiVersion, kind, metadata: { name }, spec }: WrittenOwner) {
  const marks = (controller: object, labels: Readonly<Record<string, string>> = {}) => ({
    ownerReferences: [{ apiVersion, kind, name, uid: UID, controller: true, ...controller }],
    labels,
  });
  switch (kind) {
    case 'Pod':
      return { ownerReferences: [], labels: {} };
    case 'Deployment':
      return marks({ kind: 'ReplicaSet', name: `${name}-${UID}` }, { 'pod-template-hash': UID });
    case 'JobSet':
      return marks(
        { apiVersion: 'batch/v1', kind: 'Job' },
        {
          'jobset.sigs.k8s.io/jobset-name': name,
          'jobset.sigs.k8s.io/replicatedjob-name': spec.replicatedJobs?.[0]?.name ?? '',
        },
      );
    case 'LeaderWorkerSet':
      return marks(
        { apiVersion: 'apps/v1', kind: 'StatefulSet' },
        { 'leaderworkerset.sigs.k8s.io/name': name },
      );
    case 'MPIJob':
      // Version v1 belongs to the training operator, whose MPIJobs are no gangs.
      if (apiVersion.endsWith('/v1')) return marks({});
      return marks({}, { 'training.kubeflow.org/operator-name': 'mpi-operator' });
    default:
      return marks({});
  }
}

function partsOf(owner: WrittenOwner, first: Pod['metadata']): readonly OwnedPart[] {
  const { kind, metadata, spec } = owner;
  const { gangs, succession } = ownerKindOf({ kind, name: metadata.name });
  const { leaderTemplate, workerTemplate } = spec.leaderWorkerTemplate ?? {};
  const template =
    kind === 'Pod' ? (owner as KubeObject) : (spec.template ?? leaderTemplate ?? workerTemplate);
  const count = succession.wanted?.({ metadata, spec: { ...spec, suspend: false } }) ?? 1;
  return gangs?.gangOf(owner, first)?.parts ?? [{ name: 'pod', template, count }];
}

/**
 * Returns the Pods that a workload would create first, once it is not suspended.
 * Errors: a TypeError if the spec does not have the form of its kind.
 */
export function imaginePods(object: WrittenOwner): ImaginedPods {
  const owner = ownerIn(object);
  const { name, namespace = '' } = owner.metadata;
  const { isService, servesInGangs } = ownerKindOf({ kind: owner.kind, name });
  const first = { ...marksOf(owner), namespace, name: `${name}-0` };
  const parts = partsOf(owner, first).flatMap(({ template, ...part }) => {
    if (template?.spec === undefined) return [];
    const { metadata, spec } = asPod(template);
    const pod: Pod = {
      metadata: { ...metadata, ...first, labels: { ...metadata.labels, ...first.labels } },
      spec: {
        restartPolicy: isService || servesInGangs ? 'Always' : 'Never',
        ...spec,
        schedulingGates: [...(spec.schedulingGates ?? []), { name: ADMISSION_GATE }],
      },
    };
    return { ...part, pod };
  });
  return { owner, parts, groups: servesInGangs ? (owner.spec.replicas ?? 1) : 1 };
}
