import { AGENT_GATE } from '../../../common/model/labels.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { dryRunPod } from './dryRunPod.ts';

/**
 * True if a Pod was rejected only because it sets `nodeName`. A policy may forbid `nodeName`, or a
 * webhook may add a scheduling gate, which conflicts with it. The error does not show this
 * reliably, so the check makes a dry run without `nodeName`.
 */
export async function isNodeRefused(kube: Pick<KubeApi, 'create'>, pod: Pod): Promise<boolean> {
  const { nodeName, ...spec } = pod.spec;
  if (nodeName === undefined) return false;
  const unnamed = { ...pod, spec: { ...spec, schedulingGates: [{ name: AGENT_GATE }] } };
  return (await dryRunPod(kube, unnamed)).kind === 'admitted';
}
