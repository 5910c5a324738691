import { sleep } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS, PODS } from '../../../../common/schema/kubeKinds.ts';
import { listAll } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import type { UninstallOptions } from './types.ts';

const POLL_MS = 500;
const OPERATOR_STOP_TIMEOUT_MS = 90_000;

interface Deployment extends KubeObject {
  readonly spec?: {
    readonly selector?: { readonly matchLabels?: { readonly [key: string]: string } };
  };
  readonly status?: { readonly readyReplicas?: number };
}

/** True if an operator is running and can therefore stop the tasks of deleted jobs. */
export async function operatorRuns(
  { api }: CommandTools,
  options: UninstallOptions,
): Promise<boolean> {
  const key = { namespace: options.namespace, name: options.deployment };
  try {
    const { status } = await api.get<Deployment>(DEPLOYMENTS, key);
    return (status?.readyReplicas ?? 0) > 0;
  } catch (error) {
    if (!isKubeError(error, 'notFound')) throw error;
    return false;
  }
}

export async function stopOperator(tools: CommandTools, options: UninstallOptions): Promise<void> {
  const { api, clock, log } = tools;
  const selector = (await scaleToZero(tools, options)) ?? options.podLabels;
  if (selector === undefined) return;
  const deadlineMs = clock.monotonicMs() + OPERATOR_STOP_TIMEOUT_MS;
  for (;;) {
    const pods = await listAll(api, PODS, selector, options.namespace);
    if (pods.length === 0) break;
    if (clock.monotonicMs() >= deadlineMs)
      throw new Error(
        `the operator's Pods ${pods.map((pod) => pod.metadata.name).join(', ')} did not stop within ` +
          `${OPERATOR_STOP_TIMEOUT_MS} ms; nothing was released. Delete them by force if their node is gone, and uninstall again.`,
      );
    await sleep(clock, POLL_MS);
  }
  log.info('operator stopped', { deployment: options.deployment });
}

/**
 * Scales the operator to zero. Returns the label selector of its Pods, or undefined if the
 * Deployment is gone.
 */
async function scaleToZero(
  { api, log }: CommandTools,
  { namespace, deployment: name }: UninstallOptions,
): Promise<string | undefined> {
  const key = { namespace, name };
  try {
    const deployment = await api.get<Deployment>(DEPLOYMENTS, key);
    await api.patch(DEPLOYMENTS, key, 'merge', { spec: { replicas: 0 } }, { subresource: 'scale' });
    return Object.entries(deployment.spec?.selector?.matchLabels ?? {})
      .map(([label, value]) => `${label}=${value}`)
      .join(',');
  } catch (error) {
    if (!isKubeError(error, 'notFound')) throw error;
    log.info('the operator has no Deployment any more', { deployment: name });
    return undefined;
  }
}
