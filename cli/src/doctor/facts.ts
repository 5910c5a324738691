import type { StoredWaitCauses } from '../../../common/model/causes/storedWaitCause.ts';
import type { Unheeded } from '../../../common/schema/decideUnheeded.ts';
import type { OperatorHealth } from '../../../common/schema/http/operatorHealth.ts';
import type { DisruptionBudget } from '../../../common/schema/kubeObjects.ts';
import type { PoolObject, QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { QueuedKind } from '../../../common/schema/queuedKinds.ts';
import type { Autoscaler } from '../inventory/gatherAutoscalers.ts';
import type { Listed } from '../inventory/inventory.ts';
import type { PodRecord } from '../inventory/podRecord.ts';
import type { Condition, KubeObject } from '../objects.ts';
import type { ResourceUsage } from '../top/use.ts';
import type { Grant } from './rbac.ts';
import type { Contents } from './releaseContents.ts';

export type Metadata = KubeObject['metadata'];

/** A release of the chart. Its name and account are unknown if the chart's objects are missing. */
export interface Release {
  readonly namespace: string;
  readonly name?: string | undefined;
  /** The operator's service account. */
  readonly account?: string | undefined;
}

/** A Deployment, DaemonSet or StatefulSet of the release. */
export interface Part {
  /** `operator`, `watchdog`, `agent`, `journal` or `console`. */
  readonly component: string;
  /** Such as `deployment/mezzo-operator`. */
  readonly reference: string;
  readonly wanted: number;
  readonly ready: number;
  /** How many Pods a Deployment or StatefulSet has. During a rollout, that may be more than `wanted`. */
  readonly existing?: number | undefined;
  /** The names of the flags of its first container. */
  readonly flags: readonly string[];
  /** The names of that container's ports. */
  readonly ports: readonly string[];
}

/** A job, a PodSet or a framework. */
export interface Work {
  /** The name that users know, such as `Deployment shop/web`. */
  readonly title: string;
  readonly kind: string;
  readonly namespace: string;
  readonly roles: readonly string[];
  readonly tier?: string | undefined;
  readonly conditions: readonly Condition[];
  readonly pending?:
    | {
        readonly since?: string;
        readonly summary: string;
        readonly causes?: StoredWaitCauses;
        readonly heldBack?: readonly unknown[];
      }
    | undefined;
  readonly hasEnded?: boolean;
  /** When the last update of a ServiceJob began. */
  readonly updateStartedAt?: string | undefined;
  /** The number of tasks that it may keep in `*`, if that role has closed for its namespace. */
  readonly allowedTasks?: number | undefined;
  /** The settings without effect of a job that has not ended. */
  readonly unheeded?: readonly Unheeded[];
}

/** The state of a Pod that belongs to a service. */
export interface Replica {
  /** In the form of `Work.title`. It differs from the Pod's owner in a LeaderWorkerSet. */
  readonly service: string;
  readonly labels: { readonly [key: string]: string };
  readonly isReady: boolean;
  /** Since when the Pod is ready, unready or without a node. */
  readonly sinceMs: number;
  /** What Kubernetes says about a Pod that is not ready. */
  readonly cause: string | undefined;
}

/** A live Pod. */
export interface PodFact
  extends Pick<PodRecord, 'namespace' | 'name' | 'node' | 'isSystem' | 'stateSign'> {
  /** Its owner, in the form of `Work.title`. */
  readonly title: string;
  /** True if a job or framework of Mezzo owns it. */
  readonly isTask: boolean;
  readonly hasController: boolean;
  readonly isGated: boolean;
  /** True if Mezzo released it without a node, and it has none yet. */
  readonly isUnplaced?: boolean;
  /** The role that it names, as that is written. */
  readonly role?: string | undefined;
  /** The role in which Mezzo has created or released it. */
  readonly recordedRole?: string | undefined;
  /** The name of its scheduler, unless that is kube-scheduler. */
  readonly otherScheduler?: string | undefined;
  /** True if its author has chosen a tier below production. */
  readonly namesLowerTier: boolean;
  /** True for a guest that may be evicted for other roles. */
  readonly isPreemptible: boolean;
  readonly replica?: Replica | undefined;
  /** Set for a Pod with the recommended label of a component. `build` names its version and image. */
  readonly part?: { readonly component: string; readonly build: string } | undefined;
  /** Set for a Pod of tier revocable. Only a task that 0.6.0 or an earlier release started is `withoutMemoryLimit`. */
  readonly borrower?: 'ordinary' | 'withoutMemoryLimit' | 'requestsCpu' | undefined;
  /** Its settings that have no effect. */
  readonly unheeded?: readonly Unheeded[];
}

/** A Deployment or StatefulSet that wants replicas and has no Pod. */
export interface EmptyOwner extends Pick<Work, 'title' | 'namespace'> {
  readonly sinceMs: number;
  /** Why the API server refuses its Pods. Only a Deployment reports this. */
  readonly refusal: string | undefined;
}

/** The Pod template of a Deployment, StatefulSet, DaemonSet or Kubernetes CronJob, or of a Job with `unheeded` settings. */
export type Template = Pick<PodFact, 'title' | 'namespace' | 'role' | 'unheeded'>;

/** An admission policy of the release. It has no effect without its binding. */
export interface Policy {
  readonly name: string;
  readonly isComplete: boolean;
}

/** The facts that every check gets. */
export interface Basics {
  readonly nowMs: number;
  readonly commandVersion: string;
  readonly release: Release;
}

/** The facts that may be unavailable. */
export interface Facts {
  readonly releases: readonly Release[];
  /** What the release says that it needs. */
  readonly listed: { readonly contents?: Contents | undefined };
  /** The namespaces in which a Lease `mezzo-operator` is being renewed. */
  readonly leaders: readonly string[];
  /** Available only while an operator leads, and so keeps the statuses current. */
  readonly statuses: 'current';
  readonly health: OperatorHealth;
  /** The CRDs that the release needs. `lacks` has the paths of missing fields that this command knows. */
  readonly crds: readonly {
    readonly name: string;
    readonly isInstalled: boolean;
    readonly lacks: readonly string[];
  }[];
  readonly parts: readonly Part[];
  /** The policies and webhooks that set the gate. A webhook has the expiry of its `caBundle`. */
  readonly gates: readonly (Policy & { readonly expiresMs?: number | undefined })[];
  readonly policies: readonly Policy[];
  readonly grants: readonly Grant[];
  readonly namespaces: readonly Metadata[];
  readonly templates: readonly Template[];
  readonly pods: readonly PodFact[];
  readonly emptyOwners: readonly EmptyOwner[];
  /** The Pods that have the event DeletedWhileGated. */
  readonly abandoned: readonly Pick<PodFact, 'namespace' | 'name'>[];
  /** What the tasks hold and use. Empty unless a borrower has no memory limit. */
  readonly taskUse: readonly (ResourceUsage & Pick<PodFact, 'namespace' | 'name'>)[];
  /** The HorizontalPodAutoscalers with a target of CPU utilization, and what they scale. Empty without borrowers. */
  readonly cpuScalers: readonly { readonly name: string; readonly title: string }[];
  /** The owners whose Pods a LimitRange has recently refused for a CPU request of 0. */
  readonly refusedBorrowers: readonly { readonly title: string; readonly message: string }[];
  readonly autoscalers: Listed<Autoscaler>;
  readonly budgets: readonly DisruptionBudget[];
  readonly roles: readonly RoleObject[];
  readonly quotas: readonly QuotaObject[];
  readonly pools: readonly PoolObject[];
  readonly work: readonly Work[];
  /** The work in role `*`, in namespaces whose queues Mezzo has taken over. */
  readonly outsideQueues: readonly {
    readonly namespace: string;
    readonly kind: string;
    readonly job: string;
    readonly role: string;
    readonly tasks: number;
    readonly allocated: { readonly [resource: string]: string };
  }[];
  /** The suspended objects that name a queue, in such namespaces. */
  readonly suspended: readonly {
    readonly ref: QueuedKind;
    readonly namespace: string;
    readonly name: string;
  }[];
  /** The workloads with settings of Kueue that Mezzo does not honour, in namespaces with queues. */
  readonly ignoredSettings: readonly { readonly title: string; readonly message: string }[];
  /** The conditions `Ready`, `DevicesReady` and `Lending` of agents that are false. */
  readonly agents: readonly { readonly name: string; readonly ready: Condition }[];
}

/** Each fact is either in `facts`, or `unread` says why it is not. */
export interface Snapshot {
  readonly facts: Basics & Partial<Facts>;
  readonly unread: { readonly [name in keyof Facts]?: string };
}
