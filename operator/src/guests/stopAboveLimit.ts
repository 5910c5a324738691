import { keyOf } from '../../../common/model/keys.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { readJobOf, untrack, whyJobWouldFail } from '../tasks/jobTracking.ts';
import type { ReadTools } from './guestTools.ts';

/** Errors: those of the API server. */
type Stop = (
  tools: ReadTools,
  pod: Pod,
  options: { readonly uid: string; readonly gracePeriodSeconds: number },
) => Promise<{ readonly verb: string } | { readonly obstacle: string }>;

/**
 * Stops a Pod that has just passed a limit. Its team's own budget must not keep it there. Budgets do
 * not protect a Pod that is still Pending, so this makes no dry run first.
 */
export const evictOrDelete: Stop = async ({ kube }, pod, options) => {
  try {
    await kube.evict(keyOf(pod), options);
    return { verb: 'evicted' };
  } catch (error) {
    if (!isKubeError(error, 'disruptionForbidden')) throw error;
    await kube.delete(PODS, keyOf(pod), options);
    return { verb: 'deleted in spite of its PodDisruptionBudget' };
  }
};

/** Stops a Pod that passed a limit only because Mezzo was down. It breaks no budget, and fails no Job. */
export const evictGently: Stop = async ({ kube, clock }, pod, options) => {
  const obstacle = whyJobWouldFail(await readJobOf(kube, pod));
  if (obstacle !== undefined) return { obstacle };
  await kube.evict(keyOf(pod), { ...options, dryRun: true });
  await untrack(kube, pod, clock.nowMs());
  await kube.evict(keyOf(pod), options);
  return { verb: 'evicted' };
};
