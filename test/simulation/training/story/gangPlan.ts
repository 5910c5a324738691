import type { PodPlan } from '../../model/changes.ts';

export const RACK = 'example.com/rack';
export const OWNER_KINDS = ['JobSet', 'LeaderWorkerSet', 'RayCluster', 'MPIJob'] as const;

export interface PartPlan extends Omit<PodPlan, 'name'> {
  readonly name: 'head' | 'worker';
  readonly count: number;
  readonly minCount: number;
  /** If true, its Pods are created only while the other part runs. */
  readonly isLate?: boolean;
  /** For the late workers of the kind `children`: the head owns them, and does not announce them. */
  readonly isOwned?: boolean;
  /** The role and the tier default to those of the gang. */
  readonly role?: string;
  readonly tier?: 'production' | 'preemptible' | 'revocable';
  readonly priority?: number;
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
