import { podSetKeyOf } from '../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import type { EventInput } from '../runtime/eventSeries.ts';
import type { World } from '../runtime/world.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';

/**
 * Returns the key of the owner whose guests an event is about; undefined for other events. An
 * object that is not cached stands for itself, so that its entry is still guarded as Pods are.
 */
export function ownerOfEvent(
  world: Pick<World, 'pods' | 'podSets'> | undefined,
  { ref: { kind }, name, namespace = '' }: EventInput['regarding'],
): string | undefined {
  if (kind === 'Pod') {
    const pod = world?.pods.get({ namespace, name });
    return pod === undefined ? ownerKeyOf(namespace, { kind, name }) : ownerKeyOfPod(pod);
  }
  if (kind !== 'PodSet') return undefined;
  const key = podSetKeyOf(namespace, name);
  const { owner } =
    world?.podSets.get({ namespace, name })?.spec ??
    world?.pods.byIndex('podSet', key)[0]?.guest ??
    {};
  return owner === undefined ? key : ownerKeyOf(namespace, owner);
}
