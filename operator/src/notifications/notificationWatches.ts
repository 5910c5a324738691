import { reportedRoleOf } from '../../../common/model/reportedRole.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { CacheEvent, CacheReader } from '../runtime/cache.ts';
import { isSpecChange, type Watch, watch } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import type { Courier } from './courier.ts';
import { cronJobOf, objectKey, ownReceivers, receiversOf } from './receivers.ts';
import type { Owner, Subject } from './types.ts';

/** Keeps the courier's receivers current, and enqueues only objects that have or had a receiver. */
export function notificationWatches(world: World, courier: Courier): readonly Watch[] {
  const { serviceJobs, adhocJobs, cronJobs, podSets, roles } = world;
  const owners: readonly CacheReader<Owner>[] = [roles, cronJobs, serviceJobs, adhocJobs];
  const subjects: readonly CacheReader<Subject>[] = [serviceJobs, adhocJobs, cronJobs, podSets];

  const coveredBy = ({ kind, metadata, spec }: Owner): readonly Subject[] => {
    if ('path' in spec)
      return subjects.flatMap((cache) =>
        cache.list().filter((subject) => isWithin(reportedRoleOf(subject), spec.path)),
      );
    return kind === 'CronJob'
      ? adhocJobs.list().filter((run) => cronJobOf(run)?.uid === metadata.uid)
      : [];
  };

  const onOwner = (event: CacheEvent<Owner>): readonly string[] => {
    if (!isSpecChange(event)) return [];
    const { object } = event;
    const before = ownReceivers(event.kind === 'modified' ? event.previous : object, 0);
    const after = event.kind === 'deleted' ? [] : ownReceivers(object, 0);
    if (before.length + after.length === 0 && object.status?.receivers === undefined) return [];
    for (const { key } of before)
      if (!after.some((receiver) => receiver.key === key)) courier.unregister(key);
    for (const receiver of after) courier.register(receiver);
    return [object, ...coveredBy(object)].map(objectKey);
  };

  const onSubject = ({ object }: CacheEvent<Subject>): readonly string[] =>
    object.status?.notices !== undefined || receiversOf(world, object, 0).length > 0
      ? [objectKey(object)]
      : [];

  return [
    watch(courier.changes, (key) => [key]),
    ...owners.map((cache) => watch(cache, onOwner)),
    ...subjects.map((cache) => watch(cache, onSubject)),
    () => courier.start(),
  ];
}
