import type { JobManifest } from '../../cli/src/import/types.ts';

/** The part of the `mezzo import` report that covers one job, or one unreadable file. */
export interface ImportEntry {
  /** `/shop/web: ServiceJob shop-web`, `/shop/web: NOT WRITTEN`, or the name of the file. */
  readonly about: string;
  readonly isWritten: boolean;
  /** The settings that have no Mezzo equivalent, or the reason why the job or file was rejected. */
  readonly notes: readonly string[];
}

const JOB = /^.+: (?:(?:ServiceJob|AdhocJob|CronJob) \S+|(NOT WRITTEN))$/;
const STAY = 'stay with Kubernetes';

/** Reads the standard error of `mezzo import FILE`. Lines that concern all files are left out. */
export function parseImportReport(text: string, file: string): readonly ImportEntry[] {
  const jobs: { about: string; isWritten: boolean; notes: string[] }[] = [];
  for (const line of text.split('\n')) {
    const job = JOB.exec(line);
    if (job !== null) jobs.push({ about: line, isWritten: job[1] === undefined, notes: [] });
    else if (line.startsWith('  - ')) jobs.at(-1)?.notes.push(line.slice(4));
    else
      for (const [about, start] of [
        [file, `mezzo: ${file}`],
        [STAY, `${STAY}: `],
      ] as const)
        if (line.startsWith(start))
          jobs.push({ about, isWritten: false, notes: [line.slice(start.length)] });
  }
  return jobs;
}

/**
 * Describes a job in one line, for comparison with the expected result:
 * `ServiceJob web: 2 × 100m, 128Mi`.
 */
export function describeJob({ kind, metadata, spec }: JobManifest): string {
  const { schedule, jobTemplate } = spec as {
    readonly schedule?: string;
    readonly jobTemplate?: { readonly spec: JobManifest['spec'] };
  };
  const { instances = 1, template } = (jobTemplate?.spec ?? spec) as {
    readonly instances?: number;
    readonly template?: { readonly resources: { readonly [name: string]: string } };
  };
  const { cpus, mem } = template?.resources ?? {};
  const size = template === undefined ? 'podTemplate' : [cpus, mem].filter(Boolean).join(', ');
  const when = schedule === undefined ? '' : `${schedule}, `;
  return `${kind} ${metadata.name}: ${when}${instances} × ${size}`;
}
