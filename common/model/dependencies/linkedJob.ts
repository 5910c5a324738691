/** An entry of `spec.after`. */
export interface Dependency {
  readonly job: string;
  readonly kind?: LinkedKind | undefined;
  readonly until?: Until | undefined;
  readonly timeoutSeconds?: number | undefined;
}

export type Until = 'Succeeded' | 'Ended' | 'Ready';
export type LinkedKind = 'ServiceJob' | 'AdhocJob' | 'CronJob';

interface Waiting {
  readonly after?: readonly Dependency[] | undefined;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

const LIVE_STATES = ['assigned', 'starting', 'running', 'killing'] as const;

interface LinkedStatus {
  readonly conditions?: readonly Condition[] | undefined;
  readonly counts?:
    | { readonly [State in (typeof LIVE_STATES)[number]]?: number | undefined }
    | undefined;
  readonly result?: 'Succeeded' | 'Failed' | undefined;
  readonly placedAt?: string | undefined;
  readonly finishedAt?: string | undefined;
  readonly lastSuccessfulTime?: string | undefined;
  readonly followedBy?: readonly string[] | undefined;
  readonly handledStop?: string | undefined;
  readonly retry?: { readonly count?: number; readonly of: string } | undefined;
  readonly after?:
    | {
        readonly state: 'Waiting' | 'Met' | 'Skipped';
        readonly runsAgain?: boolean | undefined;
        readonly cause?: string | undefined;
        readonly causeCode?: string | undefined;
        readonly parents: readonly {
          readonly job: string;
          readonly state: string;
          readonly attempt?: string | undefined;
          readonly before?: readonly string[] | undefined;
        }[];
      }
    | undefined;
}

/** The fields of a ServiceJob, AdhocJob or CronJob that dependencies read. */
export interface LinkedJob {
  readonly kind?: string | undefined;
  readonly metadata: {
    readonly name: string;
    readonly uid?: string | undefined;
    readonly creationTimestamp?: string | undefined;
    readonly labels?: { readonly [name: string]: string } | undefined;
    readonly annotations?: { readonly [name: string]: string } | undefined;
  };
  readonly spec: Waiting & { readonly jobTemplate?: { readonly spec: Waiting } };
  readonly status?: LinkedStatus | undefined;
}

/** Looks a job up within one namespace. */
export type FindJob = (kind: LinkedKind, name: string) => LinkedJob | undefined;

const KINDS: readonly LinkedKind[] = ['ServiceJob', 'AdhocJob', 'CronJob'];

/** Returns the jobs that an entry may mean: none if it is unknown, several if it is ambiguous. */
export const candidatesFor = ({ job, kind }: Dependency, find: FindJob): readonly LinkedJob[] =>
  (kind === undefined ? KINDS : [kind]).flatMap((candidate) => find(candidate, job) ?? []);

/** Returns what an entry waits for, with the default of the parent's kind. */
export const untilFor = ({ until }: Dependency, kind: string | undefined): Until =>
  until ?? (kind === 'ServiceJob' ? 'Ready' : 'Succeeded');

/** Returns the entries of `spec.after`, and for a CronJob also the entries of its template. */
export const dependenciesOf = ({
  spec: { after = [], jobTemplate },
}: Pick<LinkedJob, 'spec'>): readonly Dependency[] =>
  jobTemplate === undefined
    ? after
    : [
        ...after.map((entry) => ({ ...entry, kind: 'CronJob' as const })),
        ...(jobTemplate.spec.after ?? []),
      ];

/** Returns the condition that summarizes a job. */
export const mainCondition = ({ status }: Pick<LinkedJob, 'status'>): Condition | undefined =>
  status?.conditions?.find(({ type }) => type === 'Ready' || type === 'Succeeded');

/** True for a job that has failed, for example at its time limit, while its tasks still stop. */
export const isStoppingTasks = ({ status }: Pick<LinkedJob, 'status'>): boolean =>
  status?.result === 'Failed' && LIVE_STATES.some((state) => (status.counts?.[state] ?? 0) > 0);

/** True for a job that ended without running. Its result is Failed. */
export const isSkipped = ({ status }: Pick<LinkedJob, 'status'>): boolean =>
  status?.after?.state === 'Skipped';

/** True for a job with parents that is skipped, or was marked as succeeded without having run. */
export const isPassedOver = ({ status = {} }: Pick<LinkedJob, 'status'>): boolean =>
  isSkipped({ status }) ||
  (status.result === 'Succeeded' && status.after !== undefined && status.placedAt === undefined);

/** True for a job that follows any end of a parent. */
export const isCleanUp = ({ spec }: Pick<LinkedJob, 'spec'>): boolean =>
  spec.after?.some(({ until }) => until === 'Ended') === true;
