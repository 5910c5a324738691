import type { RolePath } from '../model/ids.ts';
import type { Privilege } from '../model/privileges.ts';
import type { ResourceRef } from './kubeApi.ts';

/** The Kubernetes identity of a caller. */
export interface Principal {
  readonly name: string;
  readonly groups: readonly string[];
  readonly uid?: string;
  /** Set if the caller sent no credentials. All such callers share one name. */
  readonly isAnonymous?: true;
  readonly extra?: { readonly [key: string]: readonly string[] };
}

/**
 * Checks permissions of principals. The adapter caches the results. The verdict is `unavailable` if
 * the API server cannot be reached.
 */
export interface FrameworkAuthorizer {
  mayOffer(principal: Principal, role: RolePath): Promise<AccessVerdict>;
  mayCreatePods(principal: Principal, namespace: string): Promise<AccessVerdict>;
  /**
   * Checks a privilege that gives access to the node, such as privileged containers or host paths.
   */
  mayUse(principal: Principal, privilege: Privilege, namespace: string): Promise<AccessVerdict>;
}

export type AccessVerdict =
  | { readonly kind: 'allowed' }
  /** `missing` names the permission: `verb offer on roles.mezzo.dev "eng/web"`. */
  | { readonly kind: 'denied'; readonly missing: string }
  | { readonly kind: 'unavailable'; readonly message: string };

/**
 * Defines who may see an object: its owner, and any caller who may list that kind in the object's
 * namespace.
 */
export interface AccessScope {
  readonly ref: Pick<ResourceRef, 'group' | 'plural'>;
  /** Without a namespace, the caller needs the permission for the whole cluster. */
  readonly namespace?: string | undefined;
  /** Principal of the framework that the object belongs to. */
  readonly owner?: string | undefined;
}
