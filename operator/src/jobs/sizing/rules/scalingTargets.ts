import type { PodAutoscaler } from '../../../../../common/schema/podAutoscaler.ts';
import type { SizedResource } from './useHistory.ts';

/** The usage, as a share of the request, above which an autoscaler adds instances. */
export interface ScalingTarget {
  /** The name of the HorizontalPodAutoscaler. */
  readonly autoscaler: string;
  readonly resource: SizedResource;
  readonly percent: number;
  /** Set if the target is for one container. */
  readonly container?: string | undefined;
}

const RESOURCES: ReadonlyMap<string, SizedResource> = new Map([
  ['cpu', 'cpus'],
  ['memory', 'mem'],
]);

/** Returns the targets that depend on requests. Absolute values and custom metrics do not. */
export const scalingTargetsOf = ({ metadata, spec }: PodAutoscaler): readonly ScalingTarget[] =>
  (spec.metrics ?? []).flatMap((source) => {
    const metric = source.resource ?? source.containerResource;
    const resource = metric && RESOURCES.get(metric.name);
    const percent = metric?.target.averageUtilization;
    if (resource === undefined || percent === undefined) return [];
    return { autoscaler: metadata.name, resource, percent, container: metric?.container };
  });
