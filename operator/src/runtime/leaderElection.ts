import type { FormerTerm } from '../../../common/model/formerTerm.ts';
import { type CancelTimer, type Clock, sleep } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { LEASES } from '../../../common/schema/kubeKinds.ts';
import { errorFields } from '../../../common/system/errors.ts';
import { isOnTrial, type LeaderTrial } from './leaderTrial.ts';
import {
  acquiredLease,
  claimedLease,
  HolderClock,
  isReleased,
  LEADER_ADDRESS_ANNOTATION,
  type Lease,
  type LeaseCandidate,
  LeaseObserver,
  notedLease,
  releasedLease,
  renewedLease,
} from './lease.ts';

/** Whether this process may write, and a signal that aborts when it loses leadership. */
export interface Leadership {
  /** Must be checked immediately before every write. */
  isLeader(): boolean;
  /** Aborts when this term ends; already aborted when not leading. */
  termSignal(): AbortSignal;
  /** Returns the epoch, which increases with every change of leader; undefined when not leading. */
  epoch(): number | undefined;
}

const LOSS_MESSAGES = {
  stopped: 'the operator is stopping',
  renewFailed: 'the lease could not be renewed at the API server in time',
  unhealthy: 'the watches are not healthy',
  takenOver: 'another operator has the lease',
  olderMezzoLeads: 'an older installation of Mezzo leads',
} as const;
export type LossReason = keyof typeof LOSS_MESSAGES;

export type LeadershipState =
  | { readonly kind: 'standby' }
  | { readonly kind: 'leading'; readonly epoch: number; readonly untilMonotonicMs: number }
  | { readonly kind: 'ended'; readonly reason: LossReason };

export interface LeaderElectionOptions {
  readonly api: Pick<KubeApi, 'get' | 'create' | 'update'>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly leaseName: string;
  readonly namespace: string;
  /**
   * Must be unique for every process. A process with the same identity would take over its
   * predecessor's lease.
   */
  readonly identity: string;
  /** The address of this process while it leads. */
  readonly address?: string;
  readonly leaseDurationMs?: number;
  readonly renewDeadlineMs?: number;
  readonly retryPeriodMs?: number;
  /**
   * While false, the lease is neither taken nor renewed: a leader without working watches must step
   * down.
   */
  readonly healthy?: () => boolean;
  /**
   * Returns the namespace of a Mezzo installation that was installed earlier. That installation
   * takes precedence, so this process does not lead while it is running.
   */
  readonly olderMezzo?: (signal: AbortSignal) => Promise<string | undefined>;
  readonly trial?: LeaderTrial;
  /** Called when a Pod on trial has claimed the lease. The rest of the term is for an orderly stop. */
  readonly onClaimed?: () => void;
  readonly onStartedLeading: (epoch: number) => void;
  /**
   * Called once when leadership ends, unless `stop` ended it. The process should exit, because its
   * in-memory state is stale.
   */
  readonly onLost: (reason: LossReason) => void;
}

/** Source: client-go `tools/leaderelection` defaults of the Kubernetes components. */
const LEASE_DURATION_MS = 15_000;
const RENEW_DEADLINE_MS = 10_000;
const RETRY_PERIOD_MS = 2_000;
/** How often a leader checks for an older Mezzo. */
const OLDER_MEZZO_CHECK_MS = 10_000;
/** Minimum pause between two attempts, even if the first attempt was slow. */
const MIN_PAUSE_MS = 100;

/**
 * Leader election on a Lease with the semantics of client-go.
 *
 * Guarantees: `isLeader` becomes false `renewDeadlineMs` after the *start* of the last successful
 * renewal. This uses the monotonic clock and does not depend on timers. Other processes may take
 * the lease `leaseDurationMs` after they last saw it renewed.
 * Does not fence: the lease may expire between the check and the arrival of a write, so every write
 * also has its own precondition.
 */
export class LeaderElection implements Leadership {
  readonly #options: LeaderElectionOptions;
  readonly #candidate: LeaseCandidate;
  readonly #renewDeadlineMs: number;
  readonly #retryPeriodMs: number;
  readonly #observer = new LeaseObserver();
  readonly #holderClock = new HolderClock();
  readonly #stopping = new AbortController();
  #state: LeadershipState = { kind: 'standby' };
  #term = abortedController();
  #cancelDeadline: CancelTimer = () => undefined;
  /** The lease as last read or written; undefined when the next attempt must read it first. */
  #lease: Lease | undefined;
  /** Annotations of the lease when this process last held it. */
  #annotations: Readonly<Record<string, string>> = {};
  #leaderAddress: string | undefined;
  #epoch: number | undefined;
  #refusedRenewal = false;
  #leadsUntilMonotonicMs = 0;
  #formerLease: Lease | undefined;
  /** When the lease that this process has claimed would have expired. */
  #claimedExpiryMs = 0;
  #olderMezzo: string | undefined;
  #olderMezzoCheckMs = 0;
  #running: Promise<void> | undefined;
  #notes: Readonly<Record<string, string>> = {};
  /**
   * True until the notes are written to the lease. A standby also writes its notes, because the
   * leader may be a process that started later.
   */
  #hasUnwrittenNotes = false;

  constructor(options: LeaderElectionOptions) {
    this.#options = options;
    this.#renewDeadlineMs = options.renewDeadlineMs ?? RENEW_DEADLINE_MS;
    this.#retryPeriodMs = options.retryPeriodMs ?? RETRY_PERIOD_MS;
    this.#candidate = {
      name: options.leaseName,
      namespace: options.namespace,
      identity: options.identity,
      address: options.address,
      leaseDurationMs: options.leaseDurationMs ?? LEASE_DURATION_MS,
    };
    if (this.#candidate.leaseDurationMs <= this.#renewDeadlineMs)
      throw new Error('leader election: leaseDurationMs must exceed renewDeadlineMs');
    if (this.#renewDeadlineMs <= 2 * this.#retryPeriodMs)
      throw new Error('leader election: renewDeadlineMs must exceed twice retryPeriodMs');
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /**
   * Ends the term immediately, then releases the lease, so that a standby need not wait for its
   * expiry. The last notes are written with it.
   */
  async stop(): Promise<void> {
    const wasLeading = this.#state.kind === 'leading';
    this.#end('stopped');
    this.#stopping.abort(new Error('leader election was stopped'));
    await this.#running;
    if (wasLeading) await this.#release();
  }

  isLeader(): boolean {
    return (
      this.#state.kind === 'leading' &&
      this.#options.clock.monotonicMs() < this.#state.untilMonotonicMs
    );
  }

  termSignal(): AbortSignal {
    return this.#term.signal;
  }

  epoch(): number | undefined {
    return this.#state.kind === 'leading' ? this.#state.epoch : undefined;
  }

  state(): LeadershipState {
    return this.#state;
  }

  /**
   * Returns the address of the current leader, to which a standby redirects callers. A standby
   * never returns its own address. After a restart the lease may still name that address, and
   * callers would be redirected in a loop.
   */
  leaderAddress(): string | undefined {
    const isHere = this.#leaderAddress === this.#candidate.address;
    return isHere && this.#state.kind !== 'leading' ? undefined : this.#leaderAddress;
  }

  /**
   * Stores an annotation on the lease, so that any later leader sees it. The annotation is written
   * with the next renewal, release or attempt to acquire the lease.
   */
  note(annotation: string, value: string): void {
    this.#notes = { ...this.#notes, [annotation]: value };
    this.#hasUnwrittenNotes = true;
  }

  /** Returns an annotation that this or another process stored on the lease. */
  noted(annotation: string): string | undefined {
    return this.#annotations[annotation];
  }

  /** The last time at which another process renewed or released the lease, by its own clock. */
  formerRenewal(): string | undefined {
    return this.#formerLease?.spec?.renewTime;
  }

  /** Returns undefined if nobody held the lease before this process. */
  formerTerm(): FormerTerm | undefined {
    const renewedMs = Date.parse(this.formerRenewal() ?? '');
    if (Number.isNaN(renewedMs)) return undefined;
    const latestEndMs = renewedMs + (isReleased(this.#formerLease) ? 0 : this.#renewDeadlineMs);
    const startMs = Date.parse(this.#formerLease?.spec?.acquireTime ?? '') || renewedMs;
    return { startMs, latestEndMs, clockBehindMs: this.#holderClock.behindMs() };
  }

  /** When the last successful renewal runs out, or ran out. */
  leadsUntilMonotonicMs(): number {
    return this.#leadsUntilMonotonicMs;
  }

  /** The namespace of the older Mezzo that prevents this process from leading, if any. */
  olderMezzo(): string | undefined {
    return this.#olderMezzo;
  }

  async #run(): Promise<void> {
    const { clock, rng } = this.#options;
    while (this.#state.kind !== 'ended') {
      const startMs = clock.monotonicMs();
      await this.#attempt();
      if (this.#isEnded()) break;
      // Jitter, so that standbys do not all try to take the lease at the same time.
      const spread = this.#state.kind === 'standby' ? 1 + rng.next() / 2 : 1;
      // A leader measures the retry period between the starts of attempts, so that it still meets
      // the renew deadline when the server is slow.
      const elapsedMs = this.#state.kind === 'leading' ? clock.monotonicMs() - startMs : 0;
      try {
        await sleep(
          clock,
          Math.max(this.#retryPeriodMs * spread - elapsedMs, MIN_PAUSE_MS),
          this.#stopping.signal,
        );
      } catch {
        break;
      }
    }
  }

  #isEnded(): boolean {
    return this.#state.kind === 'ended';
  }

  async #attempt(): Promise<void> {
    const { clock, log, healthy } = this.#options;
    this.#refusedRenewal = healthy?.() === false;
    if (this.#refusedRenewal) {
      log.warn('not acquiring or renewing the lease: the watches are not healthy');
      return;
    }
    const deadline = new AbortController();
    const cancel = clock.setTimer(this.#renewDeadlineMs / 2, () =>
      deadline.abort(new Error('the attempt to acquire or renew the lease took too long')),
    );
    const signal = AbortSignal.any([this.#stopping.signal, deadline.signal]);
    try {
      if (this.#state.kind !== 'leading') await this.#acquire(signal);
      else {
        await this.#renew(signal);
        // Not awaited, since the next renewal must not be late.
        void this.#yieldToOlderMezzo();
      }
    } catch (error) {
      this.#lease = undefined;
      if (!this.#stopping.signal.aborted)
        log.warn('lease not written', {
          state: this.#state.kind,
          code: isKubeError(error) ? error.code : 'bug',
          ...errorFields(error),
        });
    } finally {
      cancel();
    }
  }

  async #acquire(signal: AbortSignal): Promise<void> {
    const { api, clock, olderMezzo, log, trial } = this.#options;
    const [held, namespace] = await Promise.all([this.#read(signal), olderMezzo?.(signal)]);
    if (namespace !== undefined && namespace !== this.#olderMezzo)
      log.warn(STANDBY_MESSAGE, { namespace });
    this.#olderMezzo = namespace;
    if (namespace !== undefined) return;
    const startMs = clock.monotonicMs();
    this.#formerLease = held;
    const acquired = (): Lease => this.#noted(acquiredLease(held, this.#candidate, clock.nowMs()));
    if (held === undefined) this.#hold(await api.create(LEASES, acquired(), { signal }), startMs);
    else if (startMs >= this.#mayTakeAtMs(held))
      this.#hold(await api.update(LEASES, acquired(), { signal }), startMs);
    else if (trial?.stanceOn(held) === 'claims') {
      // The update succeeds only if `held` has the leader's last renewal.
      this.#claimedExpiryMs = this.#observer.expiryMs();
      await api.update(LEASES, this.#noted(claimedLease(held, this.#candidate)), { signal });
      log.info('lease claimed, because this revision has not led yet');
    } else if (this.#hasUnwrittenNotes) {
      await api.update(LEASES, notedLease(held, this.#notes), { signal });
      this.#hasUnwrittenNotes = false;
    }
  }

  #mayTakeAtMs(held: Lease): number {
    const holder = held.spec?.holderIdentity ?? '';
    // If the lease names this process, it has claimed the lease, or the reply to its write was lost.
    if (holder === this.#candidate.identity) return this.#claimedExpiryMs;
    if (this.#options.trial?.stanceOn(held) === 'last')
      return this.#observer.expiryMs() + this.#candidate.leaseDurationMs;
    return holder === '' ? 0 : this.#observer.expiryMs();
  }

  /** Adds what this process records on a lease that names it. */
  #noted(lease: Lease): Lease {
    return notedLease(this.#options.trial?.recordIn(lease) ?? lease, this.#notes);
  }

  /** True if a Pod on trial waits for the end of the term that this process has or had last. */
  #isClaimed(held: Lease): boolean {
    const { holderIdentity: holder, leaseTransitions } = held.spec ?? {};
    return (
      holder !== this.#candidate.identity &&
      leaseTransitions === this.#epoch &&
      isOnTrial(held, holder)
    );
  }

  async #renew(signal: AbortSignal): Promise<void> {
    const { api, clock } = this.#options;
    const startMs = clock.monotonicMs();
    const held = this.#lease ?? (await this.#read(signal));
    if (held !== undefined && this.#isClaimed(held)) return this.#options.onClaimed?.();
    if (held === undefined || held.spec?.holderIdentity !== this.#candidate.identity) {
      this.#lose('takenOver');
      return;
    }
    const renewed = this.#noted(renewedLease(held, clock.nowMs()));
    this.#hold(await api.update(LEASES, renewed, { signal }), startMs);
  }

  /**
   * Steps down if an older Mezzo is running. Two installations that started together both lead
   * until one sees the other. A failed check does not end the term.
   */
  async #yieldToOlderMezzo(): Promise<void> {
    const { clock, olderMezzo, log } = this.#options;
    if (olderMezzo === undefined || clock.monotonicMs() < this.#olderMezzoCheckMs) return;
    this.#olderMezzoCheckMs = clock.monotonicMs() + OLDER_MEZZO_CHECK_MS;
    const namespace = await olderMezzo(this.#stopping.signal).catch(() => undefined);
    if (namespace === undefined) return;
    log.warn(STANDBY_MESSAGE, { namespace });
    this.#lose('olderMezzoLeads');
  }

  async #read(signal: AbortSignal): Promise<Lease | undefined> {
    const { api, clock } = this.#options;
    const { name, namespace, leaseDurationMs } = this.#candidate;
    try {
      const sentMs = clock.nowMs();
      const lease = await api.get<Lease>(LEASES, { name, namespace }, signal);
      if (this.#state.kind === 'standby')
        this.#holderClock.see(lease, { sentMs, answeredMs: clock.nowMs() });
      this.#options.trial?.see(lease);
      this.#observer.see(lease, clock.monotonicMs(), leaseDurationMs);
      this.#leaderAddress =
        (lease.spec?.holderIdentity ?? '') === ''
          ? undefined
          : lease.metadata.annotations?.[LEADER_ADDRESS_ANNOTATION];
      return lease;
    } catch (error) {
      if (isKubeError(error, 'notFound')) return undefined;
      throw error;
    }
  }

  /**
   * Records that this process holds the lease. The deadline counts from when the request was sent.
   */
  #hold(lease: Lease, startMs: number): void {
    const { clock, log, onStartedLeading } = this.#options;
    this.#lease = lease;
    this.#annotations = lease.metadata.annotations ?? {};
    const untilMonotonicMs = startMs + this.#renewDeadlineMs;
    if (this.#state.kind === 'ended' || clock.monotonicMs() >= untilMonotonicMs) return;
    this.#leadsUntilMonotonicMs = untilMonotonicMs;
    if (this.#state.kind === 'leading') {
      this.#state = { ...this.#state, untilMonotonicMs };
      this.#armDeadline(untilMonotonicMs);
      return;
    }
    const epoch = lease.spec?.leaseTransitions ?? 0;
    this.#epoch = epoch;
    this.#state = { kind: 'leading', epoch, untilMonotonicMs };
    this.#leaderAddress = this.#candidate.address;
    this.#term = new AbortController();
    this.#armDeadline(untilMonotonicMs);
    log.info('leading', { identity: this.#candidate.identity, epoch });
    this.#callBack(() => onStartedLeading(epoch));
  }

  #armDeadline(untilMonotonicMs: number): void {
    const { clock } = this.#options;
    this.#cancelDeadline();
    this.#cancelDeadline = clock.setTimer(untilMonotonicMs - clock.monotonicMs(), () => {
      if (clock.monotonicMs() < untilMonotonicMs) this.#armDeadline(untilMonotonicMs);
      else this.#lose(this.#refusedRenewal ? 'unhealthy' : 'renewFailed');
    });
  }

  #lose(reason: LossReason): void {
    if (this.#state.kind !== 'leading') return;
    this.#end(reason);
    this.#stopping.abort(new Error('leadership was lost'));
    this.#options.log.error('leadership lost', { identity: this.#candidate.identity, reason });
    this.#callBack(() => this.#options.onLost(reason));
  }

  #end(reason: LossReason): void {
    if (this.#state.kind === 'ended') return;
    this.#state = { kind: 'ended', reason };
    this.#cancelDeadline();
    this.#term.abort(new Error(`no longer leading: ${LOSS_MESSAGES[reason]}`));
  }

  async #release(): Promise<void> {
    const { api, clock, log } = this.#options;
    const deadline = new AbortController();
    const cancel = clock.setTimer(this.#renewDeadlineMs / 2, () => deadline.abort());
    try {
      const held = this.#lease ?? (await this.#read(deadline.signal));
      if (held === undefined) return;
      const isOwn = held.spec?.holderIdentity === this.#candidate.identity;
      if (!isOwn && !this.#isClaimed(held)) return;
      const last = notedLease(isOwn ? releasedLease(held, clock.nowMs()) : held, this.#notes);
      await api.update(LEASES, last, { signal: deadline.signal });
    } catch (error) {
      log.info('could not release the lease; it will expire', {
        ...errorFields(error),
      });
    } finally {
      cancel();
    }
  }

  #callBack(call: () => void): void {
    try {
      call();
    } catch (error) {
      this.#options.log.error('a leader election callback threw', {
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    }
  }
}

const STANDBY_MESSAGE =
  'another Mezzo was installed first and runs the jobs of this cluster; this one stands by until it is gone';

function abortedController(): AbortController {
  const controller = new AbortController();
  controller.abort(new Error('not leading'));
  return controller;
}
