/** What `mezzo what-if` and `sandbox/preview/`, which it loads by its path, say to each other. */
import type { Sharing } from '../model/sharing.ts';
import type { KubeObject, ResourceRef } from '../ports/kubeApi.ts';
import { NAMESPACES } from './kubeKinds.ts';
import { MAINTENANCE_WINDOWS, POOLS, QUOTAS, RESERVATIONS, ROLES } from './mezzoKinds.ts';

const POLICY_KINDS = [NAMESPACES, POOLS, ROLES, QUOTAS, RESERVATIONS, MAINTENANCE_WINDOWS];

/** Returns the kind of an object, if a preview applies objects of that kind. */
export const policyKindOf = ({ apiVersion = '', kind }: KubeObject): ResourceRef | undefined =>
  POLICY_KINDS.find(
    (ref) => ref.kind === kind && ref.group === (apiVersion.split('/').at(-2) ?? ''),
  );

export interface ClusterChange {
  /** Objects of the kinds of `policyKindOf`. */
  readonly objects: readonly KubeObject[];
  /** True if no dry run has checked and completed the objects. */
  readonly isAsWritten?: boolean;
  /** Names the manifest's further objects that bear on scheduling. */
  readonly others?: readonly string[];
  readonly removeNodes?: readonly string[];
  /** For each new node, the node that it resembles. */
  readonly addNodes?: readonly string[];
  readonly reclaim?: { readonly policy: Sharing['reclaim']; readonly role?: string | undefined };
}

/** The installed operator's command line. An operator without a Pod has only `shown`, its `/flags`. */
export interface OperatorSettings {
  readonly args?: readonly string[];
  readonly variables?: { readonly [name: string]: string | undefined };
  readonly shown?: { readonly [field: string]: string };
  readonly version?: string | undefined;
}

export interface PreviewRequest {
  readonly change: ClusterChange;
  readonly operator: OperatorSettings;
  readonly nowMs: () => number;
  /** The only access to the real cluster. `keep` reduces each object as it arrives. */
  readonly list: (
    ref: ResourceRef,
    keep: (object: KubeObject) => KubeObject,
    scope?: { namespace?: string; labelSelector?: string; fieldSelector?: string },
  ) => Promise<{
    readonly items: readonly KubeObject[];
    readonly unread?: { readonly what: string; readonly reason: string; readonly why: string };
  }>;
}

export interface PreviewedPod {
  /** `namespace/name`. */
  readonly pod: string;
  /** `kind/namespace/name`. */
  readonly workload: string;
  readonly role: string;
  readonly node: string;
}

export interface Victim extends PreviewedPod {
  readonly rule: string;
  readonly why: string;
  readonly afterSeconds: number;
}

/** What a role and its sub-roles hold. `share` is the dominant share, from 0 to 1. */
export interface RoleFigures {
  readonly share: number;
  readonly pods: number;
  readonly allocated: { readonly [resource: string]: string };
  readonly fairShare: { readonly [resource: string]: string };
}

/** Something that was not simulated. */
export interface Gap {
  readonly what: string;
  readonly mayEvict: boolean;
}

/** The difference that a change makes. The optional fields are absent if no copy has run. */
export interface ChangePreview {
  readonly seconds?: number;
  readonly victims?: readonly Victim[];
  /** The number of Pods that are evicted both with and without the change. */
  readonly evictedAnyway?: number;
  /** The number of Pods that are evicted only without the change. */
  readonly spared?: number;
  readonly starts?: readonly PreviewedPod[];
  /** The number of Pods that start only without the change. */
  readonly keptWaiting?: number;
  readonly roles?: readonly {
    role: string;
    before: RoleFigures | undefined;
    after: RoleFigures | undefined;
  }[];
  readonly refused: readonly { object: string; reason: string; message: string }[];
  readonly notSimulated: readonly Gap[];
}
