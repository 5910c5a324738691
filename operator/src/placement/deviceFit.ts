import type { TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import {
  amountOf,
  isDevice,
  NO_RESOURCES,
  type Resources,
} from '../../../common/model/resources.ts';
import { type CommonSize, mainDeviceOf } from './commonSizes.ts';
import type { Host } from './fitChecks.ts';
import { isGpu, type ScarceDevices } from './scarceDevices.ts';

/** A task that needs all devices of an agent may come although none runs now. It has this weight. */
const WHOLE_AGENT_WEIGHT = 0.1;

/**
 * The numbers are compared in order, and lower is better. `lost` and `left` are 0 on a host without
 * devices. The caller may append the rank of the host's topology domain.
 */
export type DeviceFit = readonly [lost: number, left: number, ...domainRank: number[]];

/**
 * Ranks a host by its devices. `lost` is the amount of devices that tasks of the common sizes can no
 * longer use there once the task is placed. `left` is the amount of the task's device that stays free.
 *
 * Example: most tasks need 1 GPU and 8 CPUs. A task of 1 GPU and 24 CPUs loses 3 GPUs on a host
 * with 4 GPUs and 32 CPUs free, and only its own on a host with 4 GPUs and 64 CPUs.
 * Source: Weng et al., "Beware of Fragmentation", USENIX ATC 2023.
 */
export function deviceFit(host: Host, group: TaskGroup, sizes: readonly CommonSize[]): DeviceFit {
  const free = host.resources;
  let lost = 0;
  let tasks = 0;
  for (const size of sizes) {
    if (free[size.device] === undefined) continue;
    const fewer = countFitting(size, free) - countFitting(size, free, group.resources);
    lost += size.tasks * size.devices * fewer;
    tasks += size.tasks;
  }
  const left = devicesLeft(host, group);
  const broken = breaksWholeAgent(host, group) ? left : 0;
  const averageLost = tasks === 0 ? 0 : lost / tasks;
  return [averageLost + WHOLE_AGENT_WEIGHT * broken, left];
}

function countFitting({ amounts }: CommonSize, free: Resources, taken = NO_RESOURCES): number {
  let count = Number.POSITIVE_INFINITY;
  for (const [name, amount] of amounts)
    count = Math.min(count, (amountOf(free, name) - amountOf(taken, name)) / amount);
  return Math.max(0, Math.floor(count));
}

function devicesLeft(host: Host, { resources }: TaskGroup): number {
  const device = mainDeviceOf(resources);
  return device === undefined ? 0 : amountOf(host.resources, device) - amountOf(resources, device);
}

/** True if all of the agent's devices are free, and the task would take only some. */
export function breaksWholeAgent(host: Host, group: TaskGroup): boolean {
  const device = mainDeviceOf(group.resources) ?? '';
  return devicesLeft(host, group) > 0 && host.resources[device] === host.agent.total?.[device];
}

const namesIn = memoize((scarce: ScarceDevices) => new Set([...scarce.values()].flat()));

/**
 * True for a service that needs GPUs or other scarce devices. Spreading it over all agents would
 * leave none whole, so it spreads over only two, and then packs. A common device, such as a cloud's
 * network interface, is not worth that loss of availability.
 */
export function isPackedService(group: TaskGroup, scarce: ScarceDevices | undefined): boolean {
  const isValuable = (name: string): boolean =>
    isDevice(name) &&
    (isGpu(name) ||
      name.startsWith('nvidia.com/mig-') ||
      (scarce !== undefined && namesIn(scarce).has(name)));
  return group.spread === true && Object.keys(group.resources).some(isValuable);
}
