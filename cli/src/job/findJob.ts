import type { Cluster } from '../cluster.ts';
import type { CronObject, JobObject, KubeObject } from '../objects.ts';

/** Kinds of jobs, with their names in kubectl. */
const KINDS = {
  ServiceJob: { resource: 'servicejobs.mezzo.dev', names: ['sj', 'servicejob', 'servicejobs'] },
  AdhocJob: { resource: 'adhocjobs.mezzo.dev', names: ['aj', 'adhocjob', 'adhocjobs'] },
} as const;

export type JobKind = keyof typeof KINDS;
const ALL = Object.keys(KINDS) as readonly JobKind[];

export const JOBS = ALL.map((kind) => KINDS[kind].resource).join(',');

/** True for a job of Mezzo; a manifest may contain other kinds. */
export const isJob = (object: KubeObject): object is JobObject =>
  Object.hasOwn(KINDS, object.kind) && object.apiVersion?.startsWith('mezzo.dev/') === true;

export const resourceOf = (job: { readonly kind: string }): string =>
  KINDS[job.kind as JobKind].resource;

export class JobNotFound extends Error {}

export const CRON_JOBS = 'cronjobs.mezzo.dev';

/** The name belongs to a CronJob. Commands that also work on CronJobs catch this error. */
export class FoundCronJob extends JobNotFound {
  readonly cron: CronObject;

  constructor(cron: CronObject) {
    const { name } = cron.metadata;
    super(`${name} is a CronJob; name one of its runs, which mezzo job status ${name} lists`);
    this.cron = cron;
  }
}

/** Finds a CronJob by its name: `nightly`, or `mcron/nightly` as in kubectl. */
export async function findCron(cluster: Cluster, name: string): Promise<CronObject> {
  const plain = name.replace(/^(mcron|cronjobs?(\.mezzo\.dev)?)\//i, '');
  const [cron] = plain.includes('/') ? [] : await cluster.find<CronObject>(`${CRON_JOBS}/${plain}`);
  if (cron === undefined)
    throw new Error(`there is no CronJob ${plain} in this namespace; mezzo cron next -A shows all`);
  return cron;
}

/**
 * Finds a job by its name: `web`, or `sj/web` as in kubectl.
 * Errors: no job has the name, or two jobs of different kinds have it.
 */
export async function findJob(cluster: Cluster, name: string): Promise<JobObject> {
  const { kinds, plain } = parseJobName(name);
  const found = await cluster.find<JobObject>(
    ...kinds.map((kind) => `${KINDS[kind].resource}/${plain}`),
  );
  const [job, other] = found;
  const cron = job === undefined ? await findCron(cluster, name).catch(() => undefined) : undefined;
  if (cron !== undefined) throw new FoundCronJob(cron);
  if (job === undefined)
    throw new JobNotFound(
      `there is no job ${plain} in this namespace; mezzo job list -A shows all`,
    );
  if (other !== undefined)
    throw new Error(
      `a ServiceJob and an AdhocJob are named ${plain}; write sj/${plain} or aj/${plain}`,
    );
  return job;
}

/** Returns the kinds of job that a name may refer to. There are none for `deployment/web`. */
export function jobKindsIn(name: string): readonly JobKind[] {
  const slash = name.indexOf('/');
  if (slash < 0) return ALL;
  const prefix = name
    .slice(0, slash)
    .toLowerCase()
    .replace(/\.mezzo\.dev$/, '');
  return ALL.filter((kind) => (KINDS[kind].names as readonly string[]).includes(prefix));
}

export function parseJobName(name: string): {
  readonly kinds: readonly JobKind[];
  readonly plain: string;
} {
  const kinds = jobKindsIn(name);
  if (kinds.length === 0)
    throw new Error(
      `${name} is not a valid job reference; write NAME, sj/NAME for a ServiceJob or aj/NAME for an AdhocJob`,
    );
  return { kinds, plain: name.slice(name.indexOf('/') + 1) };
}
