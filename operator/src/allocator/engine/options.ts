import type { AllocateOptions } from '../types.ts';

/**
 * Engine options. The operator sets only the fields from `AllocateOptions`; tests also use the
 * others.
 */
export interface EngineOptions
  extends Pick<AllocateOptions, 'mode' | 'minAllocatable' | 'fairnessExclude'> {
  /**
   * Sorter for the whole role tree. `random` shuffles all levels together, as Mesos does, and
   * ignores per-role settings.
   */
  readonly sorter: 'drf' | 'random';
  /** `bestFit`: fullest agent first. */
  readonly agentOrder: 'random' | 'bestFit';
}

/** Builds the engine options, with the same defaults as Mesos. */
export function engineOptionsOf(options: Omit<AllocateOptions, 'nowMs' | 'seed'>): EngineOptions {
  return {
    mode: options.mode,
    minAllocatable: options.minAllocatable,
    fairnessExclude: options.fairnessExclude,
    sorter: 'drf',
    agentOrder: 'random',
  };
}
