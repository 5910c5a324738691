import {
  type Taint,
  type Toleration,
  tolerates,
  untolerated,
} from '../../../../common/model/taints.ts';
import type {
  DeviceChoice,
  DeviceClass,
  DevicePlace,
  DeviceRequest,
  ResourceClaim,
} from '../../../../common/schema/kubeObjects.ts';
import { type Device, driverOf, takenBy } from '../../capacity/devices/devices.ts';
import { matchesNode } from '../../placement/podRules/nodeSelector.ts';

/** A node's name and labels. They determine which devices the node can use. */
export interface DeviceNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface Choice {
  /** Undefined if the device class does not select a single driver. */
  readonly driver: string | undefined;
  readonly count: number;
  readonly tolerations: readonly Toleration[];
}

const isOfDriver = ({ driver }: Choice, device: Device): boolean =>
  driver === undefined || device.driver === driver;

/**
 * Estimates how many tasks could get their devices, counting devices by driver. The other
 * conditions of a DeviceClass are CEL expressions that only kube-scheduler evaluates, so the result
 * is an upper bound.
 */
export class DeviceRoom {
  readonly #devices: readonly Device[];
  /** Devices keyed by node name. Devices that are not local to one node are under `undefined`. */
  readonly #byNode: ReadonlyMap<string | undefined, readonly Device[]>;
  readonly #taken: ReadonlySet<string>;
  /** The alternatives of each request. Any single alternative satisfies the request. */
  readonly #needs: readonly (readonly Choice[])[];

  /**
   * `requests` are the device requests of one task. `claims` are all ResourceClaims in the cluster.
   */
  constructor(
    devices: readonly Device[],
    claims: readonly ResourceClaim[],
    requests: readonly DeviceRequest[],
    classes: ReadonlyMap<string, DeviceClass>,
  ) {
    this.#devices = devices;
    this.#byNode = Map.groupBy(this.#devices, (device) => device.place.nodeName);
    this.#taken = new Set(claims.flatMap(takenBy));
    this.#needs = requests.flatMap((request) => needOf(request, classes));
  }

  /**
   * Returns how many tasks could get devices on the node, or in the whole cluster if `node` is
   * undefined. With `isFree`, devices already allocated to claims are excluded.
   */
  tasksOn(node: DeviceNode | undefined, isFree: boolean): number {
    const here = (node === undefined ? this.#devices : this.#devicesOn(node)).filter(
      (device) => !isFree || device.isShared || !this.#taken.has(device.id),
    );
    const tasksBy = (choice: Choice): number => {
      const found = here.filter(
        (device) => isOfDriver(choice, device) && tolerates(choice.tolerations, device.taints),
      );
      return Math.floor(found.length / choice.count);
    };
    const fixed = this.#needs.filter((choices) => choices.length === 1).flat();
    const ofSums = [...Map.groupBy(fixed, ({ driver }) => driver)].map(([driver, choices]) =>
      tasksBy({
        driver,
        count: choices.reduce((sum, { count }) => sum + count, 0),
        tolerations: choices.flatMap(({ tolerations }) => tolerations),
      }),
    );
    return Math.min(...ofSums, ...this.#needs.map((choices) => Math.max(...choices.map(tasksBy))));
  }

  /** Returns a taint that keeps a device from the task: on the node, or anywhere if `node` is undefined. */
  taintOn(node: DeviceNode | undefined): Taint | undefined {
    const choices = this.#needs.flat();
    return (node === undefined ? this.#devices : this.#devicesOn(node))
      .filter(({ taints }) => taints.length > 0)
      .flatMap((device) =>
        choices
          .filter((choice) => isOfDriver(choice, device))
          .flatMap(({ tolerations }) => untolerated(tolerations, device.taints) ?? []),
      )[0];
  }

  #devicesOn(node: DeviceNode): readonly Device[] {
    const own = this.#byNode.get(node.name) ?? [];
    const others = this.#byNode.get(undefined) ?? [];
    return [...own, ...others.filter(({ place }) => isWithin(place, node))];
  }
}

const isWithin = ({ allNodes, nodeSelector }: DevicePlace, node: DeviceNode): boolean =>
  allNodes === true ||
  (nodeSelector !== undefined && matchesNode(nodeSelector.nodeSelectorTerms, node));

/**
 * Returns the alternatives that can satisfy a request. Returns an empty list for an admin-access
 * request, because it takes no device away from other claims.
 */
export function needOf(
  { exactly, firstAvailable = [] }: DeviceRequest,
  classes: ReadonlyMap<string, DeviceClass>,
): readonly (readonly Choice[])[] {
  if (exactly?.adminAccess === true) return [];
  const choices = exactly === undefined ? firstAvailable : [exactly];
  return choices.length === 0 ? [] : [choices.map((choice) => choiceOf(choice, classes))];
}

function choiceOf(choice: DeviceChoice, classes: ReadonlyMap<string, DeviceClass>): Choice {
  const { deviceClassName, selectors, allocationMode, count = 1, tolerations = [] } = choice;
  const driver = driverOf(classes.get(deviceClassName)?.spec.selectors) ?? driverOf(selectors);
  return { driver, count: allocationMode === 'All' ? 1 : count, tolerations };
}
