import type { KubeObject } from '../ports/kubeApi.ts';

interface ResourceMetric {
  readonly name: string;
  readonly container?: string;
  readonly target: { readonly averageUtilization?: number };
}

/** The fields of a HorizontalPodAutoscaler that the operator reads. */
export interface PodAutoscaler extends KubeObject {
  readonly spec: {
    readonly scaleTargetRef: { readonly kind: string; readonly name: string };
    readonly metrics?: readonly {
      readonly resource?: ResourceMetric;
      readonly containerResource?: ResourceMetric;
    }[];
  };
}
