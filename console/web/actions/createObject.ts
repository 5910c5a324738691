import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { KINDS, type Kind, kubePath } from '../data/kinds.ts';
import { signed } from './signed.ts';

/**
 * Returns the query string of a write. A trial is a dry run: the API server validates the object,
 * rejects unknown fields, and stores nothing.
 */
const queryOf = (isTrial: boolean): string =>
  `fieldValidation=Strict${isTrial ? '&dryRun=All' : ''}`;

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
