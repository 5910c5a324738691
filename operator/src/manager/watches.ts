import { LABEL } from '../../../common/model/labels.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi, KubeObject, ObjectKey, ResourceRef } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import {
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  DISRUPTION_BUDGETS,
  NAMESPACES,
  NODES,
  POD_AUTOSCALERS,
  PODS,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import type {
  DeviceClass,
  DeviceTaintRule,
  DisruptionBudget,
  Node,
  Pod,
  ResourceClaim,
  ResourceSlice,
} from '../../../common/schema/kubeObjects.ts';
import * as kinds from '../../../common/schema/mezzoKinds.ts';
import { toOperatorError } from '../../../common/system/errors.ts';
import { DAEMON_INDEXERS, DaemonBook } from '../capacity/daemonBook.ts';
import { CLAIM_INDEXERS, DeviceBook, SLICE_INDEXERS } from '../capacity/devices/deviceBook.ts';
import { PauseBook } from '../capacity/devices/pauseBook.ts';
import { FailureBook } from '../capacity/failureBook.ts';
import { PoolBook } from '../capacity/poolBook.ts';
import { RESOURCE_NAME_INDEXERS, ResourceNames } from '../capacity/resourceNames.ts';
import { followGuests } from '../guests/followGuests.ts';
import { withGuest } from '../guests/guestBook.ts';
import { GUEST_INDEXERS } from '../guests/guestIndexes.ts';
import { followHintEnds } from '../guests/hintEnds.ts';
import { OwnerReads } from '../guests/ownerReads.ts';
import { JOB_CACHE } from '../jobs/dependencies/dependencyWatches.ts';
import { AUTOSCALER_CACHE } from '../jobs/sizing/autoscalerBook.ts';
import { mayHavePorts, WITH_PORTS } from '../mesos/frameworks/accept/portBook.ts';
import { cachedService } from '../platform/stage/gatherStage.ts';
import { Cache, type CacheOptions, type Unreadable } from '../runtime/cache.ts';
import { ChangeCauses } from '../runtime/changeCauses.ts';
import { OwnEvictions } from '../runtime/ownEvictions.ts';
import { knownPartFor, readObject, substituteFor } from '../runtime/readObject.ts';
import { Reflector } from '../runtime/reflector.ts';
import { createPartSharing } from '../runtime/shareParts.ts';
import { type Aside, SplitCache } from '../runtime/splitCache.ts';
import { whereAllowed } from '../runtime/whereAllowed.ts';
import { mezzoCaches, type World } from '../runtime/world.ts';
import { BLOCKING_PODS, blockingPodKeysOf } from '../scheduler/blockingPods/blockingPods.ts';
import { agentOfPod, WAITS_FOR_DEVICES, waitsForDevices } from '../tasks/agentOfPod.ts';
import { withEarlierEnds } from '../tasks/endedFirst.ts';
import { jobOfPod } from '../tasks/jobOfPod.ts';
import { isKeptPod, KEPT_POD_INDEXERS } from '../tasks/keptPod.ts';
import { isUserBudget, USER_BUDGETS } from '../tasks/rules/jobBudget.ts';
import { TERMINATING } from '../tasks/terminating.ts';
import { isUnschedulable, UNSCHEDULABLE } from '../tasks/unschedulable.ts';

export interface WatchesOptions extends Pick<World, 'canGrow' | 'gangsOf' | 'topologyLevels'> {
  /**
   * A watch without an event or bookmark for this long is closed, and everything is listed again.
   */
  readonly silentLimitMs: number;
  /** The resource of each DeviceClass. Devices are watched only if it has an entry. */
  readonly deviceResources?: Readonly<Record<string, string>>;
  /** The namespace of Mezzo's release. */
  readonly namespace?: string;
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, 'watchRestart' | 'poisonObject'>;
  /** Called when an object cannot be decoded and is left out of the cache. */
  readonly onUnreadable: (unreadable: Unreadable) => void;
  /**
   * Called when the API server was restored from a backup. Tasks must not be killed based on the
   * restored state.
   */
  readonly onHistoryWentBackwards: (kind: string) => void;
}

/** The caches of all watched kinds, and their reflectors. */
export class Watches {
  readonly #options: WatchesOptions;
  readonly #caches = new Map<
    string,
    { readonly ref: ResourceRef; readonly cache: Cache<KubeObject> }
  >();
  #reflectors: { readonly kind: string; readonly reflector: Reflector<KubeObject> }[] = [];
  readonly ownerReads: OwnerReads;
  #hasEverSynced = false;
  readonly #pauses: PauseBook;
  readonly world: World;
  /** Changes a derived field of a cached Pod. */
  readonly revisePod: Cache<Pod>['revise'];
  readonly causes: ChangeCauses;

  constructor(options: WatchesOptions) {
    this.#options = options;
    const names = new ResourceNames(Object.values(options.deviceResources ?? {}));
    const nodesAndPods = this.#nodesAndPods(names);
    this.#pauses = new PauseBook({ ...nodesAndPods, clock: options.clock });
    const failures = new FailureBook(nodesAndPods.pods, options.clock);
    this.world = {
      ...nodesAndPods,
      evictions: new OwnEvictions(),
      failuresOf: failures.of,
      retriedOf: failures.retriedOf,
      hasSynced: () => this.#hasEverSynced,
      canGrow: options.canGrow,
      gangsOf: options.gangsOf,
      topologyLevels: options.topologyLevels,
      ...independentCaches((ref, own) => this.#cache(ref, own)),
    };
    this.revisePod = (key, revised) => nodesAndPods.pods.revise(key, revised);
    names.follow(this.world, nodesAndPods.pods);
    followGuests(this.world, nodesAndPods.pods);
    followHintEnds(nodesAndPods.pods, options.clock);
    this.ownerReads = new OwnerReads({ ...options, world: this.world, pods: nodesAndPods.pods });
    this.causes = new ChangeCauses(mezzoCaches(this.world));
  }

  /**
   * Lists and watches everything. Resolves with true when every cache holds a complete list, or
   * false if stopped first.
   */
  async start(): Promise<boolean> {
    this.#reflectors = [...this.#caches.values()].map(({ ref, cache }) => ({
      kind: ref.plural,
      reflector: this.#reflector(ref, cache),
    }));
    for (const { reflector } of this.#reflectors) reflector.start();
    const synced = await Promise.all(this.#reflectors.map((entry) => entry.reflector.whenSynced()));
    if (!synced.every(Boolean)) return false;
    this.#hasEverSynced = true;
    this.#pauses.start(this.world.agents.list());
    return await this.ownerReads.start();
  }

  /**
   * Lists everything again and waits for it. A new leader does this before its first decision: the
   * last writes of its predecessor may not have reached the watches yet.
   */
  async refresh(): Promise<boolean> {
    await this.stop();
    return await this.start();
  }

  /** Replaces the cache of one kind with a fresh list; resolves when that is done. */
  async relist(ref: ResourceRef): Promise<boolean> {
    const index = this.#reflectors.findIndex((candidate) => candidate.kind === ref.plural);
    const entry = this.#caches.get(keyOf(ref));
    const former = this.#reflectors[index];
    if (entry === undefined || former === undefined) return false;
    await former.reflector.stop();
    // The watches were stopped or relisted in the meantime.
    if (this.#reflectors[index] !== former) return false;
    const reflector = this.#reflector(entry.ref, entry.cache);
    this.#reflectors = this.#reflectors.with(index, { kind: ref.plural, reflector });
    reflector.start();
    return await reflector.whenSynced();
  }

  async stop(): Promise<void> {
    this.ownerReads.stop();
    this.#pauses.stop();
    await Promise.all(this.#reflectors.map((entry) => entry.reflector.stop()));
  }

  /** Puts the reply to a write into the cache of its kind. */
  observe(ref: ResourceRef, object: KubeObject): void {
    this.#caches.get(keyOf(ref))?.cache.observe(object);
  }

  /**
   * Resolves when the cache shows the object as deleted or being deleted, or after `withinMs`,
   * whichever comes first.
   */
  async whenGone(ref: ResourceRef, key: ObjectKey, withinMs: number): Promise<void> {
    const cache = this.#caches.get(keyOf(ref))?.cache;
    const isHeld = (): boolean => {
      const held = cache?.get(key);
      return held !== undefined && held.metadata.deletionTimestamp === undefined;
    };
    if (cache === undefined || !isHeld()) return;
    const gone = Promise.withResolvers<void>();
    const cancel = this.#options.clock.setTimer(withinMs, gone.resolve);
    const stop = cache.subscribeToChanges(({ object }) => {
      if (object.metadata.name === key.name && !isHeld()) gone.resolve();
    });
    await gone.promise;
    cancel();
    stop();
  }

  isUnreadable(ref: ResourceRef, key: ObjectKey): boolean {
    return (
      ref.group === kinds.GROUP && this.#caches.get(keyOf(ref))?.cache.isUnreadable(key) === true
    );
  }

  /** All objects that cannot be read. */
  unreadable(): readonly Unreadable[] {
    // Items of a list do not name their kind.
    return [...this.#caches.values()].flatMap(({ ref: { kind }, cache }) =>
      cache.unreadable().map((entry) => ({ ...entry, raw: { ...entry.raw, kind } })),
    );
  }

  hasSynced(): boolean {
    return (
      this.#reflectors.length > 0 && this.#reflectors.every((entry) => entry.reflector.hasSynced())
    );
  }

  stalenessMs(): ReadonlyMap<string, number> {
    return new Map(this.#reflectors.map((entry) => [entry.kind, entry.reflector.stalenessMs()]));
  }

  #nodesAndPods(names: ResourceNames): Pick<World, 'pools' | 'devices' | 'keptPods'> & {
    readonly nodes: Cache<Node>;
    readonly pods: Cache<Pod>;
  } {
    const podCache = podCacheIn(() => this.world);
    const { deviceResources: byClass = {}, log, clock, namespace } = this.#options;
    let devices: DeviceBook | undefined;
    const nodes = this.#cache<Node>(NODES, {
      decode: (raw) =>
        this.#pauses.withFaults(
          poolBook.withPool(daemons.withDaemons(devices?.withCapacity(raw) ?? raw)),
        ),
    });
    const pools = this.#cache<kinds.PoolObject>(kinds.POOLS);
    const poolBook: PoolBook = new PoolBook({ nodes, pools });
    const keptPods = new Cache<Pod>({
      log,
      compact: podCache.compact,
      indexers: KEPT_POD_INDEXERS,
    });
    const pods = this.#cache<Pod>(PODS, {
      ...podCache,
      aside: { cache: keptPods, takes: isKeptPod },
      decode(raw, former) {
        const pod = daemons.withAwaitedNode(podCache.decode(raw, former), former);
        return names.withCountedNames(devices?.withCharge(pod) ?? pod);
      },
    });
    const daemons: DaemonBook = new DaemonBook({ nodes, pods, clock, namespace });
    if (Object.keys(byClass).length === 0) return { nodes, pools, pods, keptPods };
    devices = new DeviceBook({
      byClass,
      log,
      nodes,
      pods,
      classes: this.#cache<DeviceClass>(DEVICE_CLASSES),
      slices: this.#cache<ResourceSlice>(RESOURCE_SLICES, { indexers: SLICE_INDEXERS }),
      claims: this.#cache<ResourceClaim>(RESOURCE_CLAIMS, { indexers: CLAIM_INDEXERS }),
      taintRules: this.#cache<DeviceTaintRule>(DEVICE_TAINT_RULES),
    });
    return { nodes, pools, pods, keptPods, devices: devices.counted };
  }

  #cache<T extends KubeObject>(
    ref: ResourceRef,
    own: Pick<CacheOptions<T>, 'decode' | 'compact' | 'indexers'> & { aside?: Aside<T> } = {},
  ): Cache<T> {
    const log = this.#options.log.child({ kind: ref.kind });
    const options: CacheOptions<T> = {
      log,
      decode: readObject(ref) as (raw: KubeObject) => T,
      knownPart: knownPartFor(ref) as (raw: KubeObject, error: unknown) => T | undefined,
      substitute: substituteFor(ref) as (raw: KubeObject, error: unknown) => T | undefined,
      onUnreadable: (unreadable) => {
        this.#options.metrics.poisonObject(ref.kind);
        // Items of a list do not name their kind.
        this.#options.onUnreadable({
          ...unreadable,
          raw: { ...unreadable.raw, kind: ref.kind },
        });
      },
      ...own,
    };
    const cache = own.aside ? new SplitCache(options, own.aside) : new Cache(options);
    this.#caches.set(keyOf(ref), { ref, cache: cache as unknown as Cache<KubeObject> });
    return cache;
  }

  #reflector(ref: ResourceRef, cache: Cache<KubeObject>): Reflector<KubeObject> {
    const { clock, rng, log } = this.#options;
    return new Reflector({
      api: this.#counted(ref, cache),
      ref,
      cache,
      clock,
      rng,
      log: log.child({ kind: ref.kind }),
      silentLimitMs: this.#options.silentLimitMs,
      onHistoryWentBackwards: () => this.#options.onHistoryWentBackwards(ref.kind),
    });
  }

  /** Wraps the API to count watch terminations by reason. The reflector restarts the watches. */
  #counted(ref: ResourceRef, cache: Cache<KubeObject>): Pick<KubeApi, 'list' | 'watch'> {
    const { clock, metrics } = this.#options;
    const api = OPTIONAL_KINDS.has(ref)
      ? whereAllowed(this.#options.api, cache, clock)
      : this.#options.api;
    return {
      list: (...call) => api.list(...call),
      async watch(what, options, onEvent, signal) {
        try {
          const end = await api.watch(what, options, onEvent as never, signal);
          metrics.watchRestart(ref.kind, end.kind);
          return end;
        } catch (error) {
          if (!signal.aborted) metrics.watchRestart(ref.kind, toOperatorError(error).code);
          throw error;
        }
      },
    };
  }
}

/** The kinds that a cluster may lack. */
const OPTIONAL_KINDS: ReadonlySet<ResourceRef> = new Set([
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
]);

const keyOf = (ref: ResourceRef): string => `${ref.group}/${ref.plural}`;

/** Indexes of Pods. */
export const POD_INDEXERS = {
  ...GUEST_INDEXERS,
  ...DAEMON_INDEXERS,
  ...RESOURCE_NAME_INDEXERS,
  node: (pod: Pod) => valuesOf(agentOfPod(pod)),
  /** Like `node`, for the tier `revocable`. Each usage report of a node asks for these Pods. */
  borrowerOn: (pod: Pod) =>
    (pod.guest?.tier ?? pod.metadata.labels?.[LABEL.tier]) === 'revocable'
      ? valuesOf(agentOfPod(pod))
      : [],
  jobUid: (pod: Pod) => valuesOf(jobOfPod(pod)?.uid),
  /** Index by job key, so that the Pods of a deleted job can still be found. */
  job: (pod: Pod) => valuesOf(jobOfPod(pod)?.key),
  /**
   * Index by the job uid label, which users can edit. Finds the Pods that a deletion by label would
   * match.
   */
  jobLabel: (pod: Pod) => valuesOf(pod.metadata.labels?.[LABEL.jobUid]),
  claim: ({ metadata, spec }: Pod) =>
    spec.volumes?.flatMap(({ persistentVolumeClaim: claim }) =>
      claim === undefined ? [] : [`${metadata.namespace}/${claim.claimName}`],
    ) ?? [],
  [WITH_PORTS]: (pod: Pod) => (mayHavePorts(pod) ? valuesOf(agentOfPod(pod)) : []),
  [TERMINATING]: (pod: Pod) => (pod.metadata.deletionTimestamp === undefined ? [] : [TERMINATING]),
  [UNSCHEDULABLE]: (pod: Pod) => (isUnschedulable(pod) ? [UNSCHEDULABLE] : []),
  [BLOCKING_PODS]: blockingPodKeysOf,
  [WAITS_FOR_DEVICES]: (pod: Pod) => (waitsForDevices(pod) ? [WAITS_FOR_DEVICES] : []),
};

/** Options of the Pod cache. */
export const podCacheIn = (world: () => World) => ({
  decode: (raw: KubeObject, former: Pod | undefined): Pod =>
    withGuest(world(), withEarlierEnds(raw as Pod, former), former),
  compact: createPartSharing(),
  indexers: POD_INDEXERS,
});

type CacheOf = <T extends KubeObject>(
  ref: ResourceRef,
  own?: Pick<CacheOptions<T>, 'decode' | 'indexers'>,
) => Cache<T>;

/** Creates the caches whose objects derive nothing from other caches. */
export const independentCaches = (cacheOf: CacheOf) => ({
  namespaces: cacheOf(NAMESPACES),
  budgets: cacheOf<DisruptionBudget>(DISRUPTION_BUDGETS, BUDGET_CACHE),
  autoscalers: cacheOf(POD_AUTOSCALERS, AUTOSCALER_CACHE),
  services: cacheOf(SERVICES, { decode: cachedService }),
  roles: cacheOf<kinds.RoleObject>(kinds.ROLES),
  quotas: cacheOf<kinds.QuotaObject>(kinds.QUOTAS, {
    indexers: { role: ({ spec }) => [spec.role] },
  }),
  reservations: cacheOf<kinds.ReservationObject>(kinds.RESERVATIONS),
  serviceJobs: cacheOf<kinds.ServiceJobObject>(kinds.SERVICE_JOBS, JOB_CACHE),
  adhocJobs: cacheOf<kinds.AdhocJobObject>(kinds.ADHOC_JOBS, JOB_CACHE),
  cronJobs: cacheOf<kinds.CronJobObject>(kinds.CRON_JOBS, JOB_CACHE),
  frameworks: cacheOf<kinds.FrameworkObject>(kinds.FRAMEWORKS),
  agents: cacheOf<kinds.AgentObject>(kinds.AGENTS),
  maintenanceWindows: cacheOf<kinds.MaintenanceWindowObject>(kinds.MAINTENANCE_WINDOWS),
  podSets: cacheOf<kinds.PodSetObject>(kinds.POD_SETS),
  stages: cacheOf<kinds.StageObject>(kinds.STAGES),
});

/** Options of the cache of PodDisruptionBudgets. */
const BUDGET_CACHE: Pick<CacheOptions<DisruptionBudget>, 'indexers'> = {
  indexers: {
    [USER_BUDGETS]: (budget) => (isUserBudget(budget) ? valuesOf(budget.metadata.namespace) : []),
  },
};

const valuesOf = (value: string | undefined): readonly string[] =>
  value === undefined ? [] : [value];
