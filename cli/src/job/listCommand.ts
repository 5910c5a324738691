import { errorMessage } from '../../../common/model/errorMessage.ts';
import { WORKLOAD_KINDS } from '../../../common/schema/workloadKinds.ts';
import { type Call, type CommandEntry, UsageError } from '../command.ts';
import { listOwners } from '../guest/listOwners.ts';
import { isNamedBy } from '../guest/ownerName.ts';
import { type Listing, listing } from '../listing.ts';
import type { CronObject, JobObject, KubeObject } from '../objects.ts';
import { ALL_NAMESPACES, inScope } from '../scope.ts';
import { printNote } from '../terminal.ts';
import { CRON_JOBS, isCronReference, JOBS, jobKindsIn, resourceOf } from './findJob.ts';
import { columnsOf, type JobCells, jobCells } from './show.ts';

const selects = (word: string, kind: string): boolean =>
  word === 'others' || isNamedBy(`${word}/`, { kind, name: '' });

/** Returns Mezzo's resources for a value of `--kind`; undefined for work of other controllers. */
function resourcesOf(word: string): string | undefined {
  if (word === 'all') return `${JOBS},${CRON_JOBS}`;
  if (isCronReference(`${word}/`)) return CRON_JOBS;
  const [kind] = jobKindsIn(`${word}/`);
  if (kind !== undefined) return resourceOf({ kind });
  if (WORKLOAD_KINDS.some((other) => selects(word, other))) return undefined;
  throw new UsageError(
    `--kind ${word} is unknown; use ServiceJob, AdhocJob, ${WORKLOAD_KINDS.join(', ')}, others or all`,
  );
}

async function listJobs({ cluster, options }: Call): Promise<readonly (JobObject | CronObject)[]> {
  const { kind, output } = options;
  const list = async (kinds: string | undefined) =>
    kinds === undefined
      ? []
      : await cluster.list<JobObject | CronObject>(kinds, ...inScope(options));
  if (typeof kind === 'string') return await list(resourcesOf(kind));
  // Scripts rely on fields such as spec.role in every item, and a CronJob lacks them.
  if (output === 'json' || output === 'yaml') return await list(JOBS);
  return await list(resourcesOf('all')).catch((error: unknown) => {
    if (!errorMessage(error).includes('cannot list resource "cronjobs"')) throw error;
    return list(JOBS);
  });
}

async function listOthers(call: Call): Promise<Iterable<readonly [KubeObject, JobCells]>> {
  const { kind = 'all', output = 'wide' } = call.options;
  const word = String(kind);
  if (resourcesOf(word) === undefined)
    return [...(await listOwners(call))].filter(([object]) => selects(word, object.kind));
  // A script may delete all that it lists, so it gets the work of other controllers only on request.
  if (word !== 'all' || output !== 'wide' || call.style?.hasHeaders === false) return [];
  return await listOwners(call).catch((error: unknown) => {
    printNote(`the work of other controllers is not listed: ${errorMessage(error)}`);
    return [];
  });
}

async function listAll(call: Call): Promise<Listing<KubeObject>> {
  const jobs = (await listJobs(call)).map((job) => [job, jobCells(job)] as const);
  const rows = new Map<KubeObject, JobCells>([...jobs, ...(await listOthers(call))]);
  return {
    objects: [...rows.keys()],
    columns: (now) => columnsOf((object) => rows.get(object) ?? {}, now),
    none: 'no jobs here',
  };
}

export const LIST_COMMAND: CommandEntry = {
  usage: 'job list',
  does: 'lists jobs, and the workloads of other controllers that are charged to a role, with running and pending instances',
  ...listing(
    [
      [
        '--kind <kind>',
        'ServiceJob, AdhocJob, CronJob or all. Without this option, JSON and YAML leave out CronJobs. To get the workloads of other controllers in output for scripts, pass others, or a kind such as Deployment or CronJob.batch',
      ],
      ALL_NAMESPACES,
    ],
    listAll,
  ),
};
