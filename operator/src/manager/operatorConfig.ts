import type { PriorityClasses } from '../../../common/model/job.ts';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import type { FrameworkHubConfig } from '../mesos/frameworks/types.ts';
import { DEFAULT_STAGE_CONFIG, type StageConfig } from '../platform/stage/stageConfig.ts';
import type { VolumeConfig } from '../reservations/volumes/folderPod.ts';
import type { PlaceholderSettings } from '../scheduler/placeholders/rules/placeholderPod.ts';
import { canGrow } from '../scheduler/placeholders/rules/placeholderPod.ts';
import type { RunnerSource } from '../tasks/runnerPod.ts';

/** Every setting of the operator; times in milliseconds. */
export interface OperatorConfig {
  /** Unique for every process ever started. */
  readonly identity: string;
  /** Namespace of the lease. */
  readonly namespace: string;
  readonly leaseName: string;
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
  /** Changes within this time are batched into one allocation cycle. */
  readonly batchMs: number;
  /**
   * An allocation cycle yields to the event loop after about this long. With 0, it yields at every
   * step.
   */
  readonly sliceMs: number;
  /**
   * The same for preemption passes. Unset in simulations, where work takes no time; controllers
   * then ignore the `SliceBudget` too.
   */
  readonly workSliceMs?: number;
  /**
   * True on the copy that previews a change, of which only the decisions are read. It does not audit
   * its ledger, or work out why each gated Pod waits.
   */
  readonly isPreview?: boolean;
  /** Statuses wait longer above this many changing jobs. Only simulations set it. */
  readonly fewChangingJobs?: number;
  /** A cycle runs at least this often. */
  readonly safetyNetMs: number;
  readonly offerTimeoutMs: number;
  /** How long the Pod of an ended task is kept. */
  readonly retentionMs: number;
  /** Maximum number of ended Pods that stay longer, for their logs. */
  readonly maxKeptPods: number;
  /** If a node is not ready for longer than this, its tasks count as lost and are replaced. */
  readonly lostAfterMs: number;
  /** Whether nodes get labels that describe their hardware. */
  readonly labelNodes: boolean;
  /** Whether the nodes run node agents, so that missing reports are an error. */
  readonly expectsReports: boolean;
  /** How the top-level roles share occupied capacity. */
  readonly sharing: Sharing;
  /** Whether tasks are moved to other agents to make room. */
  readonly move?: boolean | undefined;
  /** No task is killed for this long after the API server was restored from a backup. */
  readonly quarantineMs: number;
  /**
   * If a watch gets no event or bookmark for this long, its objects are listed again and the watch
   * restarts.
   */
  readonly watchSilentMs: number;
  /** The process gives up leadership when a watch had no event or bookmark for this long. */
  readonly watchStaleMs: number;
  /** How long a job's usage is measured before the job can be reported as oversized. */
  readonly sizingWindowMs: number;
  /**
   * Settings for the persistent volumes of frameworks: the root folder on agents, and the image for
   * the Pods that manage the volumes' folders.
   */
  readonly volumes: Pick<VolumeConfig, 'root' | 'image'>;
  /** URLs of the webhooks that are allowed to gate updates, including their subpaths. */
  readonly updateWebhooks: readonly string[];
  /** URLs that may receive notifications, including their subpaths. */
  readonly noticeWebhooks: readonly string[];
  /** Resources that do not count towards a dominant share. */
  readonly fairnessExclude: readonly string[];
  /** The node labels by which gangs are kept close together, the widest first. */
  readonly topologyLevels: readonly string[];
  /** If unset, no node autoscaler is asked for room. */
  readonly placeholders?: Omit<PlaceholderSettings, 'namespace'> | undefined;
  readonly stages: StageConfig;
  /** The resource that the devices of each DeviceClass count as. */
  readonly deviceResources: Readonly<Record<string, string>>;
  /** The kinds of owners whose Pods form gangs. */
  readonly gangsOf: readonly string[];
  readonly priorityClasses: PriorityClasses;
  readonly runner?: RunnerSource | undefined;
  /** Whether short templates get no default user. */
  readonly clusterPicksUser?: boolean | undefined;
  readonly frameworks: Omit<FrameworkHubConfig, 'epoch'>;
}

/**
 * Derives the lease timings. A leader that cannot renew steps down well before another process may
 * take the lease.
 */
export function leaseOf(
  leaseDurationMs: number,
): Pick<OperatorConfig, 'leaseDurationMs' | 'renewDeadlineMs' | 'retryPeriodMs'> {
  const renewDeadlineMs = Math.floor((leaseDurationMs * 2) / 3);
  return { leaseDurationMs, renewDeadlineMs, retryPeriodMs: 2_000 };
}

export const DEFAULT_CONFIG: Omit<OperatorConfig, 'identity' | 'namespace' | 'frameworks'> = {
  leaseName: 'mezzo-operator',
  ...leaseOf(15_000),
  batchMs: 10,
  sliceMs: 8,
  safetyNetMs: 5_000,
  offerTimeoutMs: 60_000,
  retentionMs: 120_000,
  maxKeptPods: 1_000,
  lostAfterMs: 300_000,
  labelNodes: false,
  expectsReports: true,
  sharing: DEFAULT_SHARING,
  quarantineMs: 300_000,
  watchSilentMs: 150_000,
  watchStaleMs: 210_000,
  updateWebhooks: [],
  noticeWebhooks: [],
  fairnessExclude: [],
  topologyLevels: [],
  stages: DEFAULT_STAGE_CONFIG,
  deviceResources: {},
  gangsOf: [],
  priorityClasses: {},
  sizingWindowMs: 7 * 86_400_000,
  volumes: { root: '/var/lib/mezzo/volumes', image: 'docker.io/library/busybox:1.36' },
};

export const worldSettingsOf = (config: OperatorConfig) => ({
  canGrow: canGrow(config.placeholders),
  deviceResources: config.deviceResources,
  gangsOf: config.gangsOf,
  namespace: config.namespace,
  topologyLevels: config.topologyLevels,
});
