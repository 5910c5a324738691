import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';

export interface Template {
  readonly metadata?: Pick<Pod['metadata'], 'labels' | 'annotations'>;
  readonly spec?: Pod['spec'];
}

export interface OwnedPart {
  readonly name: string;
  readonly template: Template | undefined;
  /** The number of Pods that the owner runs at the same time. */
  readonly count: number;
  /** Set if the gang can run with fewer than `count`. */
  readonly minCount?: number;
  /** True if the owner creates some of these Pods only after other members have started. */
  readonly startsLater?: boolean;
}

/** The gang of one Pod, as its owner describes it. */
export interface OwnedGang {
  /** Distinguishes the gangs of one owner. */
  readonly id?: string;
  readonly parts: readonly OwnedPart[];
  /** The name of the Pod's own part. */
  readonly part: string | undefined;
  /** Set if the owner itself keeps the members in one domain of this node label. */
  readonly topologyKey?: string | undefined;
  /** True if the owner would not create this gang now, as after a scale-down. */
  readonly isUnwanted?: boolean;
}

/** How the gangs of one kind of owner are read. */
export interface GangKind<Owner extends KubeObject = KubeObject> {
  readonly ref: ResourceRef;
  /** Returns undefined if the Pod runs alone. */
  gangOf(owner: Owner, pod: Pod['metadata']): OwnedGang | undefined;
  /** True if the owner has ended or is suspended, and so replaces no Pod. */
  isStopped(owner: Owner): boolean;
  /** True if the owner fails with the first failure of a member. */
  hasNoRetries?(owner: Owner): boolean;
  /** Returns undefined unless the Pod belongs to a service. */
  inService?(pod: Pod['metadata']): ServiceMember | undefined;
}

interface ServiceMember {
  /** True if the gang serves while this member is ready. */
  readonly takesRequests: boolean;
  /** True if the whole service ends with this member, however many others run. */
  readonly isHead?: boolean;
}

/** The fields that limit the retries of a Job. */
export interface BackoffLimits {
  readonly backoffLimit?: number;
  readonly backoffLimitPerIndex?: number;
}

export const forbidsRetries = (spec: BackoffLimits | undefined): boolean =>
  spec?.backoffLimit === 0 || spec?.backoffLimitPerIndex === 0;

export const customKind = (group: string, version: string, kind: string): ResourceRef => ({
  group,
  version,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});
