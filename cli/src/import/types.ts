import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { withinLimits } from './limits.ts';
import { refusalsOf } from './refusals.ts';

/** Import options that apply to all jobs in a file. */
export interface Choices {
  /** Default role for jobs that do not specify one. */
  readonly role?: string | undefined;
  /** Default image for jobs that specify no image. Most Mesos jobs specify none. */
  readonly image?: string | undefined;
  /** Values of `{{names}}` in Aurora files. */
  readonly bind?: { readonly [name: string]: string };
}

/** Result of converting one job in the file. */
export interface Converted {
  /** Name of the job in the source file. */
  readonly source: string;
  /**
   * The object to apply. Undefined if the job cannot be converted; `problems` then gives the
   * reasons.
   */
  readonly object?: JobManifest | undefined;
  /**
   * Cluster object that the job replaces, such as `deployment/web`. The job and that object both
   * run until the object is deleted.
   */
  readonly replaces?: string | undefined;
  /** Steps that replace a cluster object which must not run beside the job. */
  readonly steps?: readonly string[] | undefined;
  /** Errors that prevent the conversion, with advice on fixing them. */
  readonly problems: readonly string[];
  /** Features of the old job that the new job lacks. */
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

/** Maximum number of notes about one job, and of its problems. */
const MAX_FINDINGS = 100;

function record(texts: string[], text: string): void {
  if (texts.length > MAX_FINDINGS || texts.includes(text)) return;
  texts.push(texts.length < MAX_FINDINGS ? text : `only the first ${MAX_FINDINGS} are listed`);
}

/** Collects notes and problems about one job while it is converted. */
export class Findings {
  readonly notes: string[] = [];
  readonly problems: string[] = [];

  /** Records a feature that the new job lacks. */
  note(text: string): void {
    record(this.notes, text);
  }

  /** Records an error that prevents the job from being written. */
  problem(text: string): void {
    record(this.problems, text);
  }

  /** Returns the result, which has no object if any problem was recorded. */
  of(source: string, job: Omit<JobManifest, 'apiVersion'>): Converted {
    const { notes, problems } = this;
    const spec = withinLimits(job.kind, job.spec, (text) => this.note(text));
    if (problems.length === 0) problems.push(...refusalsOf(job.kind, spec));
    const object = problems.length === 0 ? { apiVersion: API_VERSION, ...job, spec } : undefined;
    return { source, notes, problems, object };
  }
}

/**
 * Returns a copy of the object without the fields whose value is undefined, an empty list or an
 * empty object.
 */
export function compact<T extends object>(fields: T): T {
  const kept = Object.entries(fields).filter(
    ([, value]) =>
      value !== undefined &&
      !(typeof value === 'object' && value !== null && Object.keys(value).length === 0),
  );
  return Object.fromEntries(kept) as T;
}
