import { JOB_KINDS } from '../../../../common/access/entryKind.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { FRAMEWORKS } from '../../../../common/schema/mezzoKinds.ts';
import type { JobView, PodScope } from '../../views/types.ts';

type Frameworks = ReadonlyMap<string, AccessScope>;

/**
 * Who may see a Pod. An unknown Pod needs the permission for all namespaces, so that other callers
 * cannot tell it from a hidden one.
 */
export const podAccess = (pod: PodScope | undefined, frameworks: Frameworks): AccessScope => ({
  ref: PODS,
  namespace: pod?.namespace,
  owner: frameworks.get(pod?.framework ?? '')?.owner,
});

/** Splits `namespace/name`. */
export function podKeyOf(text: string): { readonly namespace: string; readonly name: string } {
  const { namespace, name } = parseKey(text);
  return { namespace, name };
}

/** Who may see a row of the job view, in which the tasks of a framework count as one job. */
export function jobAccess({ kind, namespace, job }: JobView, frameworks: Frameworks): AccessScope {
  const ref = JOB_KINDS.get(kind);
  return ref === undefined ? (frameworks.get(job) ?? { ref: FRAMEWORKS }) : { ref, namespace };
}
