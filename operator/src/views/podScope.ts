import type { World } from '../runtime/world.ts';
import { chargedTaskOf } from '../tasks/taskView.ts';
import type { PodScope, Views } from './types.ts';

/** Finds a Pod by name or uid. A lookup by uid scans all Pods. */
export function podScope(
  { pods }: Pick<World, 'pods'>,
  key: Parameters<Views['podScope']>[0],
): PodScope | undefined {
  const pod =
    'uid' in key ? pods.list().find(({ metadata }) => metadata.uid === key.uid) : pods.get(key);
  if (pod === undefined) return undefined;
  const framework = chargedTaskOf(pod)?.framework;
  return { namespace: pod.metadata.namespace ?? '', framework };
}
