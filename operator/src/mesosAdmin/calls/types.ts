import type { Result } from '../../../../common/model/result.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';

/** One write to the API server that carries out an operator call, as `kubectl` would send it. */
export type PlannedWrite =
  | { readonly verb: 'create'; readonly ref: ResourceRef; readonly object: KubeObject }
  /** A merge patch. */
  | {
      readonly verb: 'patch';
      readonly ref: ResourceRef;
      readonly name: string;
      readonly patch: object;
    }
  | {
      readonly verb: 'delete';
      readonly ref: ResourceRef;
      readonly name: string;
      readonly namespace?: string;
    };

/** A call of the operator API that has changed objects. */
export interface WrittenCall {
  /** The call's type, such as `SET_QUOTA`. */
  readonly kind: string;
  readonly principal: string;
  readonly writes: readonly PlannedWrite[];
}

/** Why a call is refused; the kind determines the HTTP status. */
export interface CallRefusal {
  readonly kind:
    | 'badRequest'
    | 'forbidden'
    | 'notFound'
    | 'conflict'
    | 'notImplemented'
    | 'unavailable';
  readonly message: string;
  /**
   * True if nothing was written because an object changed after the call was planned. The call must
   * be planned again.
   */
  readonly isStale?: boolean;
}

/** Either all the writes that a call needs, or a refusal. */
export type CallPlan = Result<readonly PlannedWrite[], CallRefusal>;
