// Reads the objects of Dynamic Resource Allocation: which devices exist, which of them a
// ResourceClaim has taken, and which driver a DeviceClass selects. A "pool" here is a driver's pool
// of devices.

import type { Taint } from '../../../../common/model/taints.ts';
import type {
  DeviceChoice,
  DevicePlace,
  DeviceTaint,
  DeviceTaintRule,
  ResourceClaim,
  ResourceSlice,
} from '../../../../common/schema/kubeObjects.ts';

export interface Device {
  readonly id: string;
  readonly driver: string;
  readonly place: DevicePlace;
  /** True if any number of claims may use the device. */
  readonly isShared: boolean;
  /** The taints that a request must tolerate to get the device. */
  readonly taints: readonly Taint[];
}

/** Kubernetes says that every other effect, known or not, is only informative. */
const isBlocking = (taint: DeviceTaint): taint is Taint =>
  taint.effect === 'NoSchedule' || taint.effect === 'NoExecute';

const SELECTOR_FIELDS = ['driver', 'pool', 'device'] as const;
type DeviceName = Record<(typeof SELECTOR_FIELDS)[number], string>;

/** Returns the taints of the rules that select a device. An unset field of a selector matches all. */
const taintsByRules = (rules: readonly DeviceTaintRule[], name: DeviceName) =>
  rules.flatMap(({ spec: { deviceSelector: selector, taint } }) => {
    if (!selector) return [];
    const isSelected = SELECTOR_FIELDS.every(
      (field) => selector[field] === undefined || selector[field] === name[field],
    );
    return isSelected ? taint : [];
  });

/** Returns the devices of the newest generation of each pool. */
export function devicesOf(
  slices: readonly ResourceSlice[],
  rules: readonly DeviceTaintRule[] = [],
): readonly Device[] {
  const newest = new Map<string, number>();
  const poolOf = ({ spec: { driver, pool } }: ResourceSlice): string => `${driver}/${pool.name}`;
  for (const slice of slices) {
    const { generation } = slice.spec.pool;
    newest.set(poolOf(slice), Math.max(generation, newest.get(poolOf(slice)) ?? generation));
  }
  return slices
    .filter((slice) => slice.spec.pool.generation === newest.get(poolOf(slice)))
    .flatMap((slice) => {
      const { driver, pool, devices = [], perDeviceNodeSelection } = slice.spec;
      return devices.map((device) => ({
        id: `${poolOf(slice)}/${device.name}`,
        driver,
        place: perDeviceNodeSelection === true ? device : slice.spec,
        isShared: device.allowMultipleAllocations === true,
        taints: [
          ...(device.taints ?? []),
          ...taintsByRules(rules, { driver, pool: pool.name, device: device.name }),
        ].filter(isBlocking),
      }));
    });
}

/** Returns the ids of the devices that a claim takes from other claims. */
export const takenBy = ({ status }: ResourceClaim): readonly string[] =>
  (status?.allocation?.devices?.results ?? [])
    .filter((result) => result.adminAccess !== true)
    .map(({ driver, pool, device }) => `${driver}/${pool}/${device}`);

const DRIVER = /\bdevice\.driver\s*==\s*(["'])(?<driver>[^"']+)\1/;

/** Returns the driver of all devices that match the selectors; undefined if they name none. */
export const driverOf = (selectors: DeviceChoice['selectors'] = []): string | undefined =>
  selectors
    .map(({ cel }) => cel?.expression ?? '')
    // Skip expressions with alternatives or negation, because a device may match them even if it
    // belongs to another driver.
    .filter((expression) => !/\|\||\?|!/.test(expression))
    .map((expression) => DRIVER.exec(expression)?.groups?.['driver'])
    .find(Boolean);

/** The amount of its resource that one device counts as. Amounts are in thousandths. */
export const ONE_DEVICE = 1_000;

/** The attribute of agents that provide this resource only to claims. */
export const claimOnlyAttribute = (resource: string): string => `mezzo.dev/by-claim:${resource}`;
