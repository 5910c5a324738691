/** Source: JobSet 0.12, `pkg/controllers/jobset_controller.go` and `depends_on.go`. */
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { BackoffLimits } from './gangKind.ts';
import {
  customKind,
  forbidsRetries,
  type GangKind,
  type OwnedPart,
  type Template,
} from './gangKind.ts';

interface ReplicatedJob {
  readonly name: string;
  readonly replicas?: number;
  readonly dependsOn?: readonly { readonly name: string; readonly status: string }[];
  readonly template: Pick<Template, 'metadata'> & {
    readonly spec?: BackoffLimits & {
      readonly parallelism?: number;
      readonly completions?: number;
      readonly template?: Template;
    };
  };
}

interface JobSet extends KubeObject {
  readonly spec?: {
    readonly replicatedJobs?: readonly ReplicatedJob[];
    readonly startupPolicy?: { readonly startupPolicyOrder?: string };
    readonly failurePolicy?: {
      readonly maxRestarts?: number;
      readonly rules?: readonly { readonly action: string }[];
    };
    readonly suspend?: boolean;
  };
  readonly status?: {
    readonly terminalState?: string;
    readonly replicatedJobsStatus?: readonly {
      readonly name: string;
      readonly succeeded: number;
    }[];
  };
}

/** Kubeflow Trainer 2 runs each TrainJob as a JobSet, and does not copy its labels there. */
export const TRAIN_JOBS = customKind('trainer.kubeflow.org', 'v1alpha1', 'TrainJob');

/** Keeps each Job in one domain. Its other Pods are refused until its first Pod has a node. */
const EXCLUSIVE = 'alpha.jobset.sigs.k8s.io/exclusive-topology';

const exclusiveKeyOf = ({ metadata }: JobSet, { template }: ReplicatedJob): string | undefined =>
  template.metadata?.annotations?.[EXCLUSIVE] ?? metadata.annotations?.[EXCLUSIVE];

const succeededOf = ({ status }: JobSet, { name }: ReplicatedJob): number =>
  status?.replicatedJobsStatus?.find((each) => each.name === name)?.succeeded ?? 0;

const isComplete = (owner: JobSet, job: ReplicatedJob): boolean =>
  succeededOf(owner, job) >= (job.replicas ?? 1);

/** Returns, by name, the jobs that must complete before a job starts. A job names only earlier ones. */
function prerequisitesOf(jobs: readonly ReplicatedJob[]): ReadonlyMap<string, readonly string[]> {
  const before = new Map<string, readonly string[]>();
  for (const job of jobs) {
    const names = job.dependsOn?.flatMap(({ name, status }) => [
      ...(before.get(name) ?? []),
      ...(status === 'Complete' ? [name] : []),
    ]);
    before.set(job.name, [...new Set(names)].sort());
  }
  return before;
}

function partOf(owner: JobSet, job: ReplicatedJob, index: number): OwnedPart {
  const { name, replicas = 1, dependsOn = [] } = job;
  const { parallelism = 1, completions = parallelism, template } = job.template.spec ?? {};
  const count = replicas * Math.min(parallelism, completions);
  const startsLater =
    dependsOn.some(({ status }) => status === 'Ready') ||
    (index > 0 && owner.spec?.startupPolicy?.startupPolicyOrder === 'InOrder') ||
    exclusiveKeyOf(owner, job) !== undefined ||
    // The Pods of a Job that has succeeded may be gone, and the gang must not wait for them.
    (succeededOf(owner, job) > 0 && !isComplete(owner, job));
  return { name, template, count, minCount: isComplete(owner, job) ? 0 : count, startsLater };
}

/** Jobs are one gang if they wait for the same jobs to complete, so a later step holds no room. */
export const JOB_SET: GangKind<JobSet> = {
  ref: customKind('jobset.x-k8s.io', 'v1alpha2', 'JobSet'),
  isStopped: ({ spec, status }) => spec?.suspend === true || Boolean(status?.terminalState),
  hasNoRetries: ({ spec: { failurePolicy, replicatedJobs = [] } = {} }) =>
    !failurePolicy?.maxRestarts &&
    !failurePolicy?.rules?.some(({ action }) => action.endsWith('IgnoreMaxRestarts')) &&
    replicatedJobs.some(({ template }) => forbidsRetries(template.spec)),
  gangOf(owner, { labels }) {
    const jobs = owner.spec?.replicatedJobs ?? [];
    const own = jobs.find(({ name }) => name === labels?.['jobset.sigs.k8s.io/replicatedjob-name']);
    if (own === undefined) return undefined;
    const before = prerequisitesOf(jobs);
    const awaited = before.get(own.name) ?? [];
    const id = awaited.join();
    const together = jobs.filter(({ name }) => before.get(name)?.join() === id);
    const isOneJob = together.length === 1 && (own.replicas ?? 1) === 1;
    return {
      id: id && `after ${id}`,
      part: own.name,
      parts: together.map((job, index) => partOf(owner, job, index)),
      topologyKey: isOneJob ? exclusiveKeyOf(owner, own) : undefined,
      // A restart begins with the first step again, which may need the room of this one.
      isUnwanted: jobs.some((job) => awaited.includes(job.name) && !isComplete(owner, job)),
    };
  },
};
