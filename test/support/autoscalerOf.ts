import { parseJobKey } from '../../common/model/keys.ts';
import type { PodAutoscaler } from '../../common/schema/podAutoscaler.ts';

/** A HorizontalPodAutoscaler with a CPU target. `key` is `KIND/NAMESPACE/NAME` of what it scales. */
export function autoscalerOf(key: string, averageUtilization: number): PodAutoscaler {
  const { kind, namespace, name } = parseJobKey(key);
  const metrics = [{ resource: { name: 'cpu', target: { averageUtilization } } }];
  return { metadata: { namespace, name }, spec: { scaleTargetRef: { kind, name }, metrics } };
}
