import { dump, load } from 'js-yaml';
import type { Change, JobPlan } from '../model/changes.ts';
import type { Policy } from '../model/observed/scene.ts';
import type { Night } from '../safety/reports/night.ts';
import type { GangPlan } from '../training/story/gangPlan.ts';
import type { FaultEvent } from './faultEvents.ts';
import type { Moment } from './moments.ts';
import type { Actuators } from './nodeAgents.ts';

export type Question = Pick<JobPlan, 'role' | 'cpus' | 'instances'>;

export type ScarceResource = 'cpu' | 'memory';

/** With `node`, it is the node agent of that node. Otherwise it is the web console. */
export interface OwnPod {
  readonly name: string;
  readonly cpus: number;
  readonly node?: string;
}

/** `seconds` is the limit. The Pods never end by themselves. */
export type LimitedJob = Pick<JobPlan, 'name' | 'role' | 'cpus' | 'instances'> & {
  readonly seconds: number;
};

type FrameworkPlan = Pick<JobPlan, 'role' | 'tier' | 'cpus' | 'framework'>;

/**
 * Something that happens at one instant. In place of a node's name, `@held` means the node of the
 * latest preemption or move, and `@to` the destination of that move.
 */
export type Event =
  | Change
  | FaultEvent
  | { readonly kind: 'gang'; readonly plan: GangPlan }
  /** The framework `grower` wants this many further tasks. The first of these events describes it. */
  | ({ readonly kind: 'framework'; readonly tasks: number } & FrameworkPlan)
  /** A running Pod of the app fails, or finishes early. After `break` its next Pod never becomes ready. */
  | { readonly kind: 'crash' | 'finish' | 'break'; readonly app: string }
  /** A running Pod of the app enters a crash loop, and never leaves it. */
  | { readonly kind: 'stick'; readonly app: string }
  /** A service is restarted, and no Pod of its new template becomes ready. */
  | { readonly kind: 'brokenRollout'; readonly name: string }
  /** An autoscaler evicts a running Pod of the app. */
  | { readonly kind: 'evict'; readonly app: string }
  /** Somebody asks what would happen to this job, and why frameworks get no offers. */
  | ({ readonly kind: 'ask' } & Question)
  /** The actuator of each node with a borrower reports that the owners lack this resource. */
  | { readonly kind: 'shortage'; readonly resource: ScarceResource }
  /** A batch Job with Kueue's limit on run time. `tenantDoes` acts on it. */
  | ({ readonly kind: 'limitedJob' } & LimitedJob)
  /** A Pod of Mezzo's chart. `tenantDoes` acts on it. */
  | ({ readonly kind: 'ownPod' } & OwnPod)
  /** Each node agent reports this idle CPU from now on. Without an amount, they fall silent. `actuators` stay. */
  | { readonly kind: 'lend'; readonly millis?: number; readonly actuators?: Actuators }
  | {
      readonly kind: 'window';
      readonly name: string;
      readonly mode: 'Drain' | 'Freeze';
      readonly nodes: readonly string[];
      readonly seconds: number;
      readonly deadlineSeconds?: number;
    }
  /** `kubectl drain`, which repeats the evictions that a budget refuses. */
  | { readonly kind: 'drain'; readonly name: string }
  /** A running gang loses members until it is below its minimum, and nodes are cordoned. */
  | { readonly kind: 'breakGang'; readonly closes: 'itsNodes' | 'allNodes' }
  | { readonly kind: 'killOperator' | 'deleteYoungest' | 'openNodes' }
  /** The event happens `afterMs` after the next moment of this kind. The story goes on meanwhile. */
  | {
      readonly kind: 'when';
      readonly moment: Moment;
      readonly afterMs?: number;
      readonly event: Event;
    };

/** A part of a story in which time passes. */
export type Period =
  /** Ends early at the moment `until`. */
  | { readonly kind: 'wait'; readonly seconds: number; readonly until?: Moment }
  /** The cluster comes to rest, and is judged. No Pod may change for `quietSeconds`. */
  | { readonly kind: 'rest'; readonly quietSeconds?: number }
  /** Roles with backlogs must hold what their usage history entitles them to. */
  | { readonly kind: 'pastUse' }
  /** A new leader must find nothing to do in a cluster at rest. */
  | { readonly kind: 'freshLeader' }
  /** Large nodes come and all restrictions go, so that everything must run. */
  | { readonly kind: 'plenty' }
  /** A story of the scenario `pipelines` follows, on a large new node. */
  | { readonly kind: 'pipeline' }
  | ({ readonly kind: 'night' } & Night);

export type Action = Event | Period;

/** Settings and a flat list of actions. Any of them can be left out, which is how a story shrinks. */
export interface Story {
  /** The policy between the top-level roles. By default nothing is reclaimed. */
  readonly policy?: Policy;
  readonly moves?: boolean;
  /** If true, the namespace of the guests names the tier `preemptible`. */
  readonly namesTier?: boolean;
  /** If true, racks are a topology level. */
  readonly hasLevels?: boolean;
  /** If true, each top-level Role is notified of preemptions. */
  readonly hasReceivers?: boolean;
  /** If true, waiting tasks get placeholders. No autoscaler answers them. */
  readonly hasPlaceholders?: boolean;
  /** The longest delay of a watch's event. */
  readonly lagMs?: number;
  /** The share of the operator's writes that fail shortly after each event. */
  readonly failureRate?: number;
  /** From 0 to 1: how often calls and watches fail or are late shortly after each event. */
  readonly roughness?: number;
  readonly hasStandby?: boolean;
  readonly hasSkew?: boolean;
  /** If true, every status waits as long as in a busy cluster. */
  readonly delaysStatuses?: boolean;
  /** If true, a bound Pod keeps its nomination, as in older versions of Kubernetes. */
  readonly keepsNominations?: boolean;
  /** The guests, by the name of their owner, whose nominations kube-scheduler ignores. */
  readonly strays?: readonly string[];
  /** The exact reference that knows all features of the story, if there is one. */
  readonly reference?: 'untidy' | 'sharing' | 'pools';
  readonly actions: readonly Action[];
}

/** A story in a file. */
export interface StoredStory extends Story {
  readonly name: string;
  /** Decides what the story leaves open, such as how long a Pod needs to start. */
  readonly seed: string;
}

export const parseStory = (text: string): StoredStory => load(text) as StoredStory;

/** Returns YAML with one action per line. */
export const formatStory = ({ name, seed, actions, ...settings }: StoredStory): string =>
  dump({ name, seed, ...settings }, { flowLevel: 1, lineWidth: -1 }) +
  dump({ actions }, { flowLevel: 2, lineWidth: -1, noRefs: true, skipInvalid: true });
