import { podSetKeyOf } from '../../../common/model/guest.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { findJob } from '../jobs/shared/jobWorkloads.ts';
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

/** Returns the role that an event concerns. It is recorded, because the object may be deleted. */
export function roleOfEvent(
  world: World | undefined,
  { ref: { kind }, name, namespace = '' }: EventInput['regarding'],
): string | undefined {
  if (world === undefined) return undefined;
  if (kind === 'Role') return world.roles.get({ name })?.spec.path;
  if (kind === 'Quota') return world.quotas.get({ name })?.spec.role;
  if (kind === 'Pod') return world.pods.get({ namespace, name })?.guest?.role;
  if (kind === 'PodSet') return world.podSets.get({ namespace, name })?.spec.role;
  const job =
    kind === 'CronJob'
      ? world.cronJobs.get({ namespace, name })
      : findJob(world, `${kind}/${namespace}/${name}`);
  return job && reportedRoleOf(job);
}
