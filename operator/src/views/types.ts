import type { JobKind } from '../../../common/model/job.ts';
import type { NamespacedKey } from '../../../common/model/keys.ts';
import type { NodeFigures } from '../../../common/model/nodeFigures.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { UsageHistoryView } from '../../../common/model/usageHistory.ts';
import type { AccessScope } from '../../../common/ports/access.ts';
import type { PresentReport } from '../../../common/schema/http/presentReports.ts';
import type { RoleView } from '../capacity/roleView.ts';
import type { Sums } from '../capacity/sums.ts';
import type { JobSizing } from '../jobs/sizing/measurements.ts';
import type { FoundDrifts } from '../offers/ledgerAudit.ts';
import type { FrameworkReasons } from '../scheduler/answers/explainFramework.ts';
import type { ClusterHealth } from './gatherHealth.ts';

export interface JobView extends Sums {
  readonly namespace: string;
  readonly job: string;
  readonly kind: string;
  /** The id of a framework. Several rows can have its name in `job`. */
  readonly framework?: string;
  readonly role: string;
  /** Absent while nothing was measured. */
  readonly sizing?: JobSizing;
  /** The Pods of an owner of guests that wait for Mezzo. Absent if there are none. */
  readonly gated?: { readonly pods: number; readonly why: string | undefined };
}

export interface AgentView extends Sums {
  readonly agent: string;
  /** Absent in the default pool. */
  readonly pool?: string;
  readonly capacity: Resources;
  readonly foreign: Resources;
  /** Set only for the API's list, because it takes a look at each Pod. */
  readonly figures?: NodeFigures;
  readonly revocableCapacity: Resources;
  readonly schedulable: boolean;
  readonly reason: string | undefined;
}

export interface TaskRow extends Omit<Sums, 'tasks' | 'offered' | 'unmeasured'> {
  readonly namespace: string;
  readonly name: string;
  readonly framework: string;
  readonly role: string;
  /** `kind/namespace/name` of its job, owner or framework. */
  readonly job: string;
  readonly agent: string;
  readonly state: string;
  readonly message: string;
}

/** The fields of a Pod that determine who may see it. */
export interface PodScope {
  readonly namespace: string;
  /** Absent for a Pod that is not a task. */
  readonly framework?: string | undefined;
}

/** The state of the process itself. */
export interface ProcessHealth {
  /** Undefined while another process leads. */
  readonly leaderChanges: number | undefined;
  /** Remaining time of the quarantine, during which no Pod is deleted. */
  readonly quarantineSeconds: number;
  readonly connectedFrameworks: number;
  /** Differences between the ledger and the Pods. */
  readonly drifts: FoundDrifts;
  /** How long entries have waited for the journal. Absent if there is no journal. */
  readonly journalBehindSeconds?: number | undefined;
  /** When the journal last lost entries. Absent if this process knows of no loss. */
  readonly journalLostSecondsAgo?: number | undefined;
  /** Number of invalid objects by kind. */
  readonly unreadable: ReadonlyMap<string, number>;
  readonly queues: readonly {
    readonly controller: string;
    readonly ready: number;
    readonly failing: number;
    readonly oldestSeconds: number;
  }[];
}

export interface ScrapedRows {
  readonly health: ClusterHealth;
  readonly roles: readonly RoleView[];
  readonly jobs: readonly JobView[];
  readonly agents: readonly AgentView[];
}

/** The current state of the cluster for users and monitoring, computed on demand. */
export interface Views {
  roles(): readonly RoleView[];
  jobs(): readonly JobView[];
  agents(): readonly AgentView[];
  /** The same rows, computed without blocking other work. */
  readonly sliced?: {
    /** Reads all rows and renders them, as one walk. */
    scrape(render: (rows: ScrapedRows) => Generator<void, string>): Promise<string>;
    roles(): Promise<readonly RoleView[]>;
    jobs(): Promise<readonly JobView[]>;
    agents(): Promise<readonly AgentView[]>;
  };
  tasks(): readonly TaskRow[];
  /** Returns one task's usage without scanning other tasks; undefined if it is not measured. */
  usageOf(task: { readonly namespace: string; readonly name: string }): Resources | undefined;
  /** Finds a Pod by its name or uid; undefined if no such Pod exists. */
  podScope(
    pod: { readonly namespace: string; readonly name: string } | { readonly uid: string },
  ): PodScope | undefined;
  /** The names of the external frameworks that have not been torn down, by id. */
  frameworks(): ReadonlyMap<string, NamespacedKey>;
  /** Who may see a framework, by its id. */
  frameworkAccesses(): ReadonlyMap<string, AccessScope>;
  /**
   * Returns why the framework with this id gets no further offers, and why its tasks wait;
   * undefined if it is not connected.
   */
  whyNoOffers(framework: string): readonly FrameworkReasons[] | undefined;
  /**
   * Returns the present reports of jobs, or of the PodSets of Pods; undefined if one is not made in
   * time. Only the leader makes them.
   */
  why(question: {
    readonly kind: JobKind | 'Pod';
    readonly namespace: string;
    readonly names: readonly string[];
  }): Promise<readonly PresentReport[] | undefined>;
  /** A role's usage history with its saved series. Only the leader knows it. */
  usageHistory(role: string): UsageHistoryView;
  /** Seconds since the newest event or bookmark of each watch. */
  watchStalenessSeconds(): ReadonlyMap<string, number>;
  clusterHealth(): ClusterHealth;
  processHealth(): ProcessHealth;
  isLeader(): boolean;
}
