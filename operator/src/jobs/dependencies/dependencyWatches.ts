import {
  isCleanUp,
  isPassedOver,
  type LinkedJob,
} from '../../../../common/model/dependencies/linkedJob.ts';
import { cronInRunName, cronOfRun } from '../../../../common/model/dependencies/round.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { AdhocJobObject, JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { type CacheEvent, type CacheReader } from '../../runtime/cache.ts';
import { type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { OPEN } from './rules/attempts.ts';
import { recordsParents } from './rules/cycle.ts';
import { parentRuns } from './rules/retention.ts';

type Job = KubeObject & LinkedJob;

const keyOf = ({ metadata }: KubeObject): string => cacheKey(metadata);
const parentKeys = ({ metadata, spec }: Job): string[] =>
  (spec.after ?? []).map(({ job }) => `${metadata.namespace}/${job}`);

function cronKeys(job: Job): string[] {
  const cron = cronOfRun(job);
  return cron === undefined ? [] : [`${job.metadata.namespace}/${cron}`];
}

const earlierKeys = ({ metadata, spec, status }: Job): string[] =>
  (status?.after?.parents ?? [])
    .flatMap(({ attempt, before = [] }) => (attempt === OPEN || isCleanUp({ spec }) ? before : []))
    .map((name) => `${metadata.namespace}/${name}`);

/** Indexes jobs by each parent and each earlier job that they may wait for, and runs also by their CronJob. */
export const JOB_CACHE = { indexers: { after: parentKeys, earlier: earlierKeys, cron: cronKeys } };

/** Enqueues the waiting jobs, skipped jobs and clean-ups among `children` when a parent changes. */
export function watchParents(world: World, children: CacheReader<JobObject>): Watch[] {
  const caches: readonly CacheReader<Job>[] = [world.serviceJobs, world.adhocJobs, world.cronJobs];
  const affected = (parents: readonly string[]): readonly string[] => {
    // A job may also wait for the jobs before a step that has not run.
    const steps = new Set(parents);
    for (const key of steps)
      for (const job of world.adhocJobs.byIndex('after', key))
        if (isPassedOver(job)) steps.add(keyOf(job));
    return [...steps]
      .flatMap((key) => children.byIndex('after', key).concat(children.byIndex('earlier', key)))
      .filter((job) => isCleanUp(job) || recordsParents(job))
      .map(keyOf);
  };
  return [
    ...caches.map((cache) =>
      watch(cache, ({ object }) => affected([keyOf(object), ...cronKeys(object)])),
    ),
    watchLastTasks(world, (key) => affected([key])),
  ];
}

/** Calls `keysFor` with the key of an ended or deleted AdhocJob when one of its tasks ends. */
const watchLastTasks = (
  { pods, adhocJobs }: World,
  keysFor: (key: string) => readonly string[],
): Watch =>
  watch(pods, ({ kind, object: pod }) => {
    const { namespace = '', labels = {} } = pod.metadata;
    const name = labels[LABEL.job];
    if (name === undefined || labels[LABEL.jobKind] !== 'AdhocJob') return [];
    const job = adhocJobs.get({ namespace, name });
    if (job !== undefined && job.status?.result === undefined) return [];
    return kind === 'deleted' || taskViewOf(pod).terminal ? keysFor(`${namespace}/${name}`) : [];
  });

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
export function watchRelatedCronJobs(world: World): Watch[] {
  const { adhocJobs, cronJobs } = world;
  const followers = (key: string): readonly string[] => cronJobs.byIndex('after', key).map(keyOf);
  return [
    watchLastTasks(world, (key) => [cronInRunName(key), ...followers(cronInRunName(key))]),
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
      if (isStatusOnly && event.object.spec.schedule === undefined)
        return equalJson(event.previous.status?.owedRuns, event.object.status?.owedRuns)
          ? []
          : followers(keyOf(event.object));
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
