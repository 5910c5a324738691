import { equalJson } from '../../../../common/model/hash.ts';
import type { PodAutoscaler } from '../../../../common/schema/podAutoscaler.ts';
import type { CacheOptions } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { type ScalingTarget, scalingTargetsOf } from './rules/scalingTargets.ts';

const scaledKeyOf = ({ metadata, spec: { scaleTargetRef } }: PodAutoscaler): string =>
  `${scaleTargetRef.kind}/${metadata.namespace}/${scaleTargetRef.name}`;

/** Options of the cache of HorizontalPodAutoscalers. */
export const AUTOSCALER_CACHE: Pick<CacheOptions<PodAutoscaler>, 'indexers'> = {
  indexers: { scaled: (autoscaler) => [scaledKeyOf(autoscaler)] },
};

const NO_TARGETS: readonly ScalingTarget[] = [];

/**
 * The targets of the autoscalers, by the key of the job or owner that they scale.
 * Does not: ever unsubscribe; it lives as long as the caches.
 */
export class AutoscalerBook {
  readonly #targets = new Map<string, readonly ScalingTarget[]>();

  constructor(autoscalers: World['autoscalers'], onChange: (key: string) => void) {
    const refresh = (key: string): void => {
      const targets = autoscalers
        .byIndex('scaled', key)
        .toSorted((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1))
        .flatMap(scalingTargetsOf);
      if (equalJson(targets, this.targetsOf(key))) return;
      if (targets.length === 0) this.#targets.delete(key);
      else this.#targets.set(key, targets);
      onChange(key);
    };
    autoscalers.subscribe((event) => {
      if (event.kind === 'modified') refresh(scaledKeyOf(event.previous));
      refresh(scaledKeyOf(event.object));
    });
  }

  /** Returns the same array until the targets change. */
  targetsOf(key: string): readonly ScalingTarget[] {
    return this.#targets.get(key) ?? NO_TARGETS;
  }
}
