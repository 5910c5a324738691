/**
 * The annotation that ends an AdhocJob early. Any value counts. A job that has ended records the
 * value in `status.handledStop`, so a request stops only one attempt.
 */
export const STOP = 'mezzo.dev/stop';

/** A merge patch that asks the operator to do something with an AdhocJob. */
export interface RequestPatch {
  readonly metadata: { readonly annotations: { readonly [name: string]: string | null } };
}
