import type { Cluster } from '../cluster.ts';
import type { Answer, Call, CommandEntry } from '../command.ts';
import type { CronObject, JobObject, KubeObject } from '../objects.ts';
import { withoutKind } from '../reference.ts';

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

/** The name is that of another kind, or of a Pod that Mezzo did not create. */
export class NotOfMezzo extends Error {}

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

export type RunOnCron = (cron: CronObject, call: Call) => Promise<Answer>;

/** Extends a command for jobs: if its argument names a CronJob, `onCron` runs instead. */
export const orCron = (entry: CommandEntry, onCron: RunOnCron): CommandEntry => ({
  ...entry,
  run: (call) =>
    entry.run(call).catch((error: unknown) => {
      if (!(error instanceof FoundCronJob)) throw error;
      return onCron(error.cron, call);
    }),
});

export const isCronReference = (name: string): boolean => withoutKind('CronJob', name) !== name;

async function cronNamed(cluster: Cluster, name: string): Promise<CronObject | undefined> {
  const plain = withoutKind('CronJob', name);
  return plain.includes('/')
    ? undefined
    : (await cluster.find<CronObject>(`${CRON_JOBS}/${plain}`))[0];
}

async function jobsNamed(cluster: Cluster, name: string): Promise<readonly JobObject[]> {
  const { kinds, plain } = parseJobName(name);
  return await cluster.find<JobObject>(...kinds.map((kind) => `${KINDS[kind].resource}/${plain}`));
}

function notCronText({ kind, metadata: { name } }: JobObject): string {
  return kind === 'ServiceJob'
    ? `${name} is a ServiceJob, not a CronJob: it runs all the time; mezzo job restart ${name} replaces its instances`
    : `${name} is an AdhocJob, not a CronJob: it runs once; if it failed, mezzo job retry ${name} runs it again`;
}

/** Finds a CronJob by its name: `nightly`, or `mcron/nightly` as in kubectl. */
export async function findCron(cluster: Cluster, name: string): Promise<CronObject> {
  const cron = await cronNamed(cluster, name);
  if (cron !== undefined) return cron;
  const [job] = await jobsNamed(cluster, name).catch(() => []);
  if (job !== undefined) throw new Error(notCronText(job));
  throw new JobNotFound(
    `there is no CronJob ${withoutKind('CronJob', name)} in this namespace; mezzo cron next -A shows all`,
  );
}

/**
 * Finds a job by its name: `web`, or `sj/web` as in kubectl.
 * Errors: no job has the name, or two jobs of different kinds have it.
 */
export async function findJob(cluster: Cluster, name: string): Promise<JobObject> {
  if (isCronReference(name)) throw new FoundCronJob(await findCron(cluster, name));
  const { plain } = parseJobName(name);
  const [job, other] = await jobsNamed(cluster, name);
  const cron =
    job === undefined ? await cronNamed(cluster, name).catch(() => undefined) : undefined;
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
    throw new NotOfMezzo(
      `${name} is not a valid job reference; write NAME, sj/NAME for a ServiceJob, aj/NAME for an AdhocJob or cronjob/NAME`,
    );
  return { kinds, plain: name.slice(name.indexOf('/') + 1) };
}
