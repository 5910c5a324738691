import { taskTableOf } from '../capacity/taskTable.ts';
import type { World } from '../runtime/world.ts';
import { chargedTaskOf } from '../tasks/taskView.ts';
import type { PodScope, Views } from './types.ts';

/** Finds a Pod by name or uid. */
export function podScope(
  { pods }: Pick<World, 'pods'>,
  key: Parameters<Views['podScope']>[0],
): PodScope | undefined {
  const pod = 'uid' in key ? taskTableOf(pods).row(key.uid)?.pod : pods.get(key);
  if (pod === undefined) return undefined;
  const framework = chargedTaskOf(pod)?.framework;
  return { namespace: pod.metadata.namespace ?? '', framework };
}
