import { sleep } from '../../../common/ports/clock.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { OperatorHealth } from '../../../common/schema/http/operatorHealth.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Ledger } from '../capacity/ledger.ts';
import { inSlices } from '../runtime/inSlices.ts';
import { listPages } from '../runtime/listPages.ts';
import { isKeptPod } from '../tasks/keptPod.ts';
import {
  confirmedDrifts,
  type Drift,
  driftOfAgents,
  driftOfPods,
  versionEntry,
} from './decideLedgerDrift.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

export interface LedgerAuditOptions extends Pick<SchedulingOptions, 'clock' | 'log'> {
  readonly kube: Pick<KubeApi, 'list'>;
  readonly metrics: Pick<Metrics, 'ledgerDrift'>;
  /** Returns the cached Pods. */
  readonly pods: () => readonly Pod[];
  /** Reports each change of a cached Pod. Returns a function that unsubscribes. */
  readonly followPods: (follower: (pod: Pod) => void) => () => void;
  /** Computes the ledger that the allocator would have for these Pods. */
  readonly ledgerOf: (pods: readonly Pod[]) => Ledger;
  /**
   * Checks the allocator's ledger and the task table, which are updated incrementally. Resolves with
   * the errors that were found and repaired.
   */
  readonly allocator: () => Promise<readonly string[]>;
  /** Replaces the cache of Pods by a new list. */
  readonly relist: () => Promise<unknown>;
}

/** The differences found since this process began. */
export type FoundDrifts = OperatorHealth['drifts'];

const EVERY_MS = 60_000;
/** Limits the audit to about this many Pods per second, so large clusters are listed less often. */
const PODS_PER_SECOND = 100;
/** Watch events arrive within this time; a difference that lasts longer is an error. */
const CONFIRM_MS = 10_000;
const PAGE = 500;
const SLICE_MS = 5;
/** Maximum number of differences that are logged individually. */
const LOGGED = 20;

/**
 * Periodically compares the ledger with the Pods. Any difference is a bug, and is counted, logged
 * and repaired.
 */
export class LedgerAudit {
  readonly #options: LedgerAuditOptions;
  #stopping = new AbortController();
  found: FoundDrifts = { count: 0 };

  constructor(options: LedgerAuditOptions) {
    this.#options = options;
  }

  start(): void {
    void this.#repeat();
  }

  stop(): void {
    this.#stopping.abort(new Error('the audit was stopped'));
  }

  /** Runs one audit; resolves with the differences found. */
  async run(): Promise<readonly Drift[]> {
    const { pods, followPods, ledgerOf, allocator } = this.#options;
    const missed = (await allocator()).map((message) => ({ kind: 'ledger' as const, message }));
    const amounts = await this.#inSlices(driftOfAgents(pods(), ledgerOf));
    const changed = new Set<string>();
    const unfollow = followPods((pod) => changed.add(versionEntry(pod)[0]));
    const confirmed = await this.#lastingDrifts(changed).finally(unfollow);
    const drifts = [...missed, ...amounts, ...confirmed];
    this.#report(drifts);
    if (confirmed.length > 0) await this.#options.relist();
    return drifts;
  }

  async #repeat(): Promise<void> {
    const { clock, pods, log } = this.#options;
    const { signal } = this.#stopping;
    while (!signal.aborted)
      try {
        await sleep(clock, Math.max(EVERY_MS, (pods().length / PODS_PER_SECOND) * 1000), signal);
        await this.run();
      } catch (error) {
        if (!signal.aborted) log.warn('the ledger could not be audited', { error });
      }
  }

  /**
   * Returns the differences that a second list confirms. Those of the Pods in `changed` need none,
   * or a busy cluster would always be listed twice.
   */
  async #lastingDrifts(changed: ReadonlySet<string>): Promise<readonly Drift[]> {
    const differences = await this.#compareVersions();
    if (differences.length === 0) return [];
    await sleep(this.#options.clock, CONFIRM_MS, this.#stopping.signal);
    const suspects = differences.filter((drift) => !('pod' in drift && changed.has(drift.pod)));
    if (suspects.length === 0) return [];
    return confirmedDrifts(suspects, await this.#compareVersions());
  }

  #inSlices<T>(steps: Generator<void, T>): Promise<T> {
    return inSlices(steps, { clock: this.#options.clock, sliceMs: SLICE_MS });
  }

  async #compareVersions(): Promise<readonly Drift[]> {
    const listed = new Map<string, string>();
    const { kube } = this.#options;
    for await (const pods of listPages<Pod>(kube, PODS, { limit: PAGE }, this.#stopping.signal))
      for (const pod of pods) if (!isKeptPod(pod)) listed.set(...versionEntry(pod));
    return await this.#inSlices(driftOfPods(listed, this.#options.pods()));
  }

  #report(drifts: readonly Drift[]): void {
    const { metrics, log, clock } = this.#options;
    if (drifts.length > 0)
      this.found = { count: this.found.count + drifts.length, lastAtMs: clock.nowMs() };
    for (const [index, { kind, ...drift }] of drifts.entries()) {
      metrics.ledgerDrift();
      if (index >= LOGGED) continue;
      log.error('LedgerDrift: the ledger differs from the Pods', { drift: kind, ...drift });
    }
    if (drifts.length > LOGGED)
      log.error('LedgerDrift: more differences', { unlisted: drifts.length - LOGGED });
  }
}
