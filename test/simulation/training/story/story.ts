import type { Policy } from '../../sharing/scene.ts';
import type { Change, PodPlan } from '../../untidy/changes.ts';

export const RACK = 'example.com/rack';
export const OWNER_KINDS = ['JobSet', 'LeaderWorkerSet', 'RayCluster', 'MPIJob'] as const;

export interface PartPlan extends Omit<PodPlan, 'name'> {
  readonly name: 'head' | 'worker';
  readonly count: number;
  readonly minCount: number;
  /** If true, its Pods are created only while the other part runs. */
  readonly isLate?: boolean;
}

/** A gang of guests. The first three kinds are described by settings on the Pods. */
export interface GangPlan {
  readonly kind: 'labels' | 'kueue' | 'children' | (typeof OWNER_KINDS)[number];
  readonly name: string;
  readonly role: string;
  readonly head: PartPlan;
  readonly worker: PartPlan;
  readonly tier?: 'production';
  readonly needsOneRack?: boolean;
  readonly isMovable?: boolean;
}

export type Action =
  | Change
  | { readonly kind: 'gang'; readonly plan: GangPlan }
  /** `crash` fails a running Pod of the app. After `break` its next Pod never becomes ready. */
  | { readonly kind: 'crash' | 'break'; readonly app: string }
  | { readonly kind: 'killOperator' };

export interface Step {
  readonly actions: readonly Action[];
  /** The next step follows after this time. By default the cluster comes to rest, and is judged. */
  readonly seconds?: number;
}

export type Moment = 'a move begins' | 'a moved task stops' | 'a gang starts';

/** Happens `afterMs` after the first moment of its kind. */
interface Interruption {
  readonly at: Moment;
  readonly afterMs: number;
  readonly action: Action;
}

export interface Story {
  readonly policy: Policy;
  readonly hasLevels: boolean;
  readonly steps: readonly Step[];
  readonly interruptions: readonly Interruption[];
}
