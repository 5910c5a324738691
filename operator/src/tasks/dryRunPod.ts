import { isKubeError, type KubeApi, type KubeErrorCode } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type LaunchFailure, refusalOfCreate } from './launchFailure.ts';

/** A webhook with side effects fails every dry run, but may admit the real Pod. */
const NO_DRY_RUN = /does not support dry run/;

export type DryRun =
  /** The Pod with namespace defaults, runtime overhead and webhook changes applied. */
  | { readonly kind: 'admitted'; readonly pod: Pod }
  /** Creating the Pod now would fail in the same way. */
  | { readonly kind: 'failed'; readonly failure: LaunchFailure; readonly code: KubeErrorCode }
  /** Only a real create can show whether the Pod is admitted. */
  | { readonly kind: 'unsupported' };

/**
 * Asks the API server whether it would create the Pod now.
 * Errors: `notLeader`.
 */
export async function dryRunPod(
  kube: Pick<KubeApi, 'create'>,
  pod: Pod,
  user?: string,
): Promise<DryRun> {
  try {
    const options = { dryRun: true, ...(user === undefined ? {} : { impersonate: { user } }) };
    return { kind: 'admitted', pod: await kube.create(PODS, pod, options) };
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const { code, message } = error;
    if (NO_DRY_RUN.test(message)) return { kind: 'unsupported' };
    const other: LaunchFailure =
      code === 'alreadyExists'
        ? { reason: 'AlreadyExists', message }
        : { reason: 'Unavailable', message, isUnanswered: true };
    return { kind: 'failed', failure: refusalOfCreate(error) ?? other, code };
  }
}
