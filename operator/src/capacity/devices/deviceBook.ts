import { keyOf } from '../../../../common/model/keys.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { amountOf, fits, max, type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { ObjectKey } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type {
  DeviceClass,
  Node,
  Pod,
  ResourceClaim,
  ResourceSlice,
} from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { type Cache, type CacheReader, versionsIn } from '../../runtime/cache.ts';
import type { CountedDevices } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { annotatedResources, chargedTaskOf } from '../../tasks/taskView.ts';
import { advertisedCapacity } from '../agents.ts';
import { hasEnded } from '../ledger.ts';
import { withStatus } from '../withStatus.ts';
import { devicesOf, driverOf, ONE_DEVICE, takenBy } from './devices.ts';

export const SLICE_INDEXERS = {
  node: (slice: ResourceSlice) => [
    ...new Set(devicesOf([slice]).flatMap(({ place }) => place.nodeName ?? [])),
  ],
  device: (slice: ResourceSlice) => devicesOf([slice]).map(({ id }) => id),
};
export const CLAIM_INDEXERS = { device: takenBy };

interface DeviceSources extends Omit<CountedDevices, 'byDriver'> {
  readonly log: Logger;
  readonly nodes: Cache<Node>;
  readonly pods: Cache<Pod>;
  readonly classes: CacheReader<DeviceClass>;
}

interface NodeDevice {
  readonly resource: string;
  readonly claim: ResourceClaim | undefined;
}

/**
 * With Dynamic Resource Allocation, Pods get devices such as GPUs through ResourceClaims, and
 * neither a node's allocatable resources nor a Pod's requests show them. This class adds such
 * devices to the cached Nodes and Pods, so that the rest of the operator counts them like any other
 * resource.
 * Does not: write to Kubernetes; count devices that several nodes or several claims can use.
 */
export class DeviceBook {
  readonly counted: CountedDevices;
  /** The resource, such as `gpus`, as which the devices of each driver count. */
  readonly #byDriver = new Map<string, string>();
  readonly #sources: DeviceSources;

  constructor(sources: DeviceSources) {
    const { byClass, classes, slices, claims, pods, nodes } = sources;
    this.#sources = sources;
    this.counted = { ...sources, byDriver: this.#byDriver };
    classes.subscribe(({ object }) => {
      if (!Object.hasOwn(byClass, object.metadata.name)) return;
      this.#readDrivers();
      this.#revise(slices.list());
    });
    slices.subscribe((event) => this.#revise(versionsIn(event).flatMap((slice) => slice ?? [])));
    claims.subscribe((event) => {
      const ids = versionsIn(event).flatMap((claim) => (claim ? takenBy(claim) : []));
      this.#revise(ids.flatMap((id) => slices.byIndex('device', id)));
    });
    pods.subscribe(({ object }) => {
      if (object.spec.resourceClaims === undefined) return;
      // A running Pod may have become a guest.
      pods.revise(keyOf(object), this.withCharge);
      nodes.revise({ name: agentOfPod(object) ?? '' }, this.withCapacity);
    });
  }

  /** Returns the node with a current `status.devicesByClaim`; the same object if nothing changed. */
  readonly withCapacity = (node: Node): Node => {
    const advertised = advertisedCapacity(node);
    // If a device plugin advertises the resource too, it means the same devices, which must not
    // count twice.
    const devices = this.#devicesOn(node.metadata.name).filter(
      ({ resource }) => amountOf(advertised, resource) === 0,
    );
    const foreign = devices.filter((device) => this.#isForeign(device));
    const amounts = { total: amountsOf(devices), foreign: amountsOf(foreign) };
    return withStatus(node, 'devicesByClaim', devices.length === 0 ? undefined : amounts);
  };

  /**
   * Charges a task for the devices that it holds beyond its annotation. It may have started before
   * their class was mapped, or have a claim without a fixed count.
   */
  readonly withCharge = (pod: Pod): Pod => {
    if (pod.spec.resourceClaims === undefined || chargedTaskOf(pod) === undefined) return pod;
    const { metadata } = pod;
    const own = this.#devicesOn(agentOfPod(pod) ?? '').filter(({ claim }) =>
      claim?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid),
    );
    const held = amountsOf(own);
    const charged = annotatedResources(pod);
    if (fits(held, charged)) return pod;
    const text = JSON.stringify(formatResources(max(held, charged)));
    const annotations = { ...metadata.annotations, [ANNOTATION.resources]: text };
    return { ...pod, metadata: { ...metadata, annotations } };
  };

  /**
   * True if the device is in use, and no Pod's charge or request accounts for it.
   * - The claim of a Pod that has ended is about to be released, so its devices count as free.
   * - If a Pod names no claim, kube-scheduler has made one for its request, which the ledger
   *   counts.
   */
  #isForeign({ claim, resource }: NodeDevice): boolean {
    if (claim === undefined) return false;
    const owner = podKeyOf(claim);
    if (owner === undefined) return true;
    const pod = this.#sources.pods.get(owner);
    if (pod === undefined || hasEnded(pod) || chargedTaskOf(pod) !== undefined) return false;
    return pod.spec.resourceClaims !== undefined || amountOf(podRequests(pod), resource) === 0;
  }

  #devicesOn(node: string): readonly NodeDevice[] {
    return devicesOf(this.#sources.slices.byIndex('node', node)).flatMap(
      ({ id, driver, place, isShared }) => {
        const resource = this.#byDriver.get(driver);
        if (resource === undefined || isShared || place.nodeName !== node) return [];
        return { resource, claim: this.#sources.claims.byIndex('device', id)[0] };
      },
    );
  }

  /** Recounts the devices of these slices' nodes and their Pods. `revise` changes only a cache. */
  #revise(slices: readonly ResourceSlice[]): void {
    const { nodes, pods } = this.#sources;
    for (const name of new Set(slices.flatMap(SLICE_INDEXERS.node))) {
      for (const pod of pods.byIndex('node', name)) pods.revise(keyOf(pod), this.withCharge);
      nodes.revise({ name }, this.withCapacity);
    }
  }

  #readDrivers(): void {
    const { classes, log } = this.#sources;
    this.#byDriver.clear();
    for (const [name, resource] of Object.entries(this.#sources.byClass)) {
      const found = classes.get({ name });
      if (found === undefined) continue;
      const driver = driverOf(found.spec.selectors);
      const known = driver === undefined ? undefined : this.#byDriver.get(driver);
      const hasOtherResource = known !== undefined && known !== resource;
      if (driver !== undefined && !hasOtherResource) this.#byDriver.set(driver, resource);
      else
        log.warn(
          'an entry of --device-resources is ignored; its DeviceClass must select one driver with device.driver == "NAME", and a driver can have only one resource',
          { deviceClass: name, resource },
        );
    }
  }
}

const amountsOf = (devices: readonly NodeDevice[]): Resources =>
  sumOf(devices.map(({ resource }) => ({ [resource]: ONE_DEVICE })));

/** Returns the Pod for which a claim was made from a template. */
function podKeyOf({
  metadata: { namespace = '', ownerReferences },
}: ResourceClaim): ObjectKey | undefined {
  const owner = ownerReferences?.find(({ kind }) => kind === 'Pod');
  return owner && { namespace, name: owner.name };
}
