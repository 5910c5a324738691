import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { FROM_KUBE, mezzoNameOf } from '../../../common/schema/quantity.ts';
import type { Cache } from '../runtime/cache.ts';
import type { World } from '../runtime/world.ts';
import { annotatedResources, REVOCABLE_CPU, REVOCABLE_MEMORY } from '../tasks/taskView.ts';

/** The index of the Pods that request an unknown resource, and the only key in that index. */
const PARTLY_COUNTED = 'partlyCounted';

export const RESOURCE_NAME_INDEXERS = {
  [PARTLY_COUNTED]: ({ countedNames }: Pod) => (countedNames === undefined ? [] : [PARTLY_COUNTED]),
};

/**
 * The resources that exist: those that a node has listed, or a Quota has named, since the operator
 * started. A Pod on a node counts with these only.
 *
 * The kubelet ignores an extended resource that its node lacks, so anybody can run a Pod with
 * 50,000 invented names. Each would become a column of the allocator and an entry of the usage
 * history, and both outlast the Pod. No node's room and no limit depends on such a name.
 */
export class ResourceNames {
  readonly #known: Set<string>;

  /** `ofDevices` are the resources that a Pod is charged for the devices of its ResourceClaims. */
  constructor(ofDevices: readonly string[]) {
    const own = [...FROM_KUBE.values(), REVOCABLE_CPU, REVOCABLE_MEMORY];
    this.#known = new Set([...own, ...ofDevices.map(mezzoNameOf)]);
  }

  /** Sets `countedNames` to the Pod's known names, or unsets it if all of its names are known. */
  readonly withCountedNames = (pod: Pod): Pod => {
    const names = [...Object.keys(podRequests(pod)), ...Object.keys(annotatedResources(pod))];
    const known = names.filter((name) => this.#known.has(name));
    const countedNames = known.length === names.length ? undefined : known;
    return equalJson(countedNames, pod.countedNames) ? pod : { ...pod, countedNames };
  };

  /** Learns the names of nodes and Quotas, and revises the Pods that have waited for a name. */
  follow({ nodes, quotas }: Pick<World, 'nodes' | 'quotas'>, pods: Cache<Pod>): void {
    const learn = (maps: readonly (object | undefined)[]): void => {
      const before = this.#known.size;
      for (const amounts of maps) for (const name in amounts) this.#known.add(mezzoNameOf(name));
      if (this.#known.size === before) return;
      for (const pod of pods.byIndex(PARTLY_COUNTED, PARTLY_COUNTED))
        pods.revise(keyOf(pod), this.withCountedNames);
    };
    nodes.subscribe(({ object }) => learn([object.status?.allocatable]));
    quotas.subscribe(({ object }) => learn(amountsIn(object)));
  }
}

/** Includes `status.inEffect`, whose amounts still apply if the Quota's new spec was refused. */
const amountsIn = ({ spec, status }: QuotaObject) =>
  [spec, status?.inEffect ?? {}]
    .flatMap((terms: Terms) => [terms, ...(terms.tierLimits ?? []), ...(terms.pools ?? [])])
    .flatMap(({ guarantees, limits }) => [guarantees, limits]);

interface Terms {
  readonly guarantees?: object | undefined;
  readonly limits?: object | undefined;
  readonly tierLimits?: readonly Terms[] | undefined;
  readonly pools?: readonly Terms[] | undefined;
}
