/** The fields of a job of either kind that determine its number of instances. */
interface CountedJob {
  readonly spec: {
    readonly instances?: number | undefined;
    readonly perAgent?: boolean | undefined;
  };
  readonly status?:
    | { readonly counts?: { readonly desired?: number | undefined } | undefined }
    | undefined;
}

/** True for a job that runs one instance on each matching agent. */
export const isPerAgent = ({ spec }: CountedJob): boolean => spec.perAgent === true;

/** The number of instances that a job should have. With `perAgent`, only its status has it. */
export const desiredInstances = (job: CountedJob): number =>
  isPerAgent(job) ? (job.status?.counts?.desired ?? 0) : (job.spec.instances ?? 1);
