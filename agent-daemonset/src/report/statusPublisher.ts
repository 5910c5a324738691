import type { Clock } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { LendingLimit } from '../../../common/schema/lendingLimit.ts';
import { AGENTS, type AgentObject, API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import type { HardwareInventory } from '../inventory/types.ts';
import type { Backoff } from './backoff.ts';
import { decideStatusWrite, type WrittenFigures } from './decideStatusWrite.ts';

/** The agent's part of the Agent object's status. */
export interface AgentFigures {
  readonly hardware: HardwareInventory;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  /** The bound that limits revocable CPU, or the reason why none is lent. */
  readonly limitedBy: LendingLimit;
  /** Whether the node's actuator can limit any borrower. */
  readonly limitsBorrowers?: boolean;
  /** Time of the sample, wall clock. */
  readonly observedAtMs: number;
}

/** Learned state of an estimator, as text. */
export interface LearnedState {
  restore(text: string | undefined): void;
  save(): string;
}

export type StatusWriteOutcome = 'written' | 'hardwareWritten' | 'absent' | 'failed' | 'skipped';

export interface StatusPublisherOptions {
  readonly kube: Pick<KubeApi, 'patch'>;
  readonly clock: Clock;
  readonly backoff: Backoff;
  readonly log: Logger;
  readonly node: string;
  readonly onOutcome: (outcome: StatusWriteOutcome) => void;
  /**
   * The estimators' learned state, keyed by status field. It is restored once from the Agent
   * object, and then saved there periodically.
   */
  readonly learned: {
    readonly cpuRises: LearnedState;
    /** Absent if memory lending is disabled. */
    readonly memoryRises?: LearnedState | undefined;
  };
}

/** Field manager for `status.hardware`. */
export const HARDWARE_FIELD_MANAGER = 'mezzo-agent';
/**
 * Field manager for `status.revocable` and `status.agentHeartbeat`. It is separate so that these
 * writes can omit the large inventory.
 */
export const USAGE_FIELD_MANAGER = 'mezzo-agent-usage';
/**
 * Field manager for `status.cpuRises` and `status.memoryRises`, which are written far less often.
 */
export const LEARNED_FIELD_MANAGER = 'mezzo-agent-learned';

const CALL_TIMEOUT_MS = 10_000;
/** The delay before a refused inventory is sent again. */
const HARDWARE_INTERVAL_MS = 60_000;
/** Time between writes of the learned state. A restart loses at most this much history. */
const LEARNED_INTERVAL_MS = 600_000;

/**
 * Maintains the node agent's part of the Agent object's status, using server-side apply.
 *
 * Guarantees: one write at a time, and only when `decideStatusWrite` requires it. The inventory is
 * written only if the response to the usage write shows a different inventory hash. That happens
 * after the object is recreated, for example, but not after a plain restart. Needs only `patch`
 * permission on `agents/status`.
 * Errors: none; the next call retries after a back-off.
 */
export class StatusPublisher {
  readonly #options: StatusPublisherOptions;
  #written: WrittenFigures | undefined;
  #hardwareTriedMs: number | undefined;
  #learnedMs: number | undefined;
  #writing = false;

  constructor(options: StatusPublisherOptions) {
    this.#options = options;
  }

  async offer(figures: AgentFigures, signal: AbortSignal): Promise<void> {
    const { clock, backoff, onOutcome } = this.#options;
    const nowMs = clock.monotonicMs();
    if (decideStatusWrite(this.#written, figures, nowMs) === undefined) return;
    if (this.#writing || !backoff.ready) {
      onOutcome('skipped');
      return;
    }
    this.#writing = true;
    try {
      const storedStatus = await this.#writeUsage(figures, signal);
      this.#written = { ...figures, monotonicMs: nowMs };
      onOutcome('written');
      backoff.succeeded();
      await this.#maybeWriteHardware(figures.hardware, storedStatus?.hardware?.hash, signal);
      await this.#keepLearned(storedStatus, nowMs, signal);
    } catch (error) {
      if (!signal.aborted) this.#noteFailure(error);
    } finally {
      this.#writing = false;
    }
  }

  /** Writes the usage fields and returns the object's resulting status. */
  async #writeUsage(figures: AgentFigures, signal: AbortSignal): Promise<AgentObject['status']> {
    const observedAt = new Date(figures.observedAtMs).toISOString();
    const { cpuMillis, memoryBytes, limitedBy, limitsBorrowers } = figures;
    const revocable = { cpuMillis, memoryBytes, observedAt, limitedBy };
    const agent = await this.#apply(
      USAGE_FIELD_MANAGER,
      {
        revocable: limitsBorrowers === true ? { ...revocable, limitsBorrowers } : revocable,
        agentHeartbeat: observedAt,
      },
      signal,
    );
    return agent.status;
  }

  async #keepLearned(
    storedStatus: AgentObject['status'],
    nowMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { cpuRises, memoryRises } = this.#options.learned;
    const sinceMs = this.#learnedMs === undefined ? undefined : nowMs - this.#learnedMs;
    if (sinceMs !== undefined && sinceMs < LEARNED_INTERVAL_MS) return;
    this.#learnedMs = nowMs;
    if (sinceMs === undefined) {
      cpuRises.restore(storedStatus?.cpuRises);
      memoryRises?.restore(storedStatus?.memoryRises);
      return;
    }
    const status = {
      cpuRises: cpuRises.save(),
      ...(memoryRises === undefined ? {} : { memoryRises: memoryRises.save() }),
    };
    await this.#apply(LEARNED_FIELD_MANAGER, status, signal);
  }

  async #maybeWriteHardware(
    hardware: HardwareInventory,
    storedHash: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    if (storedHash === hardware.hash) return;
    const nowMs = this.#options.clock.monotonicMs();
    const sinceMs = nowMs - (this.#hardwareTriedMs ?? -Infinity);
    if (sinceMs < HARDWARE_INTERVAL_MS) return;
    this.#hardwareTriedMs = nowMs;
    const { log, node, onOutcome } = this.#options;
    try {
      await this.#apply(HARDWARE_FIELD_MANAGER, { hardware }, signal);
      onOutcome('hardwareWritten');
      log.info('hardware inventory written', { node, hash: hardware.hash });
    } catch (error) {
      // The inventory has its own back-off, because a rejected inventory must not delay the more
      // urgent usage updates.
      if (signal.aborted) return;
      onOutcome('failed');
      log.warn('hardware inventory not written', { node, error });
    }
  }

  #apply(
    fieldManager: string,
    status: NonNullable<AgentObject['status']>,
    signal: AbortSignal,
  ): Promise<AgentObject> {
    const { kube, node } = this.#options;
    const body = { apiVersion: API_VERSION, kind: 'Agent', metadata: { name: node }, status };
    return kube.patch<AgentObject>(AGENTS, { name: node }, 'apply', body, {
      subresource: 'status',
      fieldManager,
      force: true,
      signal: AbortSignal.any([signal, AbortSignal.timeout(CALL_TIMEOUT_MS)]),
    });
  }

  #noteFailure(error: unknown): void {
    const { backoff, log, node, onOutcome } = this.#options;
    const retryInMs = backoff.failed(isKubeError(error) ? error.retryAfterMs : undefined);
    if (isKubeError(error, 'notFound')) {
      onOutcome('absent');
      log.debug('no Agent object yet; the operator creates it', { node, retryInMs });
      return;
    }
    onOutcome('failed');
    log.warn('status of the Agent object not written', { node, error, retryInMs });
  }
}
