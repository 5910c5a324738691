import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import {
  add,
  isBytes,
  NO_RESOURCES,
  type Resources,
  times,
} from '../../../common/model/resources.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import { OPERATOR_METRICS, type OperatorMetric } from '../../../common/ports/metricTable.ts';
import type { Sums } from '../capacity/sums.ts';
import type { GateProbeResult } from '../guests/gateProbe.ts';
import { atOnce, mapInSteps } from '../runtime/inSlices.ts';
import { FrameworkCounters } from './frameworkCounters.ts';
import { type Labels, MetricLines } from './metricLines.ts';
import { addPoolSeries } from './poolMetrics.ts';
import { processFigures } from './processFigures.ts';
import type { AgentView, JobView, ScrapedRows, Views } from './types.ts';
import { unstartedSeries } from './unstartedSeries.ts';

/**
 * Maximum number of jobs that get their own series. The limit keeps scrapes small. Jobs with the
 * largest allocations are chosen.
 */
const JOB_SERIES_LIMIT = 2_000;

/** Maximum number of values of the label `resource` for one role, job or agent. */
const MAX_OTHER_RESOURCES = 32;

/** Histogram buckets, in seconds, for the operator's own work. */
const DURATION_BUCKETS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Histogram buckets, in seconds, for how long offers wait for frameworks. */
const AGE_BUCKETS = [0.01, 0.1, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 900];
/** Histogram buckets, in seconds, for how long tasks wait for an agent and their image. */
const START_BUCKETS = [0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 900, 3600];

/** The views that a scrape reads. */
export type ScrapedViews = Pick<
  Views,
  | 'roles'
  | 'jobs'
  | 'agents'
  | 'sliced'
  | 'frameworks'
  | 'clusterHealth'
  | 'processHealth'
  | 'watchStalenessSeconds'
  | 'isLeader'
>;

export interface PromMetrics extends Metrics {
  /** Updates the gauges from the current state and renders all metrics as text. */
  render(views: ScrapedViews): Promise<string>;
  readonly contentType: string;
  /** Records that a stream of this reader was opened (1) or closed (-1). */
  stream(reader: string, change: number): void;
  /** Records that the journal has lost `count` entries. */
  journalLost(count: number): void;
  /**
   * Registers the `behindMs` callback, which is called on each scrape. It returns how long entries
   * have been waiting to be written to the journal.
   */
  followJournal(behindMs: () => number): void;
  gateProbe(result: GateProbeResult): void;
  certificateExpiry(server: string, expiryMs: number): void;
}

/** Returns factories that create the metrics defined in `OPERATOR_METRICS` in this registry. */
function makersIn(registry: Registry) {
  const settings = (name: OperatorMetric) => ({
    name,
    help: OPERATOR_METRICS[name].help,
    labelNames: [...OPERATOR_METRICS[name].labels],
    registers: [registry],
  });
  return {
    counter: (name: OperatorMetric): Counter => new Counter(settings(name)),
    gauge: (name: OperatorMetric): Gauge => new Gauge(settings(name)),
    histogram: (name: OperatorMetric, buckets = DURATION_BUCKETS): Histogram =>
      new Histogram({ ...settings(name), buckets }),
  };
}

function notificationMetrics(
  registry: Registry,
): Pick<Metrics, 'notification' | 'notificationAttempt'> {
  const { counter } = makersIn(registry);
  const notifications = counter('mezzo_notices_total');
  const attempts = counter('mezzo_notice_attempts_total');
  return {
    notification: (event, outcome) => notifications.inc({ event, outcome }),
    notificationAttempt: (format, outcome) => attempts.inc({ format, outcome }),
  };
}

function gateMetrics(registry: Registry): Pick<PromMetrics, 'gateProbe' | 'certificateExpiry'> {
  const { counter, gauge } = makersIn(registry);
  const probes = counter('mezzo_gate_probes_total');
  const expiry = gauge('mezzo_certificate_expiry_timestamp_seconds');
  return {
    gateProbe: (result) => probes.inc({ result }),
    certificateExpiry: (server, expiryMs) => expiry.set({ server }, expiryMs / 1000),
  };
}

/** Users choose the kind of a Pod's owner, so the number of its values needs a limit. */
const MAX_OWNER_KINDS = 32;
const ADMIT_BUCKETS = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30];

function guestMetrics(
  registry: Registry,
): Pick<Metrics, 'podAdmitted' | 'gatedPodDeleted' | 'kubeSchedulerPreemption'> {
  const { counter, histogram } = makersIn(registry);
  const admitSeconds = histogram('mezzo_pod_release_seconds', ADMIT_BUCKETS);
  const deleted = counter('mezzo_gated_pods_deleted_total');
  const preempted = counter('mezzo_kube_scheduler_preemptions_total');
  const kinds = new Set<string>();
  return {
    podAdmitted: (tookMs) => admitSeconds.observe(tookMs / 1000),
    gatedPodDeleted(kind) {
      if (kinds.size < MAX_OWNER_KINDS) kinds.add(kind);
      deleted.inc({ owner_kind: kinds.has(kind) ? kind : 'Other' });
    },
    kubeSchedulerPreemption: () => preempted.inc(),
  };
}

/**
 * Creates the metrics with their own registry, so that several operators can run in one process.
 */
export function createMetrics(figures = processFigures): PromMetrics {
  const registry = new Registry();
  const { counter, gauge, histogram } = makersIn(registry);

  const cycle = histogram('mezzo_allocation_cycle_duration_seconds');
  const planned = counter('mezzo_allocation_offers_total');
  const rescinds = counter('mezzo_offer_rescinds_total');
  const ages = histogram('mezzo_offer_age_seconds', AGE_BUCKETS);
  const oldest = gauge('mezzo_oldest_offer_age_seconds');
  const launches = counter('mezzo_launches_total');
  const assigned = histogram('mezzo_task_assigned_seconds', START_BUCKETS);
  const running = histogram('mezzo_task_running_seconds', START_BUCKETS);
  const preemptions = counter('mezzo_preemptions_total');
  const moves = counter('mezzo_moves_total');
  const reconciles = histogram('mezzo_reconcile_duration_seconds');
  const failures = counter('mezzo_reconcile_errors_total');
  const requests = counter('mezzo_kube_requests_total');
  const requestTime = histogram('mezzo_kube_request_duration_seconds');
  const restarts = counter('mezzo_watch_restarts_total');
  const poison = counter('mezzo_poison_objects_total');
  const drift = counter('mezzo_ledger_drift_total');
  const refusals = counter('mezzo_node_refusals_total');
  const illegal = counter('mezzo_illegal_transitions_total');
  const unwritten = counter('mezzo_journal_lost_entries_total');
  const streams = gauge('mezzo_open_streams');
  const behind = gauge('mezzo_journal_behind_seconds');
  const frameworks = new FrameworkCounters();
  // Without external frameworks, dashboards show zero offers instead of no data.
  frameworks.add('mezzo_offers_total', JOBS_FRAMEWORK, { event: 'sent' }, 0);
  let journalBehindMs = (): number => 0;

  return {
    contentType: registry.contentType,
    ...guestMetrics(registry),
    ...gateMetrics(registry),
    ...notificationMetrics(registry),
    allocationCycle(durationMs, count) {
      cycle.observe(durationMs / 1000);
      planned.inc(count);
    },
    offer: (event, framework, count) =>
      frameworks.add('mezzo_offers_total', framework, { event }, count),
    offerAge: (end, ageMs) => ages.observe({ end }, ageMs / 1000),
    oldestOffer: (ageMs) => oldest.set(ageMs / 1000),
    rescind: (reason) => rescinds.inc({ reason }),
    backOff: (framework) => frameworks.add('mezzo_framework_backoffs_total', framework, {}),
    taskRefused: (framework, reason) =>
      frameworks.add('mezzo_framework_refused_tasks_total', framework, { reason }),
    launch: (outcome) => launches.inc({ outcome }),
    taskAssigned: (tier, tookMs) => assigned.observe({ tier }, tookMs / 1000),
    taskRunning: (tier, tookMs) => running.observe({ tier }, tookMs / 1000),
    preemption: (phase) => preemptions.inc({ phase }),
    move: (phase) => moves.inc({ phase }),
    reconcile(controller, outcome, durationMs) {
      reconciles.observe({ controller }, durationMs / 1000);
      if (outcome === 'error') failures.inc({ controller });
    },
    kubeRequest(verb, resource, code, durationMs) {
      requests.inc({ verb, resource, code });
      requestTime.observe({ verb }, durationMs / 1000);
    },
    watchRestart: (kind, why) => restarts.inc({ kind, why }),
    poisonObject: (kind) => poison.inc({ kind }),
    ledgerDrift: () => drift.inc(),
    nodeRefusal: (reason) => refusals.inc({ reason }),
    illegalTransition: (from, to) => illegal.inc({ from, to }),
    stream: (reader, change) => streams.inc({ reader }, change),
    journalLost: (count) => unwritten.inc(count),
    followJournal(behindMs) {
      journalBehindMs = behindMs;
    },
    async render(views) {
      const state = await new StateFigures(figures).render(views, frameworks);
      behind.set(journalBehindMs() / 1000);
      return (await registry.metrics()) + state;
    },
  };
}

/** The series of the current state, which each scrape makes anew. */
class StateFigures {
  readonly #figures: typeof processFigures;
  readonly #lines = new MetricLines();

  constructor(figures: typeof processFigures) {
    this.#figures = figures;
  }

  async render(views: ScrapedViews, frameworks: FrameworkCounters): Promise<string> {
    this.#set('mezzo_leader', {}, views.isLeader() ? 1 : 0);
    for (const [kind, seconds] of views.watchStalenessSeconds()) {
      this.#set('mezzo_watch_staleness_seconds', { kind }, seconds);
    }
    this.#readProcess(views.processHealth());
    frameworks.addTo(this.#lines, views.frameworks());
    if (views.sliced) return await views.sliced.scrape((rows) => this.#renderRows(rows));
    const [roles, jobs, agents] = [views.roles(), views.jobs(), views.agents()];
    return atOnce(this.#renderRows({ health: views.clusterHealth(), roles, jobs, agents }));
  }

  *#renderRows({ health, roles, jobs, agents }: ScrapedRows): Generator<void, string> {
    const { pools } = health;
    this.#readCluster(health);
    const largest = jobs
      .filter(({ tasks }) => tasks > 0)
      .toSorted((left, right) => cores(right.allocated) - cores(left.allocated))
      .slice(0, JOB_SERIES_LIMIT);
    yield* mapInSteps(roles, (role) => this.#readRole(role));
    this.#readReserved(health.idleReserved, new Set(roles.map(({ role }) => role)));
    yield* mapInSteps(largest, (job) => this.#readJob(job));
    yield* mapInSteps(agents, (agent) => this.#readAgent(agent));
    if (pools !== undefined) yield* addPoolSeries(this.#lines, { pools, roles, agents });
    return yield* this.#lines.render();
  }

  /** Frameworks of one name in one namespace and role add up to one series. */
  #readJob(job: JobView): void {
    const labels = { namespace: job.namespace, job: job.job, kind: job.kind, role: job.role };
    this.#all('mezzo_job_allocated', labels, job.allocated);
    this.#readUsage('mezzo_job', labels, job);
    if (job.sizing !== undefined) this.#readSizing(labels, job.sizing, job.tasks);
  }

  #readAgent(agent: AgentView): void {
    const labels = { agent: agent.agent };
    const others = otherResources(agent.allocated, agent.capacity);
    const capacity = agent.reason === 'NodeNotReady' ? NO_RESOURCES : agent.capacity;
    this.#all('mezzo_agent_capacity', labels, capacity, others);
    this.#all('mezzo_agent_allocated', labels, agent.allocated, others);
    this.#pair('mezzo_agent_foreign', labels, agent.foreign);
    this.#readUsage('mezzo_agent', labels, agent);
    this.#pair('mezzo_agent_revocable', labels, agent.revocableCapacity);
  }

  #readProcess(health: ReturnType<Views['processHealth']>): void {
    const { memoryBytes, memoryLimitBytes, loopDelaySeconds } = this.#figures();
    this.#set('mezzo_process_memory_bytes', {}, memoryBytes);
    if (memoryLimitBytes !== undefined)
      this.#set('mezzo_process_memory_limit_bytes', {}, memoryLimitBytes);
    this.#set('mezzo_event_loop_delay_seconds', {}, loopDelaySeconds);
    this.#set('mezzo_quarantine_seconds', {}, health.quarantineSeconds);
    this.#set('mezzo_connected_frameworks', {}, health.connectedFrameworks);
    if (health.leaderChanges !== undefined)
      this.#set('mezzo_leader_changes_total', {}, health.leaderChanges);
    for (const [kind, count] of health.unreadable)
      this.#set('mezzo_unreadable_objects', { kind }, count);
    for (const { controller, ready, failing, oldestSeconds } of health.queues) {
      this.#set('mezzo_queue_objects', { controller }, ready);
      this.#set('mezzo_queue_oldest_seconds', { controller }, oldestSeconds);
      this.#set('mezzo_failing_objects', { controller }, failing);
    }
  }

  #readCluster(health: ReturnType<Views['clusterHealth']>): void {
    const others = otherResources(health.guaranteed, health.liveCapacity);
    this.#all('mezzo_guaranteed', {}, health.guaranteed, others);
    this.#all('mezzo_live_capacity', {}, health.liveCapacity, others);
    this.#set('mezzo_held_tasks', {}, health.heldTasks);
    this.#set('mezzo_silent_agents', {}, health.silentAgents);
    this.#set('mezzo_suspect_agents', {}, health.suspectAgents);
    this.#set('mezzo_rejecting_agents', {}, health.rejectingAgents);
    for (const { role, tier, tasks, oldestSeconds } of health.waiting) {
      this.#set('mezzo_pending_tasks', { role, tier }, tasks);
      this.#set('mezzo_pending_oldest_seconds', { role, tier }, oldestSeconds);
    }
    for (const { pods, ...labels } of health.refusedPods.slice(0, JOB_SERIES_LIMIT))
      this.#set('mezzo_refused_pods', labels, pods);
    for (const labels of health.unreadyQuotas) this.#set('mezzo_unready_quota_objects', labels, 1);
    for (const [role, tasks] of health.owedTasks)
      this.#set('mezzo_role_owed_tasks', { role }, tasks);
    for (const { namespace, cronJob, runs } of health.missedRuns.slice(0, JOB_SERIES_LIMIT))
      this.#set('mezzo_missed_runs_total', { namespace, cron_job: cronJob }, runs);
    for (const { name, labels, seconds } of unstartedSeries(health.missedRuns, JOB_SERIES_LIMIT))
      this.#set(name, labels, seconds);
  }

  #readSizing(
    labels: Labels,
    { median, usual, peak, suggestion, instances }: NonNullable<JobView['sizing']>,
    tasks: number,
  ): void {
    for (const [quantile, used] of Object.entries({ '0.5': median, '0.95': usual, '1': peak }))
      this.#pair('mezzo_job_instance', { ...labels, quantile }, used);
    // These series cannot show confidence, and the alert JobOversized relies on a whole window.
    if (suggestion?.confidence === 'High') {
      this.#pair('mezzo_job_suggested', labels, suggestion.suggested);
      this.#pair('mezzo_job_saves', labels, times(suggestion.saves, instances ?? tasks));
    } else if (suggestion !== undefined && suggestion.peak.killedAtBytes > 0) {
      this.#pair('mezzo_job_suggested', labels, add(suggestion.suggested, suggestion.saves));
      this.#pair('mezzo_job_saves', labels, {});
    }
  }

  #readRole(role: ReturnType<Views['roles']>[number]): void {
    const labels = { role: role.role };
    const { limit } = role;
    const others = otherResources(limit, role.guaranteed, role.consumed, role.allocated);
    this.#all('mezzo_role_allocated', labels, role.allocated, others);
    this.#all('mezzo_role_offered', labels, role.offered);
    this.#all('mezzo_role_guaranteed', labels, role.guaranteed, others);
    this.#all('mezzo_role_consumed', labels, role.consumed, others);
    if (role.entitlement) this.#all('mezzo_role_entitlement', labels, role.entitlement);
    if (role.borrowed) this.#all('mezzo_role_borrowed', labels, role.borrowed, others);
    for (const { pool, used, due, factor } of role.pastUse ?? []) {
      this.#set('mezzo_role_past_use_ratio', { ...labels, pool }, used);
      this.#set('mezzo_role_past_due_ratio', { ...labels, pool }, due);
      this.#set('mezzo_role_weight_factor_ratio', { ...labels, pool }, factor);
    }
    this.#readUsage('mezzo_role', labels, role);
    this.#pair('mezzo_role_saves', labels, role.saves);
    this.#pair('mezzo_role_revocable', labels, role.revocable);
    // A limit of zero forbids a resource, so an unlimited resource must have no series.
    if (limit['cpus'] !== undefined) this.#set('mezzo_role_limit_cpu_cores', labels, cores(limit));
    if (limit['mem'] !== undefined)
      this.#set('mezzo_role_limit_memory_bytes', labels, limit['mem']);
    this.#others('mezzo_role_limit', labels, limit, otherResources(limit));
    this.#set('mezzo_role_dominant_share_ratio', labels, role.dominantSharePpm / 1e6);
    this.#set('mezzo_role_tasks', labels, role.tasks);
  }

  #readReserved(idle: ReadonlyMap<string, Resources>, shown: ReadonlySet<string>): void {
    for (const role of new Set([...shown, ...idle.keys()])) {
      this.#pair('mezzo_role_idle_reserved', { role }, idle.get(role) ?? NO_RESOURCES);
      if (shown.has(role)) continue;
      // A role that only a Reservation names has no row. The alerts must know that it uses nothing.
      this.#pair('mezzo_role_allocated', { role }, NO_RESOURCES);
      this.#pair('mezzo_role_used', { role }, NO_RESOURCES);
    }
  }

  #readUsage(prefix: `mezzo_${'role' | 'job' | 'agent'}`, labels: Labels, sums: Sums): void {
    this.#pair(`${prefix}_used`, labels, sums.used);
    this.#pair(`${prefix}_unmeasured`, labels, sums.unmeasured ?? NO_RESOURCES);
  }

  /** Sets CPU, memory and the resources in `others`, with zero for those that `amounts` lacks. */
  #all(
    prefix: PairPrefix & OthersPrefix,
    labels: Labels,
    amounts: Resources,
    others = otherResources(amounts),
  ): void {
    this.#pair(prefix, labels, amounts);
    this.#others(prefix, labels, amounts, others);
  }

  #others(
    prefix: OthersPrefix,
    labels: Labels,
    amounts: Resources,
    names: readonly string[],
  ): void {
    for (const resource of names) {
      const units = (amounts[resource] ?? 0) / (isBytes(resource) ? 1 : 1000);
      this.#set(`${prefix}_resource_units`, { ...labels, resource }, units);
    }
  }

  #pair(prefix: PairPrefix, labels: Labels, amounts: Resources | undefined): void {
    // Without a measurement there is no series, rather than a zero.
    if (amounts === undefined) return;
    this.#set(`${prefix}_cpu_cores`, labels, cores(amounts));
    this.#set(`${prefix}_memory_bytes`, labels, amounts['mem'] ?? 0);
  }

  #set(name: OperatorMetric, labels: Labels, value: number): void {
    this.#lines.add(name, labels, value);
  }
}

/** The name prefixes for which both a CPU metric and a memory metric exist. */
type PairPrefix = {
  [Name in OperatorMetric]: Name extends `${infer Prefix}_memory_bytes`
    ? `${Prefix}_cpu_cores` extends OperatorMetric
      ? Prefix
      : never
    : never;
}[OperatorMetric];

/** The name prefixes for which a metric with the label `resource` exists. */
type OthersPrefix = {
  [Name in OperatorMetric]: Name extends `${infer Prefix}_resource_units` ? Prefix : never;
}[OperatorMetric];

/** The names besides CPU and memory. If there are too many, those of earlier arguments win. */
function otherResources(...all: readonly Resources[]): readonly string[] {
  const names: string[] = [];
  for (const amounts of all)
    for (const name in amounts) {
      if (names.length === MAX_OTHER_RESOURCES) return names;
      if (name !== 'cpus' && name !== 'mem' && !names.includes(name)) names.push(name);
    }
  return names;
}

const cores = (amounts: Resources): number => (amounts['cpus'] ?? 0) / 1000;
