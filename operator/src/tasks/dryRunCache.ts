import { backOffMs } from '../../../common/model/backOff.ts';
import { type Clock, within } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { logIfBug } from '../runtime/tryEach.ts';
import { type DryRunUse, MAX_WAIT_MS, RECHECK_MS } from './dryRunTimes.ts';

export interface DryRunKey {
  /** Equal for the Pods that admission treats alike. It includes their namespace. */
  readonly shape: string;
  /** Owners share only admitted answers, because a policy may refuse a Pod for its owner's name. */
  readonly owner?: string;
}

export interface Cached<Answer> {
  readonly key: DryRunKey;
  readonly answer: Answer;
  /** The number of consecutive failures of this kind. */
  readonly failures: number;
  /** The end of its freshness on the monotonic clock. */
  readonly dueMs: number;
  /** The same moment as a time of day, for a `JobFault`. */
  readonly retryAtMs: number;
}

type Admitted<Answer> = Extract<Answer, { readonly kind: 'admitted' }>;
type Failed<Answer> = Exclude<Answer, { readonly kind: 'admitted' }>;

const MAX_ANSWERS = 5_000;

/**
 * Remembers the answers to dry runs of Pods, and knows when each must be asked for again.
 *
 * Each row of `DRY_RUN_USES` has an instance of its own. If they shared one, a request that was
 * lost while placeholders polled would start the back-off of preemptions, and an answer that is
 * recent enough to size a Pod would let a task be stopped for a Pod that is refused by now.
 */
export class DryRunCache<Answer extends { readonly kind: string }> {
  readonly #clock: Clock;
  readonly #use: DryRunUse<Answer['kind']>;
  /** By shape. An outdated answer stays, to stand in for dry runs that get none. */
  readonly #admitted: ExpiringCache<Cached<Admitted<Answer>>>;
  /** By shape and owner. */
  readonly #failed: ExpiringCache<Cached<Failed<Answer>>>;
  /** The answers that `inTime` has missed. */
  readonly #late: ExpiringCache<Answer>;
  readonly #running = new Map<string, Promise<Cached<Answer>>>();
  /** The namespaces with dry runs that nobody waits for. */
  readonly #busy = new Set<string>();

  constructor(clock: Clock, use: DryRunUse<Answer['kind']>) {
    this.#clock = clock;
    this.#use = use;
    this.#admitted = new ExpiringCache(clock, MAX_ANSWERS);
    this.#failed = new ExpiringCache(clock, MAX_ANSWERS);
    this.#late = new ExpiringCache(clock, MAX_ANSWERS);
  }

  fresh(key: DryRunKey): Cached<Answer> | undefined {
    const nowMs = this.#clock.monotonicMs();
    const failed = this.lastFailure(key);
    if (failed !== undefined && failed.dueMs > nowMs) return failed;
    const admitted = this.#admitted.get(key.shape);
    return admitted !== undefined && admitted.dueMs > nowMs ? admitted : undefined;
  }

  /** Returns the latest answer, fresh or not. */
  last(key: DryRunKey): Cached<Answer> | undefined {
    return this.lastFailure(key) ?? this.#admitted.get(key.shape);
  }

  /** Returns the latest answer unless it was `admitted`. */
  lastFailure(key: DryRunKey): Cached<Failed<Answer>> | undefined {
    return this.#failed.get(ownKey(key));
  }

  lastAdmitted({ shape }: DryRunKey): Admitted<Answer> | undefined {
    return this.#admitted.get(shape)?.answer;
  }

  set(key: DryRunKey, answer: Answer): Cached<Answer> {
    const last: Cached<Answer> | undefined = this.lastFailure(key);
    const failures = last?.answer.kind === answer.kind ? last.failures + 1 : 1;
    const rule = this.#use.fresh[answer.kind as Answer['kind']];
    const freshMs = typeof rule === 'number' ? rule : backOffMs(rule, failures);
    const [dueMs, retryAtMs] = [this.#clock.monotonicMs() + freshMs, this.#clock.nowMs() + freshMs];
    const cached = { key, answer, failures, dueMs, retryAtMs };
    if (answer.kind === 'admitted') {
      this.#failed.delete(ownKey(key));
      this.#admitted.set(key.shape, cached as Cached<Admitted<Answer>>, Number.POSITIVE_INFINITY);
    } else this.#failed.set(ownKey(key), cached as Cached<Failed<Answer>>, this.#use.keptMs);
    return cached;
  }

  /** Forgets the shapes that are not needed any more, and returns the others. */
  retain(isNeeded: (shape: string) => boolean): readonly string[] {
    const kept = new Set<string>();
    for (const { key } of [...this.#admitted.values(), ...this.#failed.values()]) {
      if (isNeeded(key.shape)) kept.add(key.shape);
      else {
        this.#admitted.delete(key.shape);
        this.#failed.delete(ownKey(key));
      }
    }
    return [...kept];
  }

  /** Returns the fresh answer, or else calls `dryRun`. Each key has one dry run at a time. */
  async of(key: DryRunKey, dryRun: () => Promise<Answer>): Promise<Cached<Answer>> {
    const own = ownKey(key);
    while (this.#running.has(own)) await this.#running.get(own);
    const known = this.fresh(key);
    if (known !== undefined) return known;
    const running = dryRun()
      .then((answer) => this.set(key, answer))
      .finally(() => this.#running.delete(own));
    this.#running.set(own, running);
    return await running;
  }

  /** Like `of`, but returns undefined after `MAX_WAIT_MS` if `lastAdmitted` can stand in. */
  renewed(key: DryRunKey, dryRun: () => Promise<Answer>): Promise<Cached<Answer> | undefined> {
    const running = this.of(key, dryRun);
    return this.lastAdmitted(key) ? within(this.#clock, MAX_WAIT_MS, running) : running;
  }

  /**
   * Calls `check`, unless the namespace is busy, and waits at most `MAX_WAIT_MS`. A slower check
   * keeps its namespace busy, so a hanging webhook costs that wait once, and not for each workload.
   */
  async inTime(
    key: DryRunKey,
    check: () => Promise<Answer>,
    { namespace, log }: { readonly namespace: string; readonly log: Logger },
  ): Promise<Answer | undefined> {
    if (this.isBusy(namespace)) return undefined;
    const running = check();
    const answer = await within(this.#clock, MAX_WAIT_MS, running);
    if (answer !== undefined) return answer;
    const kept = running.then((late) => this.#late.set(ownKey(key), late, RECHECK_MS));
    this.inBackground(namespace, kept, log);
    return undefined;
  }

  /** Returns, once, an answer that `inTime` has missed. Without it a slow Pod would never get one. */
  takeLate(key: DryRunKey): Answer | undefined {
    const late = this.#late.get(ownKey(key));
    this.#late.delete(ownKey(key));
    return late;
  }

  /** Marks the namespace as busy until `dryRuns` have ended. */
  inBackground(namespace: string, dryRuns: Promise<unknown>, log: Logger): void {
    this.#busy.add(namespace);
    void dryRuns.catch(logIfBug(log)).finally(() => this.#busy.delete(namespace));
  }

  /** A busy namespace should get no further dry runs, because its webhook may hang. */
  isBusy(namespace: string): boolean {
    return this.#busy.has(namespace);
  }
}

const ownKey = ({ shape, owner }: DryRunKey): string =>
  owner === undefined ? shape : `${shape}/${owner}`;
