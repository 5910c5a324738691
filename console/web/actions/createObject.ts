import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { KINDS, type Kind, kubePath } from '../data/kinds.ts';
import { strict } from './signed.ts';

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
  return callKube(strict(kubePath({ kind, namespace }), isTrial), {
    method: 'POST',
    body: content,
  });
}
