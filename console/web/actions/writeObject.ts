import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { KINDS, type Kind, kubePath } from '../data/kinds.ts';
import { writeBesideStatus } from './besideStatus.ts';
import { dated, signed } from './signed.ts';

/** A trial is a dry run: the API server validates it, unknown fields too, and stores nothing. */
const queryOf = (isTrial: boolean): string =>
  `fieldValidation=Strict${isTrial ? '&dryRun=All' : ''}`;

interface Edited {
  readonly kind: Kind;
  /** The object as it was when the person began to edit. */
  readonly object: KubeObject;
  /** Error message if somebody else has changed it since. */
  readonly ifChanged?: string;
}

const START_AGAIN =
  'somebody else has changed this object: copy your text, close this and start again';

/** Replaces an object with the text of a person. Hidden fields, such as its owners, are kept. */
export function writeObject(
  edited: Edited,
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
    // The time would be one more difference among those that a trial shows.
    const body = isTrial ? whole : dated(whole, Date.now());
    return callKube(signed(`${path}?${queryOf(isTrial)}`), { method: 'PUT', body });
  });
}

const isKind = (kind: string | undefined): kind is Kind =>
  kind !== undefined && Object.hasOwn(KINDS, kind);

/** Creates an object of any kind of Mezzo. Errors: what is wrong with the text, or the refusal of the API server. */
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
