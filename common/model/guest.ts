import type { RolePath } from './ids.ts';
import type { JobFault, Tier } from './job.ts';
import type { Marked } from './queues.ts';
import type { Resources } from './resources.ts';

/** The scheduling gate behind which a guest waits for Mezzo. */
export const ADMISSION_GATE = 'mezzo.dev/admission';

/** The annotation that makes the Pods of a namespace count in a role. */
export const NAMESPACE_ROLE = 'mezzo.dev/role';
/** The label that makes the new Pods of a namespace wait for Mezzo, if its value is `true`. */
export const NAMESPACE_ADMIT = 'mezzo.dev/admit';
/** The annotation of a namespace that Mezzo has labelled itself: when it did so. Older Pods are only counted. */
export const NAMESPACE_ADMIT_SINCE = 'mezzo.dev/admit-since';
/** The label that keeps Mezzo from evicting a namespace's databases, if its value is `true`. */
export const NAMESPACE_PROTECT_STATEFUL = 'mezzo.dev/protect-stateful';
/** The label that names the tier for a namespace's Pods. Its only value is `preemptible`. */
export const NAMESPACE_TIER = 'mezzo.dev/tier';

/** The settings of a guest. Each may be a label or an annotation of the Pod; the label wins. */
export const GUEST_SETTING = {
  role: 'mezzo.dev/role',
  tier: 'mezzo.dev/tier',
  priority: 'mezzo.dev/priority',
  pools: 'mezzo.dev/pools',
  movable: 'mezzo.dev/movable',
  gang: 'mezzo.dev/gang',
  gangSize: 'mezzo.dev/gang-size',
  gangTimeout: 'mezzo.dev/gang-timeout-seconds',
  topologyKey: 'mezzo.dev/topology-key',
  children: 'mezzo.dev/children',
  childRequests: 'mezzo.dev/child-requests',
} as const;

/** The label of a Pod that Mezzo has admitted, with the value `true`. */
export const ADMITTED_LABEL = 'mezzo.dev/admitted';
/**
 * The annotation that stores the terms of the admission as JSON. Later labels do not change them.
 */
export const ADMITTED_AS = 'mezzo.dev/admitted-as';

/** The annotation by which an administrator lets a guest pass its role's limits, with the value `true`. */
export const ABOVE_LIMIT = 'mezzo.dev/above-limit';

/** The annotation of a Job's Pod that Mezzo is about to evict: when the Job stopped counting it. */
export const UNTRACKED_AT = 'mezzo.dev/untracked-at';

/** The annotation of a Job: the time up to which the wait of its Pods is in its credit. */
export const DEADLINE_EXTENDED_UNTIL = 'mezzo.dev/deadline-extended-until';

/** The annotation of a Job, in JSON: the wait that Mezzo adds to its deadline when that is near. */
export const DEADLINE_CREDIT = 'mezzo.dev/deadline-credit';

/** The annotation of a Job while its deadline is extended: the `activeDeadlineSeconds` of its author. */
export const OWN_DEADLINE = 'mezzo.dev/own-deadline-seconds';

/**
 * The agent of an admitted guest that counts in its role, but holds no room. No node has this name.
 */
export const NO_AGENT = '-';

/** The `instance` of a guest that has no number, because Mezzo did not place it. */
export const NO_INSTANCE = -1;

/** The workload by which users know a guest, such as a Deployment. */
export interface GuestOwner {
  readonly kind: string;
  readonly name: string;
}

/** The owner of all Pods of a namespace that have no controller. */
export const UNOWNED: GuestOwner = { kind: 'Pod', name: 'unowned' };

/** What the owner of a guest says about it. */
export interface OwnerTerms {
  /** The queue that the owner names in Kueue's label. */
  readonly queue?: string | undefined;
  readonly priorityClass?: string | undefined;
  /** Kueue's limit on the run time of the owner. */
  readonly maxRunSeconds?: number | undefined;
  /** The Pod that owns the owner. */
  readonly parent?: string | undefined;
  /** The gang and its topology, if the owner's kind describes gangs. */
  readonly member?: Membership | undefined;
  /** The size of the gang, if the owner is a Job that asks for one. */
  readonly gangSize?: number | undefined;
  /** Set while a member of the guest's gang runs. These terms replace the queue and the class. */
  readonly started?: { readonly role: string; readonly priority: number } | undefined;
  /** The object that the user wrote, with only Kueue's keys. Unset if the namespace has no queues. */
  readonly source?: OwnerSource | undefined;
}

interface OwnerSource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Marked & Readonly<Record<'namespace' | 'name' | 'uid', string>>;
  /** The number of Pods that Kueue would admit together, if the kind describes no gangs. */
  readonly together: number;
  /** The kind of the object's own controller, which is not read. */
  readonly controllerKind: string | undefined;
}

/** What the operator has read of the owner of a guest. */
export interface OwnerReading extends OwnerTerms {
  readonly of: GuestOwner;
  /** False while the guest's terms are not final. Unset if they do not depend on the owner now. */
  readonly isRead?: boolean;
  readonly group?: GroupReading;
  /** Why the owner cannot be read, and since which monotonic time. */
  readonly error?: string;
  readonly failsSinceMs?: number;
}

/** What the operator has read of the PodGroup that a guest names. */
export type GroupReading =
  | { readonly kind: 'missing' }
  | { readonly kind: 'unreadable'; readonly error: string }
  | {
      readonly kind: 'read';
      /** The number of Pods that Kubernetes binds together; 1 if the group is no gang. */
      readonly minCount: number;
      /** The number of Pods that Mezzo admits together. */
      readonly size: number;
      /** False if the group has rules that only kube-scheduler knows. */
      readonly mayBind: boolean;
    };

/** The place of a guest in a gang that its owner describes. */
export interface Membership {
  readonly owner: GuestOwner;
  /** The name of the gang. */
  readonly name: string;
  readonly parts: readonly GuestGangPart[];
  readonly part: string;
  /** True if the owner allows no second try. */
  readonly hasNoRetries: boolean;
  /** The settings of the gang, by key. Those of the Pod win. */
  readonly settings: Readonly<Record<string, string | undefined>>;
}

/** The members of a gang that have one purpose, such as its workers. */
export interface GuestGangPart {
  readonly name: string;
  /** The number of members that the gang needs. Further Pods of the part are elastic. */
  readonly minCount: number;
  /** The Pod template, which gives the size and rules of a member that does not exist yet. */
  readonly template: { readonly metadata?: object | undefined; readonly spec: object };
  /** True if the owner creates these Pods only after other members have started. */
  readonly startsLater?: boolean | undefined;
}

/** The Pods that a guest must start with. */
export interface GuestGang {
  /** The number of members, including the guest. With `parts`, the sum of their minimums. */
  readonly size: number;
  /** Set if the guest creates the other members itself: the resources of each. */
  readonly childResources?: Resources;
  readonly timeoutMs?: number;
  /** If unset, any `size` Pods make up the gang. */
  readonly parts?: readonly GuestGangPart[] | undefined;
  /** The name of the guest's own part. */
  readonly part?: string | undefined;
  /** A node label. All members run on nodes that have the same value of it. */
  readonly topologyKey?: string | undefined;
  /** Like `topologyKey`, but it applies only if such nodes have free room. */
  readonly preferredTopologyKey?: string | undefined;
}

/** The terms of a guest: a Pod that another controller created, and that a role pays for. */
export interface Guest {
  readonly role: RolePath;
  readonly tier: Tier;
  /** True if the Pod, its owner or its namespace names the tier. */
  readonly isTierNamed?: true | undefined;
  /** True while it owns a Pod that has not ended. */
  readonly ownsPods?: true | undefined;
  /** When the duration in the Pod's `karpenter.sh/do-not-disrupt` ran out. */
  readonly hintEndedMs?: number | undefined;
  /** Why Mezzo has evicted the Pod. */
  readonly evictedFor?: string | undefined;
  /** Its own setting, or else a value that follows from its PriorityClass, and may be negative. */
  readonly priority: number;
  /** The value of Kueue's priority class, if that sets `priority`. The admission records it. */
  readonly classPriority?: number;
  readonly owner: GuestOwner;
  /** Set only if the role or the gang may depend on the owner. */
  readonly reading?: OwnerReading | undefined;
  /** The name of its PodSet. */
  readonly set: string;
  /** Its number in the PodSet, by which room is held for it. Users never see it. */
  readonly instance: number;
  /**
   * True while it waits for Mezzo to give it room. It is then charged nowhere. Most such Pods have
   * `ADMISSION_GATE`. The others were pending before their namespace was admitted, or lost their room.
   */
  readonly isWaiting: boolean;
  /** When Mezzo admitted it; undefined if it started without Mezzo. */
  readonly admittedAtMs?: number | undefined;
  /** True if this process saw it being created with a node. Its replacement would have no gate. */
  readonly hasOwnNode: boolean;
  /** True if this process saw another client remove its gate. Limits do not apply to its start. */
  readonly isUngated?: true | undefined;
  readonly isEvictable: boolean;
  /** True if its role pays for it, but Mezzo does not admit it. */
  readonly isOnlyCounted?: true | undefined;
  /** True if it would be evictable without `NAMESPACE_PROTECT_STATEFUL`. */
  readonly isProtected?: true | undefined;
  /** True if it was deleted while its node is not ready, so that nothing will report its end. */
  readonly isLost: boolean;
  /** The only pools in which it starts, in the order in which it tries them. */
  readonly pools?: readonly string[] | undefined;
  readonly gang?: GuestGang | undefined;
  /** Set if it names a role that is closed to its namespace. That role pays only for a covered Pod. */
  readonly closed?: { readonly role: RolePath; readonly isCovered: boolean } | undefined;
  /** Why its settings are refused. A gated guest stays gated; any other counts as production. */
  readonly fault?: (JobFault & { readonly unknownRole?: string }) | undefined;
}

/** Returns the key of a PodSet, which also serves as the job uid of its tasks. */
export const podSetKeyOf = (namespace: string, set: string): string => `PodSet/${namespace}/${set}`;

export const isPodSetKey = (key: string): boolean => key.startsWith('PodSet/');

interface PodOutline {
  readonly metadata: {
    readonly namespace?: string | undefined;
    readonly annotations?: { readonly [key: string]: string } | undefined;
    readonly ownerReferences?: readonly { readonly kind: string }[] | undefined;
  };
  readonly spec: {
    readonly priorityClassName?: string | undefined;
    readonly hostNetwork?: boolean | undefined;
    readonly volumes?: readonly { readonly hostPath?: unknown }[] | undefined;
  };
}

const isOfDaemonSet = ({ metadata }: PodOutline): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet') === true;

const isOfCluster = ({ metadata }: PodOutline): boolean =>
  metadata.namespace?.startsWith('kube-') === true ||
  metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;

const usesHost = ({ spec }: PodOutline): boolean =>
  spec.hostNetwork === true || spec.volumes?.some(({ hostPath }) => hostPath) === true;

/**
 * True for a Pod that no limit delays or stops, although it counts in its role: a static Pod, a Pod in
 * a `kube-*` namespace, or a DaemonSet's Pod with `hostNetwork` or a `hostPath`, such as a network or
 * storage plugin. The chart has the same rule in `mezzo.guests.isHostDaemon`.
 */
export const isNeverGated = (pod: PodOutline): boolean =>
  isOfCluster(pod) || (isOfDaemonSet(pod) && usesHost(pod));

/** True for a Pod of a DaemonSet, a static Pod, or a Pod in a `kube-*` namespace. */
export const isInfrastructure = (pod: PodOutline): boolean =>
  isOfCluster(pod) || isOfDaemonSet(pod);

/** True for a Pod of a `system-*` PriorityClass. */
export const isCritical = ({ spec }: PodOutline): boolean =>
  spec.priorityClassName?.startsWith('system-') === true;

/** True for a Pod that its node or the cluster needs. Its default tier is production. */
export const isSystemPod = (pod: PodOutline): boolean => isInfrastructure(pod) || isCritical(pod);

/** The value of `protectedBy` for a step that an eviction would fail. No budget can have this name. */
export const NOT_REPEATED = 'the lack of a retry';
