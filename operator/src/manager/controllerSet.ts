import { resources, sumOf } from '../../../common/model/resources.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Webhook } from '../../../common/ports/webhook.ts';
import type { MemoryShares } from '../../../common/schema/http/agentReport.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { consumptionWithoutOffers } from '../allocator/quotaCheck.ts';
import { nodeCapacity } from '../capacity/agents.ts';
import type { CapacityHold } from '../capacity/capacityHold.ts';
import { keptForUpdates } from '../capacity/keptRoom.ts';
import { KeptRoomMeter } from '../capacity/keptRoomMeter.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { decideAdhocJob, expiryOf } from '../jobs/adhoc/decideAdhocJob.ts';
import { createCronJobController } from '../jobs/cron/cronJobController.ts';
import { decideServiceJob } from '../jobs/service/decideServiceJob.ts';
import { prepareServiceJobs } from '../jobs/service/prepareServiceJobs.ts';
import { ReadinessWatch } from '../jobs/service/readinessWatch.ts';
import { type GatherOptions, type LateCreates } from '../jobs/shared/gatherJob.ts';
import { createJobController } from '../jobs/shared/jobController.ts';
import { JobWorkloads } from '../jobs/shared/jobWorkloads.ts';
import { PodTrials } from '../jobs/shared/podTrials.ts';
import { StatusPace } from '../jobs/shared/statusPace.ts';
import { decideMemoryShares } from '../jobs/sizing/decideMemoryShares.ts';
import { PERIODS } from '../jobs/sizing/rules/useHistory.ts';
import { SizingBook } from '../jobs/sizing/sizingBook.ts';
import type { ImaginedJob, WhatIf } from '../jobs/whatIf/types.ts';
import { whatIf } from '../jobs/whatIf/whatIf.ts';
import { createLedgerAudit, type LedgerAudit } from '../offers/ledgerAudit.ts';
import { reportBackOff } from '../offers/reportBackOff.ts';
import { createScheduling, type SchedulingLoop } from '../offers/scheduling.ts';
import { createAgentController } from '../platform/agent/agentController.ts';
import { SuspectAgents } from '../platform/agent/suspectAgents.ts';
import { createMaintenanceController } from '../platform/maintenance/maintenanceController.ts';
import { agentsInMaintenance, unavailableAgents } from '../platform/maintenance/windows.ts';
import { createRoleController } from '../platform/role/roleController.ts';
import { createFrameworkReservations } from '../reservations/frameworkReservations.ts';
import { createReservationController } from '../reservations/reservationController.ts';
import { reservedNow } from '../reservations/reservedByAgent.ts';
import { createVolumeController } from '../reservations/volumes/volumeController.ts';
import type { ChangeCauses } from '../runtime/changeCauses.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { rememberFor } from '../runtime/rememberFor.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import type { World } from '../runtime/world.ts';
import {
  createPreemptionController,
  type PreemptionController,
} from '../scheduler/preemption/preemptionController.ts';
import { holdsOf } from '../scheduler/preemption/records.ts';
import { Revoker } from '../scheduler/preemption/revoker.ts';
import { TransientHolds } from '../scheduler/preemption/transientHolds.ts';
import { StartTimes } from '../scheduler/startTimes.ts';
import { createWorkloadScheduler, type WorkloadScheduler } from '../scheduler/workloadScheduler.ts';
import { createEndRecorder } from '../tasks/endRecorder.ts';
import { createLauncher, type LaunchQueue } from '../tasks/launcher.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { Feed } from '../views/feed/feed.ts';
import { roleViews, type ViewInput } from '../views/gatherViews.ts';
import type { OperatorConfig } from './operatorConfig.ts';

export interface ControllerSetOptions {
  readonly world: World;
  /** API client that refuses writes when this process is not the leader. */
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly recorder: Recorder;
  readonly causes: ChangeCauses;
  readonly usage: UsageBoard;
  /** If omitted, no webhook is called. */
  readonly webhook?: Webhook;
  readonly config: OperatorConfig;
  readonly epoch: () => number;
  /**
   * Time until which a previous leader's requests may still take effect; undefined if there was no
   * previous leader.
   */
  readonly previousLeaderWritesUntilMs: () => number | undefined;
  readonly mayAct: () => boolean;
  readonly signal: AbortSignal;
  /** Puts a Pod that was read from the server into the cache. */
  readonly observePod: (pod: Pod) => void;
  /** Makes the cache of Pods equal to a fresh list. */
  readonly relistPods: () => Promise<unknown>;
  /** Enqueues a key of a controller. */
  readonly enqueue: (controller: ControllerName, key: string) => void;
}

export const CONTROLLER_NAMES = [
  'serviceJob',
  'adhocJob',
  'cronJob',
  'agent',
  'role',
  'reservation',
  'maintenance',
  'preemption',
  'volume',
  'taskEnd',
] as const;
export type ControllerName = (typeof CONTROLLER_NAMES)[number];

/** The controllers of one process, wired to each other; nothing runs yet. */
export interface ControllerSet {
  readonly reconcile: Readonly<Record<ControllerName, (key: string) => Promise<WorkResult>>>;
  readonly scheduling: SchedulingLoop;
  readonly audit: LedgerAudit;
  readonly suspects: Pick<SuspectAgents, 'heard'>;
  readonly scheduler: WorkloadScheduler;
  readonly preemption: PreemptionController;
  readonly sizing: SizingBook;
  readonly revoker: Revoker;
  /** Returns how a node's memory is shared; undefined if the node does not lend memory. */
  memoryOn(node: string): MemoryShares | undefined;
  whatIf(imagined: ImaginedJob): Promise<WhatIf>;
  readonly feed: Feed;
  viewInput(): ViewInput;
  readonly launcher: Pick<LaunchQueue, 'waiting'>;
}

/** Maximum age of the cached figures used for the statuses of Roles, Quotas and pending jobs. */
const FIGURES_MS = 500;

/** Mesos's default: an offer has at least a hundredth of a CPU or 32 MB. */
const MIN_ALLOCATABLE = [resources({ cpus: 10 }), resources({ mem: 32 * 2 ** 20 })];

/** Builds the controllers. They know each other only through the functions passed here. */
export function createControllerSet(options: ControllerSetOptions): ControllerSet {
  const { world, clock, log, recorder, config } = options;
  const launcher = createLauncher({
    ...options,
    retentionMs: config.retentionMs,
    observe: options.observePod,
    cached: ({ metadata: { namespace = '', name } }) => world.pods.get({ namespace, name }),
  });
  const frameworkReservations = createFrameworkReservations(options);
  const transientHolds = new TransientHolds(clock);
  const workloads = new JobWorkloads({ ...options, enqueue: (key) => enqueueJob(options, key) });
  const holds = () => [...holdsOf(world, workloads), ...transientHolds.list()];
  const suspects = suspectAgents(options, () => scheduling.trigger());
  const scheduling = createScheduling({
    ...options,
    launcher,
    holds,
    frameworkReservations,
    reservations: reservedNow(() => frameworkReservations.current()),
    inMaintenance: () => agentsInMaintenance(world, clock.nowMs()),
    suspects: () => suspects.list(),
    unavailable: () => unavailableAgents(world, clock.nowMs()),
    onBackOff: (backOff) => reportBackOff({ world, recorder, log }, backOff),
    batchMs: config.batchMs,
    sliceMs: config.sliceMs,
    safetyNetMs: config.safetyNetMs,
    offerTimeoutMs: config.offerTimeoutMs,
    priorityClasses: config.priorityClasses,
    allocate: { minAllocatable: MIN_ALLOCATABLE, mode: 'mezzo', fairnessExclude: [] },
  });
  const scheduler = workloadScheduler(options, scheduling, workloads, holds);
  const queue = { scheduler, workloads, transientHolds, delayMs: config.preemptionDelayMs };
  const preemption = createPreemptionController({ ...options, ...queue, scheduling });
  const maintenance = createMaintenanceController({
    ...options,
    inverseAnswers: () => scheduling.inverseAnswers(),
    starting: () => launcher.assumed(),
  });
  const sizing = sizingBook(options);
  const viewInput = (): ViewInput => {
    const [gathered, plan] = [scheduling.snapshot(), scheduling.lastPlan()];
    return { world, gathered, plan, usage: options.usage, sizing };
  };
  // Only used to report why instances wait.
  const forReports = rememberFor(clock, FIGURES_MS, () => scheduling.snapshot());
  const coming = () => launcher.coming();
  const parts = { scheduler, workloads, sizing, snapshot: forReports, coming };
  const controllers = {
    ...jobControllers(options, parts),
    agent: agentController(options, scheduling),
    role: roleController(options, viewInput),
    reservation: reservationController(options, scheduling),
    maintenance,
    preemption,
    volume: volumeController(options),
    taskEnd: createEndRecorder(options),
  };
  const reconcile = Object.fromEntries(
    CONTROLLER_NAMES.map((name) => [name, (key: string) => controllers[name].reconcile(key)]),
  ) as ControllerSet['reconcile'];
  const lateCreates = { ...options, coming };
  return {
    reconcile,
    scheduling,
    audit: auditOf(options, scheduling),
    suspects,
    scheduler,
    preemption,
    sizing,
    revoker: new Revoker({ ...options, workloads }),
    memoryOn: (node) => memoryOn(options, sizing, node),
    feed: new Feed({ ...options, scheduling }),
    launcher,
    viewInput,
    whatIf: (imagined) => whatIf({ ...options, scheduling, preemption, lateCreates }, imagined),
  };
}

function suspectAgents(options: ControllerSetOptions, trigger: () => void): SuspectAgents {
  const onChange = (agents: readonly string[]): void => {
    for (const agent of agents) options.enqueue('agent', agent);
    trigger();
  };
  return new SuspectAgents({ ...options, onChange });
}

function workloadScheduler(
  options: ControllerSetOptions,
  scheduling: SchedulingLoop,
  workloads: JobWorkloads,
  holds: () => readonly CapacityHold[],
): WorkloadScheduler {
  const { world, clock, log } = options;
  const starts = new StartTimes(options);
  world.pods.subscribe((event) => starts.see(event));
  return createWorkloadScheduler({
    scheduling,
    world,
    clock,
    log,
    workloads,
    starts,
    // A hold whose instance was placed is used up, even if its record has not been updated yet.
    holds: () => scheduling.unspent(holds()),
    kept: () => {
      const kept = keptForUpdates(world);
      return kept.length === 0
        ? undefined
        : new KeptRoomMeter(consumptionWithoutOffers(scheduling.snapshot().snapshot), kept);
    },
  });
}

function sizingBook({ world, clock, config, enqueue }: ControllerSetOptions): SizingBook {
  return new SizingBook({
    world,
    clock,
    windowMs: config.sizingWindowMs,
    onChange: (kind, key) => enqueue(kind === 'ServiceJob' ? 'serviceJob' : 'cronJob', key),
  });
}

function memoryOn(
  { world, clock, config }: ControllerSetOptions,
  sizing: SizingBook,
  name: string,
): MemoryShares | undefined {
  const node = world.nodes.get({ name });
  const policy = world.agents.get({ name })?.spec?.overcommit;
  if (node === undefined || policy?.revocableMemory !== true || policy.enabled === false)
    return undefined;
  return decideMemoryShares({
    node,
    pods: world.pods.byIndex('node', name),
    peakOf: (jobKey) => sizing.memoryPeakOf(jobKey),
    dayMs: config.sizingWindowMs / PERIODS,
    nowMs: clock.nowMs(),
  });
}

function reservationController(
  { world, kube, clock }: ControllerSetOptions,
  scheduling: SchedulingLoop,
) {
  const ledger = () => scheduling.snapshot().ledger;
  return createReservationController({ world, kube, clock, ledger });
}

function agentController(
  { world, kube, clock, usage, config }: ControllerSetOptions,
  scheduling: SchedulingLoop,
) {
  return createAgentController({
    world,
    kube,
    clock,
    figuresOf: (node) => scheduling.agent(node),
    lostAfterMs: config.lostAfterMs,
    labelNodes: config.labelNodes,
    usage: config.expectsReports ? usage : undefined,
  });
}

function volumeController({ config, ...options }: ControllerSetOptions) {
  const { volumes, namespace } = config;
  return createVolumeController({ ...options, config: { ...volumes, namespace } });
}

function auditOf(
  { world, kube, clock, log, metrics, relistPods }: ControllerSetOptions,
  scheduling: SchedulingLoop,
) {
  return createLedgerAudit({
    kube,
    clock,
    log,
    metrics,
    pods: () => world.pods.list(),
    ledgerOf: (pods) => ledgerOf(pods, []),
    allocator: () => scheduling.audit(),
    relist: relistPods,
  });
}

/**
 * Builds the role controller. An invalid Quota is replaced by a substitute in the cache, which is
 * enforced but gets no status.
 */
function roleController({ world, kube, clock }: ControllerSetOptions, input: () => ViewInput) {
  const consumedNow = () => consumptionWithoutOffers(input().gathered.snapshot).consumed;
  const controller = createRoleController({
    world,
    kube,
    clock,
    roleViews: rememberFor(clock, FIGURES_MS, () => roleViews(input())),
    consumed: rememberFor(clock, FIGURES_MS, consumedNow),
    consumedNow,
    capacity: rememberFor(clock, FIGURES_MS, () =>
      sumOf(world.nodes.list().map((node) => nodeCapacity(node))),
    ),
  });
  const reconcile = async (key: string): Promise<WorkResult> => {
    const [kind, name = ''] = key.split('/');
    if (kind === 'Quota' && world.quotas.isUnreadable({ name })) return { kind: 'awaitChange' };
    return await controller.reconcile(key);
  };
  return { reconcile };
}

const NO_WEBHOOK: Webhook = { post: () => Promise.reject(new Error('there are no webhooks')) };

/** The controllers of jobs. */
function jobControllers(
  {
    world,
    kube,
    clock,
    log,
    recorder,
    causes,
    config,
    previousLeaderWritesUntilMs,
    webhook = NO_WEBHOOK,
    enqueue,
  }: ControllerSetOptions,
  {
    coming,
    sizing,
    ...parts
  }: Pick<GatherOptions, 'snapshot'> & {
    readonly scheduler: WorkloadScheduler;
    readonly workloads: JobWorkloads;
    readonly sizing: SizingBook;
    readonly coming: LateCreates['coming'];
  },
) {
  const lateCreates = { coming, previousLeaderWritesUntilMs };
  const { retentionMs } = config;
  const readiness = new ReadinessWatch(clock);
  const pace = new StatusPace(clock);
  const trials = new PodTrials({ kube, clock });
  const own = { retentionMs, lateCreates, readiness, pace, trials };
  const shared = { world, kube, clock, recorder, ...parts, ...own };
  const preparation = prepareServiceJobs({
    kube,
    clock,
    log,
    world,
    causes,
    sizing,
    webhook,
    updateWebhooks: config.updateWebhooks,
    onChange: (key) => enqueue('serviceJob', key),
  });
  return {
    serviceJob: createJobController({
      ...shared,
      kind: 'ServiceJob',
      ref: SERVICE_JOBS,
      cache: world.serviceJobs,
      decide: decideServiceJob,
      ...preparation,
    }),
    adhocJob: createJobController({
      ...shared,
      kind: 'AdhocJob',
      ref: ADHOC_JOBS,
      cache: world.adhocJobs,
      decide: (facts) => decideAdhocJob({ ...facts, startedAtMs: timeOf(facts.status.startedAt) }),
      isExpired: (facts) => (expiryOf(facts) ?? Number.POSITIVE_INFINITY) <= facts.nowMs,
    }),
    cronJob: createCronJobController({ world, kube, clock, recorder, sizing }),
  };
}

function enqueueJob(options: ControllerSetOptions, jobKey: string): void {
  const [kind, ...rest] = jobKey.split('/');
  options.enqueue(kind === 'ServiceJob' ? 'serviceJob' : 'adhocJob', rest.join('/'));
}
