import { devicesIn, type Resources, sizeKey } from './resources.ts';

/** A node's device gets no new tasks for a time, because its kubelet has rejected their Pods. */
export interface DevicePause {
  readonly resource: string;
  /** The number of pauses in a row. Each lasts twice as long as the one before. */
  readonly count: number;
  readonly until: string;
}

/** What follows from the Pods that a node has rejected. */
export interface DeviceFaults {
  readonly paused: readonly DevicePause[];
  /** The pauses that are over. The kubelet's answer to the next Pod ends or repeats them. */
  readonly onTrial: readonly DevicePause[];
  /** The `sizeKey` of each amount of devices that the node rejects, perhaps because it is invalid. */
  readonly rejectedSizes: readonly string[];
  /** The frameworks whose own Pods the node rejects in this way. They are not offered its devices. */
  readonly rejectedFrameworks: readonly string[];
}

export const usesAnyOf = (pauses: readonly DevicePause[], size: Resources): boolean =>
  pauses.some(({ resource }) => resource in size);

/** True if a node with these faults gets no task of this size now. */
export const isPausedFor = (faults: DeviceFaults | undefined, size: Resources): boolean =>
  faults !== undefined &&
  (usesAnyOf(faults.paused, size) || faults.rejectedSizes.includes(sizeKey(devicesIn(size))));
