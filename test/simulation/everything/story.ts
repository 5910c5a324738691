import type { Policy } from '../sharing/scene.ts';
import type { Change } from '../untidy/changes.ts';
import type { Moment } from './moments.ts';

/** An external framework that runs equal tasks until it is told to run fewer. */
export interface FrameworkPlan {
  readonly role: string;
  readonly tier: 'production' | 'preemptible';
  readonly cpus: number;
}

export interface Step {
  readonly changes: readonly Change[];
  /** The number of further tasks that the framework wants from now on. */
  readonly frameworkTasks?: number;
  /** The next step follows after this time. By default the cluster comes to rest, and is judged. */
  readonly seconds?: number;
  /** If true, the faults of the story begin with this step. */
  readonly startsFaults?: boolean;
}

/** The leader is killed `afterMs` after the first moment of this kind. */
export interface Kill {
  readonly at: Moment;
  readonly afterMs: number;
}

export interface Story {
  /** The policy between the top-level roles. */
  readonly policy: Policy;
  readonly framework: FrameworkPlan;
  readonly steps: readonly Step[];
  readonly kills: readonly Kill[];
  /** The share of the operator's writes that fail while the faults last. */
  readonly failureRate: number;
  /** If true, a story of the scenario `pipelines` follows the last step. */
  readonly endsWithPipeline?: boolean;
}
