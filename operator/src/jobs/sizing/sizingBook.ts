import { equalJson } from '../../../../common/model/hash.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { PodUsage } from '../../../../common/model/podUsage.ts';
import { NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type {
  AgentReportAnswer,
  MemoryShares,
} from '../../../../common/schema/http/agentReport.ts';
import type { CronJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { AutoscalerBook } from './autoscalerBook.ts';
import { decideMemoryShares } from './decideMemoryShares.ts';
import { GuestSizing } from './guestSizing.ts';
import {
  exceedsStoredPeak,
  inheritedFrom,
  type JobSizing,
  type Measurements,
  type Pace,
  recordSample,
  recordTime,
  type SampleStanding,
  sizingOf,
  sureSavesOf,
  usualOf,
} from './measurements.ts';
import { isSized } from './podSigns.ts';
import {
  type Ceiling,
  fractionOf,
  type Reading,
  ReportSampler,
  type UsageReport,
} from './reportSampler.ts';
import { FIRST_SUGGESTION_PERIODS } from './rules/confidence.ts';
import { highestOf, measuredMsOf, PERIODS, type UseHistory } from './rules/useHistory.ts';
import {
  historyOf,
  type MeasuredUsage,
  measuredOf,
  type SizingContext,
  type StoredUsage,
} from './sizingStatus.ts';

export interface SizingBookOptions {
  readonly world: Pick<
    World,
    'pods' | 'nodes' | 'agents' | 'serviceJobs' | 'adhocJobs' | 'cronJobs' | 'autoscalers'
  >;
  readonly clock: Clock;
  /** How long a job is measured before it is reported as oversized. */
  readonly windowMs: number;
  /** Called when the status of a job must be updated. */
  readonly onChange: (kind: SizedKind, key: string) => void;
}

/**
 * Kinds of job that are measured. All runs of a CronJob are measured as one job. Other AdhocJobs
 * are not measured, since they run only once.
 */
export type SizedKind = 'ServiceJob' | 'CronJob';

interface Subject {
  readonly kind: SizedKind;
  readonly key: string;
  readonly object: ServiceJobObject | CronJobObject;
}

interface Entry extends Measurements {
  readonly uid: string | undefined;
  seenMs: number | undefined;
  reported: StoredUsage | undefined;
  dueMs: number;
}

/** A gap after a sample was due counts as measured time only up to this length. */
const MAX_GAP_MS = 60_000;
/**
 * Typical usage is sampled this often per period: every 58 seconds if a period is a day. With whole
 * minutes, a job that is busy once a minute would always be sampled at the same point.
 */
const SAMPLES_PER_PERIOD = 1_500;
/** Regular status updates per period, once a job has been measured for the time between two. */
const REPORTS_PER_PERIOD = 4;
/**
 * The startup phase lasts one period divided by this number: five minutes if a period is a day.
 * Usage during startup is not typical.
 */
const STARTS_PER_PERIOD = 288;
/** Minimum length of the startup phase, however short the periods are. */
const MIN_START_MS = 10_000;

/**
 * Collects the usage of jobs from node agent reports. Data that must survive a restart is stored in
 * each job's status.
 */
export class SizingBook {
  readonly guests: GuestSizing;
  readonly #options: SizingBookOptions;
  readonly #periodMs: number;
  readonly #pace: Pace;
  readonly #sampler: ReportSampler;
  readonly #autoscalers: AutoscalerBook;
  readonly #entries = new Map<string, Entry>();
  /**
   * Time of the first report. Tasks that started earlier may have been measured by another process.
   */
  #sinceMs: number | undefined;

  constructor(options: SizingBookOptions) {
    this.#options = options;
    this.#periodMs = options.windowMs / PERIODS;
    const startMs = Math.max(MIN_START_MS, this.#periodMs / STARTS_PER_PERIOD);
    const sampleMs = Math.min(MAX_GAP_MS, this.#periodMs / SAMPLES_PER_PERIOD);
    this.#sampler = new ReportSampler(options.world, sampleMs);
    this.#pace = { periodMs: this.#periodMs, startMs, maxGapMs: MAX_GAP_MS + sampleMs };
    this.#autoscalers = new AutoscalerBook(options.world.autoscalers, (key) => {
      const { kind, namespace, name } = parseJobKey(key);
      if (kind === 'ServiceJob') options.onChange(kind, `${namespace}/${name}`);
    });
    this.guests = new GuestSizing({
      pods: options.world.pods,
      clock: options.clock,
      pace: this.#pace,
      contextOf: (key) => this.#contextOf(key),
    });
  }

  /** Returns the answer to a node's report. A node that lends memory needs one after each sample. */
  reportAnswerFor(node: string): AgentReportAnswer | undefined {
    const memory = this.#memoryOn(node);
    return memory && { memory };
  }

  /** Returns how a node's memory is shared; undefined if the node does not lend memory. */
  #memoryOn(name: string): MemoryShares | undefined {
    const { world, clock } = this.#options;
    const node = world.nodes.get({ name });
    const policy = world.agents.get({ name })?.spec?.overcommit;
    if (node === undefined || policy?.revocableMemory !== true || policy.enabled === false)
      return undefined;
    return decideMemoryShares({
      node,
      pods: world.pods.byIndex('node', name),
      peakOf: (jobKey) => this.memoryPeakOf(jobKey),
      dayMs: this.#periodMs,
      nowMs: clock.nowMs(),
    });
  }

  /** Adds a node agent's report. `nodeMillis` is the node's total CPU usage. */
  observe(node: string, pods: readonly PodUsage[], nodeMillis = 0): void {
    const report = { node, pods, nodeMillis };
    this.#sampler.maybeRead(report, this.#options.clock.monotonicMs(), (reading, ceilings) =>
      this.#read(report, reading, ceilings),
    );
  }

  #read({ node, pods }: UsageReport, reading: Reading, ceilings: Map<string, Ceiling>): void {
    const { world, clock } = this.#options;
    this.#sinceMs ??= clock.nowMs();
    const usage = new Map(pods.map((pod) => [pod.uid, pod]));
    const seen = new Map<string, Subject>();
    for (const pod of world.pods.byIndex('node', node)) {
      const { uid = '' } = pod.metadata;
      if (ceilings.has(uid)) continue;
      const task = chargedTaskOf(pod);
      if (task?.jobKey === undefined || !isSized(task)) continue;
      const used = usage.get(uid);
      const sample = { task, used, reading, nowMs: clock.nowMs() };
      if (pod.guest !== undefined) {
        ceilings.set(uid, this.guests.record(sample));
        continue;
      }
      const subject = this.#subjectOf(task.jobKey);
      if (subject === undefined) continue;
      const entry = this.#entryOf(subject);
      if (used !== undefined) this.#passTime(entry, subject, task);
      seen.set(subject.key, subject);
      ceilings.set(
        uid,
        recordSample(entry, { ...sample, ...standingIn(subject, task) }, this.#pace),
      );
    }
    const nowMs = clock.monotonicMs();
    for (const subject of seen.values()) this.#maybeReport(subject, nowMs);
  }

  /**
   * Returns the usage for the job's status; undefined until something has been measured. For an
   * idle job, all data is reported immediately, because another process may measure the job's next
   * run.
   */
  reported(
    kind: SizedKind,
    object: ServiceJobObject | CronJobObject,
    isIdle = false,
  ): MeasuredUsage | undefined {
    const { namespace = '', name, uid } = object.metadata;
    const key = `${kind}/${namespace}/${name}`;
    const entry = this.#entries.get(key);
    const isMeasured = entry !== undefined && entry.uid === uid;
    if (isMeasured && isIdle) this.#report(entry);
    const stored = isMeasured ? entry.reported : object.status?.sizing;
    return stored && { ...stored, ...this.#contextOf(key) };
  }

  #contextOf(key: string): SizingContext {
    return { periodMs: this.#periodMs, targets: this.#autoscalers.targetsOf(key) };
  }

  /** Returns a job's sizing data. For a run of a CronJob, returns the data of all its runs. */
  of(jobKey: string): JobSizing | undefined {
    const entry = this.#known(jobKey);
    return entry && sizingOf(entry, this.#contextOf(jobKey));
  }

  /**
   * The highest recent memory usage among the job's instances; undefined until a whole period has
   * been measured.
   */
  memoryPeakOf(jobKey: string): number | undefined {
    const history = this.#known(jobKey)?.history;
    if (history === undefined || history.peaks.length < 2) return undefined;
    const { used, killedAtBytes: killed } = highestOf(history);
    return Math.max(used['mem'] ?? 0, killed);
  }

  /** Resources that one instance would free by following a suggestion of High confidence. */
  savesOf(jobKey: string): Resources {
    const entry = this.#known(jobKey);
    return entry ? sureSavesOf(entry, this.#contextOf(jobKey)) : NO_RESOURCES;
  }

  #known(jobKey: string): Entry | undefined {
    const subject = this.#subjectOf(jobKey);
    return subject && this.#entries.get(subject.key);
  }

  forget(kind: SizedKind, key: string): void {
    this.#entries.delete(`${kind}/${key}`);
  }

  #subjectOf(jobKey: string): Subject | undefined {
    const { serviceJobs, adhocJobs, cronJobs } = this.#options.world;
    const { kind, namespace, name } = parseJobKey(jobKey);
    if (kind === 'ServiceJob') {
      const object = serviceJobs.get({ namespace, name });
      return object && { kind, key: jobKey, object };
    }
    if (kind !== 'AdhocJob') return undefined;
    const cron = adhocJobs.get({ namespace, name })?.metadata.labels?.[LABEL.cronJob];
    const object = cron === undefined ? undefined : cronJobs.get({ namespace, name: cron });
    return object && { kind: 'CronJob', key: `CronJob/${namespace}/${cron}`, object };
  }

  #entryOf({ key, object }: Subject): Entry {
    const known = this.#entries.get(key);
    const { uid } = object.metadata;
    if (known !== undefined && known.uid === uid) return known;
    const reported = object.status?.sizing;
    const history = historyOf(reported, this.#periodMs);
    const entry: Entry = {
      uid,
      history,
      inherited: reported && inheritedFrom(reported, this.#periodMs),
      seenMs: undefined,
      reported,
      storedPeak: reported && highestOf(history),
      // Staggered, so that jobs do not all update their status at the same time.
      dueMs: this.#options.clock.monotonicMs() + this.#reportIntervalMs(history) * fractionOf(key),
    };
    this.#entries.set(key, entry);
    return entry;
  }

  /**
   * Advances the job's measured time. For a CronJob the time between runs counts too, but only
   * periods with runs are recorded.
   */
  #passTime(entry: Entry, subject: Subject, task: TaskView): void {
    const nowMs = this.#options.clock.monotonicMs();
    const gapMs =
      entry.seenMs === undefined ? this.#gapBefore(entry, subject, task) : nowMs - entry.seenMs;
    const passedMs = subject.kind === 'CronJob' ? gapMs : Math.min(gapMs, this.#pace.maxGapMs);
    entry.seenMs = nowMs;
    recordTime(entry, passedMs, this.#periodMs);
  }

  /** Time since the last run of a CronJob, if another process measured that run. */
  #gapBefore(
    { reported }: Entry,
    { kind, object }: Subject,
    { startedAtMs = 0 }: TaskView,
  ): number {
    if (kind !== 'CronJob' || reported === undefined || startedAtMs < (this.#sinceMs ?? 0))
      return 0;
    const nowMs = this.#options.clock.nowMs();
    const lastMs = timeOf((object as CronJobObject).status?.lastSuccessfulTime) ?? nowMs;
    return Math.max(0, nowMs - lastMs);
  }

  /**
   * Reports a few times per period, and immediately when the reported suggestion has become too
   * low.
   */
  #maybeReport({ kind, key }: Subject, nowMs: number): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    if (nowMs < entry.dueMs && !exceedsStoredPeak(entry, this.#periodMs)) return;
    if (this.#report(entry)) this.#options.onChange(kind, key.slice(kind.length + 1));
  }

  /** Refreshes the reported usage. Returns true if it changed. */
  #report(entry: Entry): boolean {
    const next = measuredOf(entry.history, usualOf(entry), this.#periodMs);
    const nowMs = this.#options.clock.monotonicMs();
    entry.dueMs = nowMs + this.#reportIntervalMs(entry.history);
    entry.storedPeak = highestOf(entry.history);
    if (equalJson(next, entry.reported)) return false;
    entry.reported = next;
    return true;
  }

  /** A short history is reported whenever it has doubled, so that its suggestion appears early. */
  #reportIntervalMs(history: UseHistory): number {
    const periodMs = this.#periodMs;
    const doubledMs = Math.max(
      measuredMsOf(history, periodMs),
      FIRST_SUGGESTION_PERIODS * periodMs,
    );
    return Math.min(doubledMs, periodMs / REPORTS_PER_PERIOD);
  }
}

const standingIn = ({ kind, object }: Subject, { templateHash }: TaskView): SampleStanding => ({
  isRun: kind === 'CronJob',
  isCurrent:
    kind === 'CronJob' || templateHash === (object as ServiceJobObject).status?.templateHash,
});
