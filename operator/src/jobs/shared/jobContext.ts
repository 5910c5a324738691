import type { JobKind } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { type KubeApi, type ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Semaphore } from '../../../../common/system/semaphore.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import type { Source, Watch } from '../../runtime/controller.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import type { StatusPace } from '../../runtime/statusPace.ts';
import type { StatusQuestions } from '../../runtime/statusQuestions.ts';
import type { World } from '../../runtime/world.ts';
import type { AssumedHolds } from '../../scheduler/holds/assumedHolds.ts';
import type { SuccessorHolds } from '../../scheduler/holds/successorHolds.ts';
import type { PreemptionAnswers } from '../../scheduler/passes/preemptionController.ts';
import type { WorkloadScheduler } from '../../scheduler/queue/workloadScheduler.ts';
import type { ProbeResults } from '../../tasks/probeResults.ts';
import type { PodTrials } from '../../workloads/podTrials.ts';
import { type GatherOptions, type Prepared } from './gatherJob.ts';
import type { JobWorkloads } from './jobWorkloads.ts';
import type { ProcessWatch } from './processWatch.ts';
import type { JobFacts, JobPart, JobPlan } from './types.ts';

/** Dependencies shared by the ServiceJob and AdhocJob controllers. */
export interface JobContext {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly scheduler: WorkloadScheduler;
  readonly preemption: PreemptionAnswers;
  readonly workloads: JobWorkloads;
  /** Shared by all jobs, and up to half a second old. */
  readonly snapshot: GatherOptions['snapshot'];
  readonly currentSnapshot: GatherOptions['snapshot'];
  readonly retentionMs: number;
  /** Whether ended Pods may stay for their logs. */
  readonly keepsPods: boolean;
  readonly lateCreates: GatherOptions['lateCreates'];
  readonly pace: StatusPace;
  readonly questions: StatusQuestions;
  /**
   * Lets updates stop as many tasks concurrently as can be created. A stop takes two writes and a
   * creation one, so a slow API server replaces instances faster than it stops them.
   */
  readonly restarts: Semaphore;
  /** Resolves once Pods outside Mezzo cannot take the room that is held for the Pod's successor. */
  readonly protectSuccessor: (pod: Pod) => Promise<void>;
  readonly assumed: Pick<AssumedHolds, 'during'>;
  readonly successors: Pick<SuccessorHolds, 'isDrained' | 'vacanciesOf'>;
  readonly trials: PodTrials;
  readonly probes: ProbeResults;
  readonly processes: ProcessWatch;
  /** Keys (`kind/namespace/name`) of jobs whose state in memory has changed. */
  readonly jobChanges: Source<string>;
}

export interface JobControllerOptions<T extends JobObject, Reads extends Prepared = Prepared>
  extends JobContext {
  readonly name: string;
  readonly kind: JobKind;
  readonly ref: ResourceRef;
  readonly cache: CacheReader<T>;
  /** Watches that only this kind needs. */
  readonly otherWatches?: readonly Watch[];
  /** Computes the job's plan. `reads` is undefined while `prepare` lacks a permission. */
  decide(
    facts: FactsOf<T>,
    job: T,
    reads: (Reads & Prepared) | undefined,
  ): JobPlan<NonNullable<T['status']>>;
  /**
   * Updates the objects that belong to the job, and reads from those objects the data for the
   * decision.
   */
  readonly prepare?: (key: string, object: T, part?: JobPart) => Promise<Reads>;
  /** Removes what must not outlive a job that is being deleted with `--cascade=orphan`. */
  readonly orphan?: (object: T) => Promise<void>;
  /** Called when the job was deleted. */
  readonly forget?: (key: string) => void;
}

export type FactsOf<T extends JobObject> = JobFacts<T['spec'], NonNullable<T['status']>>;
