import type { ReclaimPolicy } from '../../../common/model/sharing.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Condition, KubeObject, RoleObject } from '../objects.ts';

/** The objects from which `check-rollback` judges behaviour, limited to the fields that it reads. */

interface Burst {
  readonly phase: string;
  readonly until: string;
}

/** A job, CronJob, PodSet or Framework. */
export interface Workload extends KubeObject {
  readonly spec?: {
    readonly role?: string;
    readonly roles?: readonly string[];
    readonly tier?: string;
    readonly priority?: number;
    readonly gang?: object;
    readonly template?: { readonly resources?: object };
    readonly podTemplate?: { readonly spec?: Pod['spec'] };
    readonly owner?: { readonly kind: string; readonly name: string };
    readonly jobTemplate?: { readonly spec?: Workload['spec'] };
  };
  readonly status?: {
    readonly result?: string;
    readonly connected?: boolean;
    readonly conditions?: readonly Condition[];
    readonly pending?: { readonly summary: string; readonly position?: number };
    readonly burst?: Burst;
    readonly reclaim?: { readonly burst?: Burst; readonly gathering?: object };
  };
}

export interface Role extends RoleObject {
  readonly spec: RoleObject['spec'] & {
    readonly namespaces?: readonly string[];
    readonly preemption?: { readonly enabled?: boolean };
    readonly sharing?: { readonly reclaim?: ReclaimPolicy };
  };
  readonly status?: RoleObject['status'] & {
    readonly guaranteed?: { readonly [resource: string]: string };
  };
}

/** A Job of Kubernetes, or a training job. */
export interface PodOwner extends KubeObject {
  readonly spec?: { readonly activeDeadlineSeconds?: number };
}

export interface ClusterFacts {
  /** Mezzo's objects and the namespaces. */
  readonly objects: readonly KubeObject[];
  readonly pods: readonly Pod[];
  /** The owners with a limit on their run time: Kueue's label, or a deadline that Mezzo extends. */
  readonly owners: readonly PodOwner[];
  /** The operator's `--reclaim`. Undefined if its Deployment was not found. */
  readonly topLevelReclaim: ReclaimPolicy | undefined;
  readonly nowMs: number;
}

interface Kinds extends Record<'ServiceJob' | 'AdhocJob' | 'CronJob' | 'PodSet', Workload> {
  readonly Framework: Workload;
  readonly Role: Role;
  readonly Pool: KubeObject;
  readonly Namespace: KubeObject;
}

export const objectsOf = <Kind extends keyof Kinds>(
  { objects }: Pick<ClusterFacts, 'objects'>,
  ...kinds: readonly Kind[]
): readonly Kinds[Kind][] =>
  objects.filter((object) => kinds.some((kind) => kind === object.kind)) as Kinds[Kind][];

/** The object under which a finding is listed. */
export interface Subject {
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

export const subjectOf = ({ kind, metadata: { namespace, name } }: KubeObject): Subject => ({
  kind,
  ...(namespace && { namespace }),
  name,
});

export const pathOf = ({ namespace, name }: Omit<Subject, 'kind'>): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

export const keyOf = (subject: Subject): string => `${subject.kind} ${pathOf(subject)}`;
