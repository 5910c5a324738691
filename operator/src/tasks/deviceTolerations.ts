import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import { resourcesToKube } from '../../../common/schema/quantity.ts';

/**
 * True for the name of an extended resource, except Mezzo's own, which stand for CPU and memory.
 * Source: Kubernetes `IsExtendedResourceName`.
 */
export const isExtendedResource = (name: string): boolean =>
  name.includes('/') && !name.includes('kubernetes.io/') && !name.startsWith('mezzo.dev/');

/**
 * Lets a Pod use the nodes that are tainted with the name of a device that it requests.
 * Source: Kubernetes `plugin/pkg/admission/extendedresourcetoleration`, which is off by default.
 */
export function withDeviceTolerations(spec: Pod['spec']): Pod['spec'] {
  const added = Object.keys(resourcesToKube(requestsAsked(spec)))
    .filter(isExtendedResource)
    .map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }) as const);
  if (added.length === 0) return spec;
  return { ...spec, tolerations: [...(spec.tolerations ?? []), ...added] };
}
