import type { Clock } from '../../../common/ports/clock.ts';
import { limitOnPod } from '../actuator/cpuLimit.ts';
import type { HostPaths } from '../inventory/types.ts';
import type { HostFiles } from '../ports/hostFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../usage/cgroupLayout.ts';
import type { LendingStatus } from './lendingStatusReader.ts';

/**
 * Interval between checks. It can be long, because any leftover limit was set before this process
 * started.
 */
const CHECK_MS = 60_000;

/**
 * Lending status for a node without an actuator. Forbids lending while Pods still have CPU limits
 * set by a removed actuator. An actuator lifts its limits on exit, but the limits remain if the
 * actuator was killed and never restarted.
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
      (pod) => limitOnPod(this.#files, layout, pod) !== undefined,
    );
  }
}
