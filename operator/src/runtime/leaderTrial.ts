// A standby proves nothing: a release may fail only as the leader. So a Pod of a revision that has
// never led claims the Lease once, and the Deployment keeps the last old Pod until that has worked.
// design/upgrade-trial.md has the course of a trial, and why simpler ways fail.

import type { Clock } from '../../../common/ports/clock.ts';
import { type Lease, notedLease } from './lease.ts';

const LED_REVISIONS = 'mezzo.dev/led-revisions';
const PODS_ON_TRIAL = 'mezzo.dev/pods-on-trial';
/** Of each list on the Lease. The Deployment keeps five revisions. */
const MAX_ENTRIES = 10;
/** A revision has led when one of its Pods has scheduled for this long. */
export const TRIAL_MS = 10_000;
/** A leader that has not passed its trial after this time gives the Lease back. */
export const TRIAL_LIMIT_MS = 180_000;
/**
 * How long a Pod on trial is ready before it schedules. It serves the webhook while the old leader
 * restarts. The chart's `minReadySeconds` is longer, so this alone never makes the Pod available.
 */
const READY_ON_TRUST_MS = 20_000;

/** How a standby competes for the Lease. */
export type Stance =
  /** It takes the Lease from a working leader. */
  | 'claims'
  | 'equal'
  /** It has failed as the leader, and takes only a Lease that no other replica wants. */
  | 'last';

export interface TrialOptions {
  readonly clock: Clock;
  readonly identity: string;
  /** Undefined outside a Deployment, where there is no trial. */
  readonly ownPod: () => { readonly revision: string; readonly isReady: boolean } | undefined;
  /** True once this process, as the leader, has finished an allocation cycle. */
  readonly schedules: () => boolean;
}

/** An identity is the host name, which is the name of the Pod, and an id of the process. */
export const podNameIn = (identity = ''): string => identity.split('_')[0] ?? '';

const listIn = ({ metadata }: Lease, annotation: string): readonly string[] =>
  metadata.annotations?.[annotation]?.split(',').filter(Boolean) ?? [];

const textOf = (list: readonly string[]): string => [...new Set(list)].slice(-MAX_ENTRIES).join();

export const isOnTrial = (lease: Lease, identity: string | undefined): boolean =>
  listIn(lease, PODS_ON_TRIAL).includes(podNameIn(identity));

/** The trial of this process's revision. Its record is on the Lease, so it outlasts a restart. */
export class LeaderTrial {
  readonly #options: TrialOptions;
  #hasLed = false;
  #readySinceMs: number | undefined;
  #schedulesSinceMs: number | undefined;

  constructor(options: TrialOptions) {
    this.#options = options;
  }

  /** True until this process knows that its revision has led. */
  isOpen(): boolean {
    return !this.#hasLed && this.#options.ownPod() !== undefined;
  }

  see(lease: Lease): void {
    this.#hasLed ||= listIn(lease, LED_REVISIONS).includes(this.#options.ownPod()?.revision ?? '');
  }

  stanceOn(lease: Lease): Stance {
    const { identity, ownPod } = this.#options;
    if (!this.isOpen()) return 'equal';
    if (isOnTrial(lease, identity)) return 'last';
    // One trial at a time. And the Services must lead to this Pod before the old leader restarts.
    const isDue = ownPod()?.isReady === true || this.#isTrustOver();
    return isDue && !isOnTrial(lease, lease.spec?.holderIdentity) ? 'claims' : 'equal';
  }

  /** Returns the Lease that this process is about to write as its holder, with the state of the trial. */
  recordIn(lease: Lease): Lease {
    const { clock, identity, ownPod, schedules } = this.#options;
    const revision = ownPod()?.revision;
    if (revision === undefined) return lease;
    const nowMs = clock.monotonicMs();
    if (schedules()) this.#schedulesSinceMs ??= nowMs;
    this.#hasLed ||= nowMs - (this.#schedulesSinceMs ?? nowMs) >= TRIAL_MS;
    const [pod, pods] = [podNameIn(identity), listIn(lease, PODS_ON_TRIAL)];
    if (!this.#hasLed) return notedLease(lease, { [PODS_ON_TRIAL]: textOf([...pods, pod]) });
    return notedLease(lease, {
      [LED_REVISIONS]: textOf([...listIn(lease, LED_REVISIONS), revision]),
      [PODS_ON_TRIAL]: textOf(pods.filter((other) => other !== pod)),
    });
  }

  /** Answers a readiness probe that would otherwise succeed. The time on trust begins with the first. */
  answerProbe(): readonly string[] {
    this.#readySinceMs ??= this.#options.clock.monotonicMs();
    if (!this.isOpen() || !this.#isTrustOver() || this.#options.schedules()) return [];
    return [
      'this revision has not led yet; if that lasts, read the log of the previous container, and roll back, or delete this Pod for another try',
    ];
  }

  #isTrustOver(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    return nowMs - (this.#readySinceMs ?? nowMs) >= READY_ON_TRUST_MS;
  }
}
