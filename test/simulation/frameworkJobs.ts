import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { FRAMEWORKS, type FrameworkObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../support/fakeApiServer.ts';

// The judges know only jobs. So a story's Framework has an annotation with the job that would do its work.

export const JOB_ANNOTATION = 'sim.mezzo.dev/job';
/** A framework is warned this long before one of its tasks is reclaimed. */
export const WARNING_MS = 30_000;

type Reclaim = NonNullable<FrameworkObject['status']>['reclaim'];

export interface FrameworkHabits {
  readonly answerMs?: number;
  readonly sendsNoRequest?: boolean;
  /** If true, the Framework has `spec.taskSize`. It then sends no REQUEST either. */
  readonly statesSize?: boolean;
  /** The CPUs in `spec.taskSize`, if they differ from those of its tasks. */
  readonly statedCpus?: number;
  /** If true, the Framework is production by default. */
  readonly omitsTier?: boolean;
}

export const habitsOf = (job: object = {}) =>
  'framework' in job ? (job.framework as FrameworkHabits | undefined) : undefined;

/** Whether the framework says what it needs neither by REQUEST nor by `spec.taskSize`. */
export const isSilent = (habits?: FrameworkHabits): boolean =>
  habits?.sendsNoRequest === true && !habits.statesSize;

export const onlyReclaims = (habits?: FrameworkHabits): boolean =>
  isSilent(habits) || habits?.omitsTier === true;

function asJob(object: KubeObject): KubeObject {
  const { metadata, status: { reclaim } = {} } = object as FrameworkObject;
  const { generation, ...job } = JSON.parse(metadata.annotations?.[JOB_ANNOTATION] ?? '');
  const preemptions = reclaim?.preemptions?.concat(reclaim.morePreemptions ?? []);
  return { ...job, metadata: { ...metadata, generation }, status: { ...reclaim, preemptions } };
}

const hasJob = ({ metadata }: KubeObject) => metadata.annotations?.[JOB_ANNOTATION] !== undefined;

export const frameworkJobs = <Job extends KubeObject>(api: FakeApiServer): Job[] =>
  [...api.all(FRAMEWORKS)].filter(hasJob).map(asJob) as Job[];

/** Presents a write of such a Framework as one of its job. Other writes stay as they are. */
export function asJobCommit(commit: Commit): Commit {
  const { object, previous } = commit.change;
  if (!hasJob(object)) return commit;
  const jobs = { object: asJob(object), ...(previous && { previous: asJob(previous) }) };
  return { ...commit, ref: SERVICE_JOBS, change: { ...commit.change, ...jobs } };
}

/** Returns when a back-off stops excusing a wait. Only a framework without REQUEST may need one, or two. */
export function backOffEndMs(job: { readonly status?: unknown }): number {
  const [backOff] = (job.status as Reclaim)?.backOffs ?? [];
  const isExcused = backOff && backOff.attempts <= 2 && habitsOf(job)?.sendsNoRequest;
  return isExcused ? Date.parse(backOff.until) : -Infinity;
}
