import type { Resources } from '../../../common/model/resources.ts';
import type { Listed } from '../inventory/inventory.ts';
import type { PodRecord } from '../inventory/podRecord.ts';

export interface SurveyedPod extends PodRecord {
  /** True for a Pod of Mezzo's own installation. */
  readonly isMezzo?: boolean;
  /** True if the Pod names a role or borrows CPU, so that a new Role might refuse it. */
  readonly usesMezzo?: boolean;
  /** True if the label for stateful Pods would protect it. */
  readonly isProtectable?: boolean;
  readonly hasDeviceClaims?: boolean;
  /** The keys of the node labels that the Pod requires. */
  readonly nodeLabels?: readonly string[];
}

export interface NamespaceRecord {
  readonly name: string;
  readonly labels: { readonly [key: string]: string };
  /** The role that the Namespace names. */
  readonly role?: string | undefined;
  readonly isDeleted?: boolean;
}

export interface NodeRecord {
  readonly name: string;
  readonly labels: { readonly [key: string]: string };
  readonly allocatable: Resources;
  /** False if the node takes no new work: it is not ready, cordoned, or kept for the control plane. */
  readonly isOpen: boolean;
}

export interface ResourceQuotaRecord {
  readonly namespace: string;
  readonly name: string;
  readonly hard: { readonly [entry: string]: string };
  /** True if it covers only some Pods of its namespace. */
  readonly isScoped: boolean;
}

/** A Role or Quota that exists. */
export interface RoleRecord {
  readonly name: string;
  readonly path: string;
  readonly namespaces?: readonly string[] | undefined;
}

/** What both the survey and the plan are decided from. */
export interface ClusterFacts {
  /** The label of namespaces whose value names their team. */
  readonly groupBy?: string | undefined;
  /** Set if the user asked for one namespace only. */
  readonly only?: string | undefined;
  readonly nodes: Listed<NodeRecord>;
  readonly pods: Listed<SurveyedPod>;
  readonly namespaces: Listed<NamespaceRecord>;
  readonly roles: Listed<RoleRecord>;
}

export interface SurveyFacts extends ClusterFacts {
  /** The use of each measured Pod, by `namespace/name`. */
  readonly usage: Listed<readonly [pod: string, used: Resources]>;
}

export interface PlanFacts extends ClusterFacts {
  readonly resourceQuotas: Listed<ResourceQuotaRecord>;
  readonly quotas: Listed<RoleRecord>;
  /** The names of the Pools. */
  readonly pools: Listed<string>;
  /** For each kind of Mezzo's jobs and frameworks, the namespaces of its objects. */
  readonly jobs: readonly Listed<string>[];
}

export const hasMezzo = ({ roles }: ClusterFacts): boolean => roles.unread?.reason !== 'NoSuchApi';

/** True if the list has all objects of the namespace. */
export const isReadIn = ({ unread }: Listed<unknown>, namespace: string): boolean =>
  unread === undefined ||
  unread.reason === 'NoSuchApi' ||
  unread.readIn?.includes(namespace) === true;
