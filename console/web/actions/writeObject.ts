import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { KINDS, type Kind, kubePath } from '../data/kinds.ts';
import { writeBesideStatus } from './besideStatus.ts';
import { dated, signed } from './signed.ts';

/**
 * Returns the query string of a write. A trial is a dry run: the API server validates the object,
 * rejects unknown fields, and stores nothing.
 */
const queryOf = (isTrial: boolean): string =>
  `fieldValidation=Strict${isTrial ? '&dryRun=All' : ''}`;

interface EditTarget {
  readonly kind: Kind;
  /** The object as it was when the user started editing. */
  readonly object: KubeObject;
  /** Error message to use if the object's spec has changed in the meantime. */
  readonly ifChanged?: string;
}

const START_AGAIN =
  'somebody else has changed this object: copy your text, close the editor and edit the object again';

/**
 * Replaces an object with the user's edited version. Hidden fields, such as owner references, are
 * preserved.
 */
export function writeObject(
  edited: EditTarget,
  content: object,
  isTrial: boolean,
): Promise<KubeObject> {
  const { kind, object, ifChanged = START_AGAIN } = edited;
  const { namespace, name, generation } = object.metadata;
  const path = kubePath({ kind, namespace, name });
  const { metadata, ...rest } = content as { readonly metadata?: object };
  return writeBesideStatus({ path, generation, ifChanged }, (found) => {
    const { resourceVersion, ownerReferences, finalizers } = found.metadata;
    const whole = {
      ...rest,
      metadata: { ...metadata, resourceVersion, ownerReferences, finalizers },
    };
    // Omit the timestamp in a dry run, where it would show up as an extra difference.
    const body = isTrial ? whole : dated(whole, Date.now());
    return callKube(signed(`${path}?${queryOf(isTrial)}`), { method: 'PUT', body });
  });
}

const isKind = (kind: string | undefined): kind is Kind =>
  kind !== undefined && Object.hasOwn(KINDS, kind);

/**
 * Creates a Mezzo object of any kind. Errors: invalid content, or a rejection by the API server.
 */
export async function createObject(content: object, isTrial: boolean): Promise<KubeObject> {
  const { kind, metadata } = content as Partial<KubeObject>;
  if (!isKind(kind)) throw new Error(`kind must be one of ${Object.keys(KINDS).join(', ')}`);
  if (metadata?.name === undefined) throw new Error('metadata.name is missing');
  const namespace = KINDS[kind].namespaced ? (metadata.namespace ?? 'default') : undefined;
  return callKube(signed(`${kubePath({ kind, namespace })}?${queryOf(isTrial)}`), {
    method: 'POST',
    body: content,
  });
}
