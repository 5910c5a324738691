import { microTime } from '../../../common/model/timestamps.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi, ResourceRef } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import type { LeaderElection } from './leaderElection.ts';

/** Lease annotation with the time until which no Pod is deleted. */
const ANNOTATION = 'mezzo.dev/quarantined-until';

export interface QuarantineOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly quarantineMs: number;
  /**
   * Stores the quarantine on the lease for the next leader, which cannot detect the restore itself.
   */
  readonly lease: Pick<LeaderElection, 'note' | 'noted'>;
}

/** A period without Pod deletions after the API server was restored from a backup. */
export class Quarantine {
  readonly #options: QuarantineOptions;
  #untilMs = Number.NEGATIVE_INFINITY;
  /** The annotation as last read. */
  #noted: string | undefined;

  constructor(options: QuarantineOptions) {
    this.#options = options;
  }

  isOn(): boolean {
    return this.leftMs() > 0;
  }

  leftMs(): number {
    this.resume();
    return Math.max(this.#untilMs - this.#options.clock.monotonicMs(), 0);
  }

  begin(kind: string): void {
    const { clock, log, quarantineMs, lease } = this.#options;
    this.#untilMs = clock.monotonicMs() + quarantineMs;
    this.#noted = microTime(clock.nowMs() + quarantineMs);
    lease.note(ANNOTATION, this.#noted);
    log.error(
      'HistoryWentBackwards: the API server was restored from a backup; no tasks are killed during the quarantine',
      { kind, quarantineMs },
    );
  }

  /**
   * Resumes a quarantine that is recorded on the lease. A former leader, a standby or a user may
   * have recorded it.
   */
  resume(): void {
    const { clock, log, quarantineMs, lease } = this.#options;
    const noted = lease.noted(ANNOTATION);
    if (noted === undefined || noted === this.#noted) return;
    this.#noted = noted;
    const leftMs = Math.min(Date.parse(noted) - clock.nowMs(), quarantineMs);
    if (!(leftMs > 0)) return;
    this.#untilMs = Math.max(this.#untilMs, clock.monotonicMs() + leftMs);
    log.warn(
      'the API server was restored from a backup; no tasks are killed during the quarantine',
      { leftMs },
    );
  }
}

/**
 * A KubeApi that deletes no Pods while in quarantine. After etcd is restored, recently created jobs
 * may be missing, and deleting their Pods would stop healthy tasks.
 */
export function quarantinedApi(api: KubeApi, inQuarantine: () => boolean): KubeApi {
  const refusal = (what: string): OperatorError =>
    new OperatorError(
      'unavailable',
      `${what} not deleted: deletions are in quarantine because the API server was restored from a backup`,
    );
  const isPod = (ref: ResourceRef): boolean =>
    ref.plural === PODS.plural && ref.group === PODS.group;
  return {
    ...api,
    delete: (ref, key, options) =>
      isPod(ref) && inQuarantine()
        ? Promise.reject(refusal(`Pod ${key.name} is`))
        : api.delete(ref, key, options),
    deleteAll: (ref, which, options) =>
      isPod(ref) && inQuarantine()
        ? Promise.reject(refusal(`Pods of namespace ${which.namespace} are`))
        : api.deleteAll(ref, which, options),
    evict: (pod, options) =>
      inQuarantine() ? Promise.reject(refusal(`Pod ${pod.name} is`)) : api.evict(pod, options),
  };
}
