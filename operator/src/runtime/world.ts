import type { AgentId } from '../../../common/model/ids.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type {
  DeviceTaintRule,
  DisruptionBudget,
  Node,
  Pod,
  ResourceClaim,
  ResourceSlice,
  Service,
} from '../../../common/schema/kubeObjects.ts';
import type {
  AdhocJobObject,
  AgentObject,
  CronJobObject,
  FrameworkObject,
  MaintenanceWindowObject,
  PodSetObject,
  PoolObject,
  QuotaObject,
  ReservationObject,
  RoleObject,
  ServiceJobObject,
  StageObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { PodAutoscaler } from '../../../common/schema/podAutoscaler.ts';
import type { CacheReader } from './cache.ts';
import type { OwnEvictions } from './ownEvictions.ts';

/**
 * Caches of everything that the operator watches. Reads never block; writes go to the API server.
 */
export interface World {
  /** False until each cache has had its first list. A conclusion from before then may be wrong. */
  readonly hasSynced?: () => boolean;
  readonly nodes: CacheReader<Node>;
  readonly namespaces: CacheReader<KubeObject>;
  /** Indexed by `userBudgets`. Empty if the operator lacks permission to read them. */
  readonly budgets: CacheReader<DisruptionBudget>;
  /** Indexed by `scaled`. Empty if the operator lacks permission to read them. */
  readonly autoscalers: CacheReader<PodAutoscaler>;
  /** Only names and versions, except for aliases. Empty if the operator may not watch Services. */
  readonly services: CacheReader<Service>;
  /** Indexed by `node` (`agentOfPod`), `jobUid`, and `podSet` for guests. */
  readonly pods: CacheReader<Pod>;
  /** Ended Pods that stay only for their logs. They are not in `pods`. See `keptPod.ts`. */
  readonly keptPods: CacheReader<Pod>;
  /** The guests that this process has evicted. */
  readonly evictions: OwnEvictions;
  readonly roles: CacheReader<RoleObject>;
  /** Indexed by `role`. */
  readonly quotas: CacheReader<QuotaObject>;
  /** Empty if the CRD is missing. A cached Node has its pool in `status.pool`. */
  readonly pools: CacheReader<PoolObject>;
  readonly reservations: CacheReader<ReservationObject>;
  readonly serviceJobs: CacheReader<ServiceJobObject>;
  readonly adhocJobs: CacheReader<AdhocJobObject>;
  readonly cronJobs: CacheReader<CronJobObject>;
  readonly frameworks: CacheReader<FrameworkObject>;
  readonly agents: CacheReader<AgentObject>;
  readonly maintenanceWindows: CacheReader<MaintenanceWindowObject>;
  /** Empty if the CRD or the permission is missing. */
  readonly podSets: CacheReader<PodSetObject>;
  /** Empty if the CRD is missing. */
  readonly stages: CacheReader<StageObject>;
  /** True if placeholders are on for all work, so that the present nodes do not bound what can run. */
  readonly canGrow?: boolean | undefined;
  /** The node labels that describe the network, the widest first. */
  readonly topologyLevels?: readonly string[] | undefined;
  /** The kinds of owners whose Pods form gangs. */
  readonly gangsOf?: readonly string[] | undefined;
  /** Counts the recent failures of a workload's tasks, by agent. */
  readonly failuresOf?: (jobUid: string) => ReadonlyMap<string, number>;
  /** Lists the recent failures after which a workload's instances are retried, the oldest first. */
  readonly retriedOf?: (jobUid: string) => readonly RetriedFailure[];
  /** Unset unless `--device-resources` maps a device class to a resource. */
  readonly devices?: CountedDevices;
}

export interface RetriedFailure {
  /** The replacement of a guest takes this number too, unless room is held for it by another. */
  readonly instance: number;
  readonly agent: AgentId;
  readonly atMs: number;
  /** When the failure is forgotten. */
  readonly untilMs: number;
  /** True if the agent seems to be at fault, so that the workload's retries wait for another. */
  readonly isAvoided: boolean;
}

/** The devices by claim that count as resources. */
export interface CountedDevices {
  /** The resource of each mapped DeviceClass. */
  readonly byClass: Readonly<Record<string, string>>;
  /** The resource of each driver that a mapped class selects. */
  readonly byDriver: ReadonlyMap<string, string>;
  readonly slices: CacheReader<ResourceSlice>;
  readonly claims: CacheReader<ResourceClaim>;
  readonly taintRules: CacheReader<DeviceTaintRule>;
}

/** The caches of the kinds of Mezzo that users write. */
export const mezzoCaches = ({
  roles,
  quotas,
  pools,
  reservations,
  serviceJobs,
  adhocJobs,
  cronJobs,
  frameworks,
  agents,
  maintenanceWindows,
}: World): readonly CacheReader<KubeObject & { readonly spec?: object | undefined }>[] => [
  roles,
  quotas,
  pools,
  reservations,
  serviceJobs,
  adhocJobs,
  cronJobs,
  frameworks,
  agents,
  maintenanceWindows,
];
