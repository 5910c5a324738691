import { memoize } from '../../../common/model/memo.ts';
import { amountOf, isDevice, type Resources } from '../../../common/model/resources.ts';
import type { Tallies } from '../capacity/sums.ts';
import { isGpu } from './scarceDevices.ts';

const MAX_SIZES = 32;

/** A size of the running tasks that have devices. */
export interface CommonSize {
  readonly amounts: readonly (readonly [name: string, amount: number])[];
  /** The name of the main device, such as `gpus`. */
  readonly device: string;
  /** The amount of `device` in one task. */
  readonly devices: number;
  readonly tasks: number;
}

/** Returns the device by which a task is packed. GPUs go before other devices, such as network cards. */
export function mainDeviceOf(size: Resources): string | undefined {
  const names = devicesOf(size);
  return names.find(isGpu) ?? names[0];
}

const devicesOf = memoize((size: Resources) => Object.keys(size).filter(isDevice).sort());

/**
 * Returns the sizes whose running tasks hold the most devices in all. Placement prefers the nodes
 * on which a new task leaves the most devices usable for tasks of these sizes.
 * Input: for each size, the number of its tasks and the sum of their resources.
 */
export function decideCommonSizes(bySize: Tallies): readonly CommonSize[] {
  const sizes = [...bySize.keys()].sort().map((key): CommonSize => {
    const { tasks, allocated } = bySize.of(key);
    const device = mainDeviceOf(allocated) ?? '';
    const amounts = Object.entries(allocated).map(([name, sum]) => [name, sum / tasks] as const);
    return { amounts, device, devices: amountOf(allocated, device) / tasks, tasks };
  });
  return sizes
    .sort((left, right) => right.tasks * right.devices - left.tasks * left.devices)
    .slice(0, MAX_SIZES);
}
