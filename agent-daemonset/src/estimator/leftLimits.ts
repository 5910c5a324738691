import type { Clock } from '../../../common/ports/clock.ts';
import { readLimit } from '../actuator/cpuLimit.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../usage/cgroupLayout.ts';
import type { LendingStatus } from './lendingStatusReader.ts';

/** Limits come from a time before this process, so there is no hurry. */
const CHECK_MS = 60_000;

/**
 * For a node without an actuator: forbids lending while Pods have the CPU limits of one that was removed. It lifts them when it ends,
 * but not if it was killed before that and never started again.
 */
export class LeftLimits implements LendingStatus {
  readonly #files: HostFiles;
  readonly #clock: Clock;
  readonly #paths: HostPaths;
  readonly #cgroupRoot: string;
  #checkedMs = -Infinity;
  #isAny = false;

  constructor(files: HostFiles, clock: Clock, paths: HostPaths, cgroupRoot: string) {
    this.#files = files;
    this.#clock = clock;
    this.#paths = paths;
    this.#cgroupRoot = cgroupRoot;
  }

  refusal(): 'limitsLeft' | undefined {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs >= CHECK_MS) {
      this.#checkedMs = nowMs;
      this.#isAny = this.#find();
    }
    return this.#isAny ? 'limitsLeft' : undefined;
  }

  figures(): undefined {
    return undefined;
  }

  #find(): boolean {
    const layout = findCgroupLayout(this.#files, this.#paths.sys, this.#cgroupRoot);
    if (layout === undefined) return false;
    return listPodCgroups(this.#files, layout).some(
      ({ qos, path }) =>
        qos === 'besteffort' && readLimit(this.#files, layout, path)?.kind === 'ours',
    );
  }
}
