import { equalJson } from '../../../common/model/hash.ts';
import { keyOf, parseJobKey } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { DisruptionBudget, Pod } from '../../../common/schema/kubeObjects.ts';
import { jobOfPod } from './jobOfPod.ts';
import { budgetNameOf, budgetSelectorOf, isUserBudget } from './rules/jobBudget.ts';

export type EvictionApi = Pick<KubeApi, 'evict' | 'get' | 'delete'>;

type EvictionOptions = NonNullable<Parameters<KubeApi['evict']>[1]> & {
  /** Stops the Pod even if its job falls below `sla.minAvailable`. */
  readonly overridesSla: boolean;
  /** Called before each request that would stop the Pod. It throws to prevent the request. */
  readonly confirm?: () => void;
};

/**
 * Evicts a Pod. With `overridesSla`, deletes the Pod if only the budget that Mezzo created for its
 * job refuses the eviction.
 * Guarantees: the budgets of users and admission webhooks are respected. The job's budget is not
 * changed, so it holds for other clients throughout, and a crash leaves nothing to undo.
 * Errors: the errors of `KubeApi.evict`.
 */
export async function evictPod(
  kube: EvictionApi,
  pod: Pod,
  { overridesSla, confirm, ...options }: EvictionOptions,
): Promise<void> {
  confirm?.();
  try {
    await kube.evict(keyOf(pod), options);
  } catch (error) {
    if (!overridesSla || !isByOneBudget(error) || !(await isUnderJobBudget(kube, pod))) throw error;
    confirm?.();
    if (options.dryRun !== true) await kube.delete(PODS, keyOf(pod), options);
  }
}

/**
 * True if admission allowed the eviction and exactly one budget selects the Pod.
 * Source: Kubernetes `pkg/registry/core/pod/storage/eviction.go`.
 */
const isByOneBudget = (error: unknown): boolean =>
  isKubeError(error, 'disruptionForbidden') && error.status === 429;

/** Asks the API server, because the cache may still hold a budget that a user's has replaced. */
async function isUnderJobBudget(kube: EvictionApi, pod: Pod): Promise<boolean> {
  const job = jobOfPod(pod);
  const jobUid = pod.metadata.labels?.[LABEL.jobUid];
  if (job === undefined || jobUid === undefined) return false;
  const { namespace, name } = parseJobKey(job.key);
  try {
    const key = { namespace, name: budgetNameOf(name) };
    const budget = await kube.get<DisruptionBudget>(DISRUPTION_BUDGETS, key);
    return !isUserBudget(budget) && equalJson(budget.spec?.selector, budgetSelectorOf(jobUid));
  } catch (error) {
    if (isKubeError(error, 'notFound', 'forbidden')) return false;
    throw error;
  }
}
