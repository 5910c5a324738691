// A guarantee covers a task only if it lists the task's devices, so that a guarantee of CPUs takes no
// GPUs. That alone would also shut out a virtual machine that requests one of a node's 1,000 units of
// /dev/kvm, although nobody has to give one up. So only a device that is short must be listed.
// Shortage follows from the demand, and not from what runs, so no eviction changes it.

import { amountOf, devicesIn, isEmpty, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { RoleSpec } from '../allocator/types.ts';
import type { Bound } from './taskClasses.ts';

interface Branch {
  readonly demand: Bound;
}

/** The part of `Entitlements` that says what is wanted, and what there is. */
interface Division {
  readonly input: {
    readonly roles: readonly RoleSpec[];
    readonly shortDevices?: readonly string[];
  };
  readonly tree: {
    readonly tops: readonly Branch[];
    readonly branches: ReadonlyMap<string, Branch>;
  };
  readonly usable: Bound;
}

/** Returns the devices of which all roles together want more than there is to divide. */
export function shortDevices({ tree, usable }: Division): readonly string[] {
  const wanted = sumOf(tree.tops.map(({ demand }) => demand));
  return Object.keys(devicesIn(usable)).filter(
    (device) => amountOf(wanted, device) > amountOf(usable, device),
  );
}

/**
 * Returns a guarantee of `role` that also lists, without a bound, each device that is not short. A
 * device is short for a role also if the demand reaches a limit of that role or of an ancestor.
 */
export function withAmpleDevices(division: Division, role: string, guarantee: Bound): Bound {
  const { input, tree, usable } = division;
  const devices = isEmpty(guarantee) ? [] : Object.keys(devicesIn(usable));
  if (devices.every((device) => device in guarantee)) return guarantee;
  const short = input.shortDevices ?? shortDevices(division);
  const isAtLimit = (path: string, device: string): boolean =>
    amountOf(tree.branches.get(path)?.demand ?? {}, device) >=
    (specsByPath(input.roles).get(path)?.limits[device] ?? Infinity);
  const isShort = (device: string): boolean =>
    short.includes(device) || pathAndAncestors(role).some((path) => isAtLimit(path, device));
  const ample = devices.filter((device) => !isShort(device));
  return { ...Object.fromEntries(ample.map((device) => [device, Infinity])), ...guarantee };
}
