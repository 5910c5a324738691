import { type LinkedJob } from '../../../../common/model/dependencies/linkedJob.ts';
import { cronOfRun } from '../../../../common/model/dependencies/round.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { AdhocJobObject, JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type CacheEvent, type CacheReader } from '../../runtime/cache.ts';
import { type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { isGated } from './rules/cycle.ts';
import { parentRuns } from './rules/retention.ts';

type Job = KubeObject & LinkedJob;

const keyOf = ({ metadata }: KubeObject): string => cacheKey(metadata);
const parentKeys = ({ metadata, spec }: Job): string[] =>
  (spec.after ?? []).map(({ job }) => `${metadata.namespace}/${job}`);

function cronKeys(job: Job): string[] {
  const cron = cronOfRun(job);
  return cron === undefined ? [] : [`${job.metadata.namespace}/${cron}`];
}

/** Indexes jobs by `namespace/name` of each parent, and runs also by their CronJob. */
export const JOB_CACHE = { indexers: { after: parentKeys, cron: cronKeys } };

/** Enqueues the waiting and skipped jobs among `children` when one of their parents changes. */
export function watchParents(world: World, children: CacheReader<JobObject>): Watch[] {
  const caches: readonly CacheReader<Job>[] = [world.serviceJobs, world.adhocJobs, world.cronJobs];
  return caches.map((cache) =>
    watch(cache, ({ object }) =>
      [keyOf(object), ...cronKeys(object)]
        .flatMap((key) => children.byIndex('after', key))
        .filter(isGated)
        .map(keyOf),
    ),
  );
}

/** Enqueues the runs that have to add a follower to `status.followedBy`. */
export function watchFollowerRuns({ adhocJobs, cronJobs }: World): Watch[] {
  return [
    watch(adhocJobs, ({ kind, object }) => {
      if (kind !== 'added') return [];
      const { namespace = '' } = object.metadata;
      return parentRuns(object, {
        cron: (name) => cronJobs.get({ namespace, name }),
        run: (name) => adhocJobs.get({ namespace, name }),
      }).map(keyOf);
    }),
    watch(cronJobs, (event) =>
      event.kind === 'modified' && equalJson(event.previous.spec.after, event.object.spec.after)
        ? []
        : parentKeys(event.object).flatMap((key) => adhocJobs.byIndex('cron', key).map(keyOf)),
    ),
  ];
}

/** Enqueues the CronJobs that may owe a run, or may now delete one, after a change of another. */
export function watchRelatedCronJobs({ adhocJobs, cronJobs }: World): Watch[] {
  const followers = (key: string): readonly string[] => cronJobs.byIndex('after', key).map(keyOf);
  return [
    watch(adhocJobs, (event) => {
      const { namespace = '' } = event.object.metadata;
      const cron = cronJobs.get({ namespace, name: cronOfRun(event.object) ?? '' });
      return cron === undefined || !isRoundChange(event)
        ? []
        : [...followers(keyOf(cron)), ...parentKeys(cron)];
    }),
    watch(cronJobs, (event) => {
      const isStatusOnly =
        event.kind === 'modified' &&
        event.previous.metadata.generation === event.object.metadata.generation;
      // Only the status of a scheduled CronJob shows that a run will never come.
      if (isStatusOnly && event.object.spec.schedule === undefined) return [];
      const descendants = new Set(followers(keyOf(event.object)));
      for (const key of descendants) for (const next of followers(key)) descendants.add(next);
      return [...descendants, ...parentKeys(event.object)];
    }),
  ];
}

const roundFields = ({ status }: AdhocJobObject): readonly unknown[] => [
  status?.result,
  status?.after,
  status?.followedBy,
];

const isRoundChange = (event: CacheEvent<AdhocJobObject>): boolean =>
  event.kind !== 'modified' || !equalJson(roundFields(event.previous), roundFields(event.object));
