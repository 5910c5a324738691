import { isOwnerKind } from '../model/ownerKey.ts';
import type { ResourceRef } from '../ports/kubeApi.ts';
import { PODS } from '../schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  FRAMEWORKS,
  ROLES,
  SERVICE_JOBS,
} from '../schema/mezzoKinds.ts';

/** The fields of a journal entry that determine who may see it. */
export interface EntryScope {
  readonly kind: string;
  /** Empty for cluster-scoped objects. */
  readonly namespace: string;
  /** `kind/namespace/name`, or empty. */
  readonly job: string;
}

/**
 * Maps an entry's `kind` to a Kubernetes resource. Preemption entries and job entries are not
 * listed; they use the resource of their job.
 */
const KINDS = new Map<string, ResourceRef>([
  ['task', PODS],
  ['cron', CRON_JOBS],
  ['agent', AGENTS],
  ['framework', FRAMEWORKS],
]);
export const JOB_KINDS: ReadonlyMap<string, ResourceRef> = new Map(
  [SERVICE_JOBS, CRON_JOBS, ADHOC_JOBS].map((ref) => [ref.kind, ref]),
);

/** Returns the resource that guards the jobs of a kind. Guests are guarded as the Pods they are. */
export const guardOfJobs = (kind: string): ResourceRef | undefined =>
  isOwnerKind(kind) || kind === 'PodSet' ? PODS : JOB_KINDS.get(kind);

/**
 * Returns the resource that guards an entry: a caller must be allowed to list that resource to see
 * the entry. Returns undefined if all callers may see the entry.
 */
export function kindOfEntry({ kind, job }: EntryScope): ResourceRef | undefined {
  if (kind === 'gap') return undefined;
  const [jobKind = ''] = job.split('/', 1);
  return KINDS.get(kind) ?? guardOfJobs(jobKind) ?? ROLES;
}
