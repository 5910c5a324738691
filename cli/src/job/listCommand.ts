import { errorMessage } from '../../../common/model/errorMessage.ts';
import { type Call, type CommandEntry, UsageError } from '../command.ts';
import { listing } from '../listing.ts';
import type { CronObject, JobObject } from '../objects.ts';
import { ALL_NAMESPACES, inScope } from '../scope.ts';
import { CRON_JOBS, isCronReference, JOBS, jobKindsIn, resourceOf } from './findJob.ts';
import { jobColumns } from './show.ts';

function resourcesOf(word: string): string {
  if (word === 'all') return `${JOBS},${CRON_JOBS}`;
  if (isCronReference(`${word}/`)) return CRON_JOBS;
  const [kind] = jobKindsIn(`${word}/`);
  if (kind !== undefined) return resourceOf({ kind });
  throw new UsageError(`--kind ${word} is unknown; use ServiceJob, AdhocJob, CronJob or all`);
}

async function listJobs({ cluster, options }: Call): Promise<readonly (JobObject | CronObject)[]> {
  const { kind, output } = options;
  const list = (kinds: string) => cluster.list<JobObject | CronObject>(kinds, ...inScope(options));
  if (typeof kind === 'string') return await list(resourcesOf(kind));
  // Scripts rely on fields such as spec.role in every item, and a CronJob lacks them.
  if (output === 'json' || output === 'yaml') return await list(JOBS);
  return await list(resourcesOf('all')).catch((error: unknown) => {
    if (!errorMessage(error).includes('cannot list resource "cronjobs"')) throw error;
    return list(JOBS);
  });
}

export const LIST_COMMAND: CommandEntry = {
  usage: 'job list',
  does: 'service, ad-hoc and cron jobs, with running and pending instances',
  ...listing(
    [
      [
        '--kind <kind>',
        'ServiceJob, AdhocJob, CronJob or all; without it, JSON and YAML leave out CronJobs',
      ],
      ALL_NAMESPACES,
    ],
    async (call) => ({ objects: await listJobs(call), columns: jobColumns, none: 'no jobs here' }),
  ),
};
