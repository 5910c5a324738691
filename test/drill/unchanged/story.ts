// A story is everything that the users of one small cluster write and do. Amounts count *units* of
// the story's scarce resource. A Pod needs one unit, unless it belongs to a larger service.

/** `home` brings the work under test. The others press on it; `outside` does not use Mezzo. */
export type Team = 'home' | 'backlog' | 'claimant' | 'outside';

export interface Workload {
  readonly name: string;
  readonly team: Team;
  /** The drill itself creates the Pods of a `Driver` with its children, and the bare `Builds`. */
  readonly kind: 'Deployment' | 'StatefulSet' | 'Job' | 'CronJob' | 'Driver' | 'Builds';
  /** The number of Pods that run at the same time, including a driver. */
  readonly replicas: number;
  /** The units of each Pod. */
  readonly size: number;
  readonly traits: readonly Trait[];
}

/** `budget` is a PodDisruptionBudget with `maxUnavailable: 1`. */
export type Trait = 'budget' | 'parallel' | 'indexed' | 'gang' | 'onFailure';

/** The last two changes fit on no node, and are undone. */
export type Change = 'image' | 'moreCpu' | 'moreUnits' | 'unknownNode' | 'tooLarge';

export interface Roll {
  readonly kind: 'roll';
  readonly name: string;
  readonly change: Change;
  /** The time until the undo, or until `scaleTo` applies. */
  readonly afterSeconds: number;
  readonly scaleTo?: number;
}

export type Step =
  /** With `isBeforeLabel`, the Pods are pending before their namespace joins Mezzo. */
  | {
      readonly kind: 'create';
      readonly workloads: readonly Workload[];
      readonly isBeforeLabel?: true;
    }
  | Roll
  | { readonly kind: 'scale'; readonly name: string; readonly scaleTo: number }
  /** One Pod fails. The Pod of a Deployment or StatefulSet is deleted instead. */
  | { readonly kind: 'crash'; readonly name: string }
  /** A node is cordoned and the Pods of services are evicted from it, or it opens again. */
  | { readonly kind: 'drain' | 'uncordon'; readonly node: number }
  /** The other teams and all Quotas go, and batch work may finish. */
  | { readonly kind: 'relief' };

export interface Story {
  readonly seed: number;
  readonly unitsPerNode: number;
  readonly reclaim: 'Never' | 'Guarantee' | 'FairShare';
  /** The guarantee of `claimant`, or 0. */
  readonly guarantee: number;
  /** The limit and the weight of `home`. The other teams have the weight 1. */
  readonly limit: number | undefined;
  readonly weight: number;
  readonly steps: readonly Step[];
}

export const NODE_COUNT = 2;

export const capacityOf = ({ unitsPerNode }: Pick<Story, 'unitsPerNode'>): number =>
  NODE_COUNT * unitsPerNode;

export const isService = ({ kind }: Pick<Workload, 'kind'>): boolean =>
  kind === 'Deployment' || kind === 'StatefulSet';

export const isUndone = (change: Change): boolean =>
  change === 'unknownNode' || change === 'tooLarge';

export const unitsOf = (workloads: readonly Workload[]): number =>
  workloads.reduce((sum, { replicas, size }) => sum + replicas * size, 0);

export const crashesOf = (steps: readonly Step[], name: string): number =>
  steps.filter((step) => step.kind === 'crash' && step.name === name).length;

/** Returns the workloads as their users have written them after these steps. */
export function workloadsAfter(steps: readonly Step[]): readonly Workload[] {
  return steps.reduce<readonly Workload[]>((workloads, step) => {
    if (step.kind === 'create') return [...workloads, ...step.workloads];
    if (step.kind === 'relief') return workloads.filter(({ team }) => team === 'home');
    if (step.kind !== 'roll' && step.kind !== 'scale') return workloads;
    const growth = step.kind === 'roll' && step.change === 'moreUnits' ? 1 : 0;
    return workloads.map((workload) =>
      workload.name === step.name
        ? { ...workload, replicas: step.scaleTo ?? workload.replicas, size: workload.size + growth }
        : workload,
    );
  }, []);
}

const describeWorkload = ({ name, kind, replicas, size, traits }: Workload): string =>
  `${kind} ${name} × ${replicas} of size ${size}${traits.length > 0 ? ` (${traits.join(', ')})` : ''}`;

export function describeStep(step: Step): string {
  switch (step.kind) {
    case 'create':
      return `create ${step.workloads.map(describeWorkload).join(', ')}${step.isBeforeLabel ? ', and only then label its namespace' : ''}`;
    case 'roll': {
      const scale = step.scaleTo === undefined ? undefined : `scale to ${step.scaleTo}`;
      const next = isUndone(step.change) ? 'undo' : scale;
      return `roll ${step.name} (${step.change})${next ? `, and ${next} after ${step.afterSeconds} s` : ''}`;
    }
    case 'scale':
      return `scale ${step.name} to ${step.scaleTo}`;
    case 'crash':
      return `crash a Pod of ${step.name}`;
    case 'drain':
    case 'uncordon':
      return `${step.kind} node ${step.node}`;
    case 'relief':
      return 'end the pressure';
  }
}

export const describeCluster = (story: Story): string =>
  `${NODE_COUNT} nodes of ${story.unitsPerNode} units, reclaim ${story.reclaim}; home has the weight ${story.weight} and the limit ${story.limit ?? 'none'}; claimant has the guarantee ${story.guarantee}`;
