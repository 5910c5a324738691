import { microTime } from '../../../common/model/timestamps.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';

export interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string;
  readonly renewTime?: string;
  readonly leaseTransitions?: number;
}

export interface Lease extends KubeObject {
  readonly spec?: LeaseSpec;
}

/** Annotation with the address of the leader. */
export const LEADER_ADDRESS_ANNOTATION = 'mezzo.dev/leader-address';

export interface LeaseCandidate {
  readonly name: string;
  readonly namespace: string;
  readonly identity: string;
  readonly address?: string | undefined;
  readonly leaseDurationMs: number;
}

/**
 * The lease for a new holder. Each change of holder increases the number of transitions, which is
 * the epoch.
 */
export function acquiredLease(
  held: Lease | undefined,
  candidate: LeaseCandidate,
  nowMs: number,
): Lease {
  const now = microTime(nowMs);
  const { [LEADER_ADDRESS_ANNOTATION]: _formerAddress, ...annotations } =
    held?.metadata.annotations ?? {};
  return {
    ...held,
    metadata: {
      ...(held?.metadata ?? { name: candidate.name, namespace: candidate.namespace }),
      annotations: {
        ...annotations,
        ...(candidate.address !== undefined && { [LEADER_ADDRESS_ANNOTATION]: candidate.address }),
      },
    },
    spec: {
      ...held?.spec,
      holderIdentity: candidate.identity,
      leaseDurationSeconds: Math.ceil(candidate.leaseDurationMs / 1000),
      acquireTime: now,
      renewTime: now,
      leaseTransitions: (held?.spec?.leaseTransitions ?? 0) + 1,
    },
  };
}

/**
 * The lease of a working leader, which another process has claimed. The leader can no longer renew
 * it. Its term and its epoch go on until the claimant acquires the lease, for which standbys leave time.
 */
export function claimedLease(held: Lease, candidate: LeaseCandidate): Lease {
  const seconds = held.spec?.leaseDurationSeconds ?? Math.ceil(candidate.leaseDurationMs / 1000);
  const spec = {
    ...held.spec,
    holderIdentity: candidate.identity,
    leaseDurationSeconds: 2 * seconds,
  };
  return { ...held, spec };
}

export function renewedLease(held: Lease, nowMs: number): Lease {
  return { ...held, spec: { ...held.spec, renewTime: microTime(nowMs) } };
}

/** Returns the lease with these annotations added. Other annotations are kept. */
export function notedLease(lease: Lease, notes: Readonly<Record<string, string>>): Lease {
  const annotations = { ...lease.metadata.annotations, ...notes };
  return { ...lease, metadata: { ...lease.metadata, annotations } };
}

/**
 * The lease without a holder, so that others can take it immediately. Source: client-go
 * `LeaderElector.release`.
 */
export function releasedLease(held: Lease, nowMs: number): Lease {
  const { holderIdentity: _holder, ...spec } = held.spec ?? {};
  return { ...held, spec: { ...spec, leaseDurationSeconds: 1, renewTime: microTime(nowMs) } };
}

/**
 * Estimates how far the clock of the lease's holder is behind ours. A renewal that is new in one
 * read happened after the read before it. If its timestamp lies outside those two reads, the clocks
 * differ by at least that much.
 */
export class HolderClock {
  #last: { readonly renewTime: string | undefined; readonly readMs: number } | undefined;
  #behindMs = 0;

  /** `read` is when the request was sent and answered, by our wall clock. */
  see({ spec }: Lease, read: { readonly sentMs: number; readonly answeredMs: number }): void {
    const renewedMs = Date.parse(spec?.renewTime ?? '');
    const last = this.#last;
    this.#last = { renewTime: spec?.renewTime, readMs: read.sentMs };
    if (last === undefined || last.renewTime === spec?.renewTime || Number.isNaN(renewedMs)) return;
    this.#behindMs = Math.min(Math.max(0, last.readMs - renewedMs), read.answeredMs - renewedMs);
  }

  behindMs(): number {
    return this.#behindMs;
  }
}

/** True if its holder has ended its term. A lease from which a person took the holder is not released. */
export const isReleased = (lease: Lease | undefined): boolean =>
  !lease?.spec?.holderIdentity && lease?.spec?.leaseDurationSeconds === 1;

/**
 * Decides when another process's lease may be taken. That is allowed once the lease has not changed
 * for its full duration, measured by our monotonic clock. The timestamps in the lease come from the
 * holder's clock, so they are never compared with ours.
 */
export class LeaseObserver {
  #record = '';
  #changedAtMs = 0;
  #durationMs = 0;

  see(lease: Lease, nowMs: number, defaultDurationMs: number): void {
    const record = JSON.stringify([lease.metadata.uid, lease.spec]);
    if (record === this.#record) return;
    this.#record = record;
    this.#changedAtMs = nowMs;
    const seconds = lease.spec?.leaseDurationSeconds;
    this.#durationMs = seconds === undefined ? defaultDurationMs : seconds * 1000;
  }

  expiryMs(): number {
    return this.#changedAtMs + this.#durationMs;
  }
}
