import type { JobKind } from '../../../../common/model/job.ts';
import type { OwnerReference } from '../../../../common/ports/kubeApi.ts';
import { API_VERSION } from '../../../../common/schema/mezzoKinds.ts';

/** The owner reference of a job's Pods, which are deleted with it. */
export const jobOwner = (
  kind: JobKind,
  { name, uid = '' }: { readonly name: string; readonly uid?: string },
): OwnerReference => ({
  apiVersion: API_VERSION,
  kind,
  name,
  uid,
  controller: true,
  blockOwnerDeletion: false,
});
