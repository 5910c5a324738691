import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../common/schema/quantity.ts';
import { kubeError } from './errors.ts';

/** Source: Kubernetes 1.33 `pkg/apis/core/validation/validation.go`, validateContainerResize. */
export function refuseLessMemory(old: KubeObject, next: KubeObject): void {
  const limits = (pod: Pod): readonly number[] =>
    pod.spec.containers.map(
      ({ resources }) => parseQuantity('mem', resources?.limits?.['memory'] ?? '0') ?? 0,
    );
  const before = limits(old as Pod);
  for (const [index, limit] of limits(next as Pod).entries())
    if (limit < (before[index] ?? 0))
      throw kubeError(
        'invalid',
        `spec.containers[${index}].resources.limits[memory]: Forbidden: memory limits cannot be decreased unless resizePolicy is RestartContainer`,
      );
}
