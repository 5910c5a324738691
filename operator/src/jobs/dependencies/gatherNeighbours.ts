import { jobKeyOf } from '../../../../common/model/job.ts';
import type { World } from '../../runtime/world.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { scheduleOf } from '../cron/nextRun.ts';
import type { Neighbours } from './rules/neighbours.ts';

const CACHES = { ServiceJob: 'serviceJobs', AdhocJob: 'adhocJobs', CronJob: 'cronJobs' } as const;

/** Presents the cached jobs of one namespace to the rules. */
export function gatherNeighbours(
  world: World,
  { namespace = '', nowMs }: { readonly namespace?: string | undefined; readonly nowMs: number },
): Neighbours {
  const { serviceJobs, adhocJobs, cronJobs } = world;
  return {
    nowMs,
    find: (kind, name) => world[CACHES[kind]].get({ namespace, name }),
    cron: (name) => cronJobs.get({ namespace, name }),
    run: (name) => adhocJobs.get({ namespace, name }),
    runsOf: (cron) => adhocJobs.byIndex('cron', `${namespace}/${cron}`),
    hasLiveTasks: (name) =>
      world.pods
        .byIndex('job', jobKeyOf('AdhocJob', namespace, name))
        .some((pod) => !taskViewOf(pod).terminal),
    followersOf: (cron) => cronJobs.byIndex('after', `${namespace}/${cron}`),
    childrenOf: (name) => [
      ...serviceJobs.byIndex('after', `${namespace}/${name}`),
      ...adhocJobs.byIndex('after', `${namespace}/${name}`),
    ],
    laterSteps: (name) => adhocJobs.byIndex('earlier', `${namespace}/${name}`),
    nextTime: ({ spec }, afterMs) => {
      const schedule = scheduleOf(spec);
      return schedule.ok ? schedule.value(afterMs) : undefined;
    },
  };
}
