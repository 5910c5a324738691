import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { withinLimits } from './limits.ts';

/** Options of the import for all jobs of a file. */
export interface Choices {
  /** Role of jobs whose file names none. */
  readonly role?: string | undefined;
  /** Image of jobs that have none, as most jobs of Mesos. */
  readonly image?: string | undefined;
  /** Values of `{{names}}` in Aurora files. */
  readonly bind?: { readonly [name: string]: string };
}

/** What became of one job of the file. */
export interface Converted {
  /** Its name in the file. */
  readonly source: string;
  /** The object to apply; undefined when none can be written, for the reasons in `problems`. */
  readonly object?: JobManifest | undefined;
  /** The object of the cluster that it stands for, `deployment/web`: both run until that is deleted. */
  readonly replaces?: string | undefined;
  /** What is missing or wrong, and what to do about it. */
  readonly problems: readonly string[];
  /** What the old system did and the new job does not. */
  readonly notes: readonly string[];
}

export interface JobManifest {
  readonly apiVersion: string;
  readonly kind: 'ServiceJob' | 'AdhocJob' | 'CronJob';
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly labels?: { readonly [name: string]: string } | undefined;
    readonly annotations?: { readonly [name: string]: string } | undefined;
  };
  readonly spec: { readonly [field: string]: unknown };
}

/** Collects notes and problems about one job while it is converted. */
export class Findings {
  readonly notes: string[] = [];
  readonly problems: string[] = [];

  /** The new job does not do this. */
  note(text: string): void {
    if (!this.notes.includes(text)) this.notes.push(text);
  }

  /** The job cannot be written. */
  problem(text: string): void {
    if (!this.problems.includes(text)) this.problems.push(text);
  }

  /** The outcome; no object while there is a problem. */
  of(source: string, job: Omit<JobManifest, 'apiVersion'>): Converted {
    const { notes, problems } = this;
    const spec = withinLimits(job.kind, job.spec, (text) => this.note(text));
    const object = problems.length === 0 ? { apiVersion: API_VERSION, ...job, spec } : undefined;
    return { source, notes, problems, object };
  }
}

/** The same object without fields that are undefined, empty lists and empty objects. */
export function compact<T extends object>(fields: T): T {
  const kept = Object.entries(fields).filter(
    ([, value]) =>
      value !== undefined &&
      !(typeof value === 'object' && value !== null && Object.keys(value).length === 0),
  );
  return Object.fromEntries(kept) as T;
}
