import { refuse } from '../../../../common/model/result.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { CallRefusal, PlannedWrite } from './types.ts';

/** Refuses a call, with the kind that determines the HTTP status. */
export const refuseAs = (
  kind: CallRefusal['kind'],
  message: string,
): { readonly ok: false; readonly refusal: CallRefusal } => refuse({ kind, message });

export function creation(
  ref: ResourceRef,
  name: string,
  spec: object,
  labels?: { readonly [key: string]: string },
): PlannedWrite {
  const object: KubeObject & { readonly spec: object } = {
    apiVersion: `${ref.group}/${ref.version}`,
    kind: ref.kind,
    metadata: { name, ...(labels === undefined ? {} : { labels }) },
    spec,
  };
  return { verb: 'create', ref, object };
}
