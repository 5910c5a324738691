// A gated Pod can wait for something that only other programs provide, such as a new kind of node,
// and they act only on Pods without a gate. Mezzo then admits the Pod without choosing a node. This
// file decides whether a Pod has such a reason, called its *ground*. A Pod has none if
// kube-scheduler could bind it to room that Mezzo hands out by shares, or keeps for others.

import { isInfrastructure } from '../../../../common/model/guest.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, lazy, memoize } from '../../../../common/model/memo.ts';
import {
  add,
  equal,
  fits,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { untolerated } from '../../../../common/model/taints.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { selectsNode } from '../../placement/podRules/nodeSelector.ts';
import { PlacementRules } from '../../placement/podRules/placementRules.ts';
import type { SeenCluster, SeenNode, SeenPod } from '../../placement/podRules/seen.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { GuestPod } from '../rules/members.ts';
import { outranks } from '../rules/nominations.ts';

/** A node as kube-scheduler sees it, and what Mezzo keeps there. */
export interface Site {
  readonly node: SeenNode;
  readonly capacity: Resources;
  /** The Pods that are bound or nominated here. */
  readonly pods: () => readonly Pod[];
  /** False if the node is not ready, or if the group's rules, claims or pools exclude it. */
  readonly allows: (group: TaskGroup) => boolean;
  /** True if the kubelet reports that it is not ready, the group tolerates that, and nothing else closes the node. */
  readonly allowsUnready: (group: TaskGroup) => boolean;
  /** The free room that holds, reservations or maintenance keep from the group. */
  readonly keptFrom: (group: TaskGroup) => Resources;
}

/** A gated Pod, and its pending task. */
export interface Candidate {
  readonly pod: GuestPod;
  readonly task: PendingTask;
}

/** The reasons to admit a Pod without a node. None of them is a share, a quota or held room. */
export const GROUNDS = {
  noNode: 'no node has its size, labels or taints',
  uncounted: 'no node lists one of its resources, which an extender of kube-scheduler may provide',
  notReady: 'it tolerates a node that is not ready, and can use no other',
  lowerPods:
    'kube-scheduler can preempt pause Pods, or lower Pods that Mezzo does not admit, for it',
} as const;

export interface Ground {
  readonly kind: keyof typeof GROUNDS;
  /** A node to which kube-scheduler may bind the Pod. Undefined for `noNode`. */
  readonly site: Site | undefined;
}

interface Facts {
  readonly sites: readonly Site[];
  readonly cluster: SeenCluster;
  /** Returns the task groups that wait. */
  readonly waiting: () => readonly TaskGroup[];
  /** Returns the Pods that kube-scheduler may preempt for a Pod, by node. */
  readonly preemptibleBy: (
    pod: GuestPod,
    mayUse: (node: string) => boolean,
  ) => ReadonlyMap<string, readonly Pod[]>;
}

/** The ground of a Pod if Mezzo kept no room for others. Without a `kind`, it has none. */
interface Search {
  readonly kind?: Ground['kind'];
  /** The nodes to which kube-scheduler could bind the Pod. */
  readonly choices?: readonly Site[];
  /** Whether the Pod fits on such a node without touching the `kept` room. */
  readonly fitsBeside?: (site: Site, kept: Resources) => boolean;
}

const NO_GROUND: Search = {};

/** Pods that differ only in their labels, as those of similar Jobs do, share one search. */
function searchKeyOf({ pod, task: { group } }: Candidate): string {
  const { role, service, resources, devices, constraints, placement } = group;
  const terms = [pod.spec.priority, pod.spec.preemptionPolicy, !controllerOf(pod)];
  return JSON.stringify([
    role,
    service,
    resources,
    devices,
    constraints,
    { ...placement, labels: {} },
    terms,
  ]);
}

export const requestsOf = (pods: readonly Pod[]): Resources =>
  sumOf(pods.map((pod) => podRequests(pod)));

/** Finds the grounds of the Pods in one round of admissions. */
export class Grounds {
  readonly #facts: Facts;
  /** The Pods that this round has admitted, on the nodes where they are expected. */
  readonly #assumed: { readonly seen: SeenPod; readonly resources: Resources }[] = [];
  readonly #found = new Map<string, Search>();
  readonly #usedOn = memoize((site: Site) => requestsOf(site.pods()));

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  of(candidate: Candidate): Ground | undefined {
    const found = entryOf(this.#found, searchKeyOf(candidate), () => this.#search(candidate));
    const { kind, choices = [], fitsBeside } = found;
    // kube-scheduler may choose any of these nodes, so the Pod must leave the kept room on each.
    const leavesKeptRoom = choices.every((site) =>
      fitsBeside?.(site, site.keptFrom(candidate.task.group)),
    );
    return kind && leavesKeptRoom ? { kind, site: choices[0] } : undefined;
  }

  #search({ pod, task: { group } }: Candidate): Search {
    const { sites, cluster, preemptibleBy } = this.#facts;
    // 1. Could any node ever run the Pod? `asked` omits the devices that come from ResourceClaims,
    // and `size` also the extended resources that no node lists.
    const asked = subtract(group.resources, group.devices ?? {});
    const isCounted = ([name]: readonly [string, number]): boolean =>
      !name.includes('/') || sites.some(({ capacity }) => name in capacity);
    const size = Object.fromEntries(Object.entries(asked).filter(isCounted));
    if (!sites.some((site) => suits(site, pod, size))) return { kind: 'noNode' };

    // 2. Is Mezzo unable to place the Pod, even in free room? That is `notReady` or `uncounted`.
    const rules = lazy(() => this.#rulesFor(group));
    const unready = sites.filter((site) => site.allowsUnready(group) && fits(size, site.capacity));
    const isReadyOption = (site: Site): boolean =>
      site.allows(group) && suits(site, pod, size) && passesWithout(rules(), site, []);
    const needsUnready =
      unready.length > 0 &&
      !unready.some((site) => this.#hasRival(site, group)) &&
      !sites.some(isReadyOption);
    let kind: Ground['kind'] = 'lowerPods';
    if (needsUnready) kind = 'notReady';
    else if (!equal(size, asked)) kind = 'uncounted';
    const canMezzoPlace = kind === 'lowerPods';

    // 3. Find where kube-scheduler could preempt for the Pod. The ground `lowerPods` needs that.
    const lower = preemptibleBy(pod, (name) => {
      const node = cluster.node(name);
      return node !== undefined && mayUse(pod, node);
    });
    if (canMezzoPlace && lower.size === 0) return NO_GROUND;
    const lowerOn = ({ node }: Site) => lower.get(node.name) ?? [];
    const fitsOn = (site: Site, gone: readonly Pod[]): boolean =>
      this.#hasRoom(site, size, { gone, kept: {} }) &&
      (site.allows(group) || (needsUnready && unready.includes(site))) &&
      passesWithout(rules(), site, gone);
    const byPreemption = sites.filter(
      (site) => lower.has(site.node.name) && fitsOn(site, lowerOn(site)),
    );
    if (canMezzoPlace && byPreemption.length === 0) return NO_GROUND;

    // 4. kube-scheduler would take free room before it preempts, but Mezzo decides who gets that.
    const free = sites.filter((site) => fitsOn(site, []));
    const hasFreeRoom = free.length > 0;
    if (canMezzoPlace && hasFreeRoom) return NO_GROUND;
    const choices = hasFreeRoom ? free : byPreemption;
    const fitsBeside = (site: Site, kept: Resources): boolean =>
      this.#hasRoom(site, size, { gone: hasFreeRoom ? [] : lowerOn(site), kept });
    return choices.length === 0 ? NO_GROUND : { kind, choices, fitsBeside };
  }

  /** Counts an admitted Pod in the following decisions. */
  assume({ pod, task }: Candidate, { node }: Site): void {
    const seen = { ...seenPodOf(pod), node: node.name };
    this.#assumed.push({ seen, resources: task.group.resources });
    this.#found.clear();
  }

  /** Whether another role waits for the node. A toleration must not let the Pod pass that role. */
  #hasRival({ node }: Site, { role }: TaskGroup): boolean {
    return this.#facts
      .waiting()
      .some((other) => other.role !== role && selectsNode(groupPlacement(other), node));
  }

  #hasRoom(
    site: Site,
    size: Resources,
    { gone, kept }: { readonly gone: readonly Pod[]; readonly kept: Resources },
  ): boolean {
    const coming = this.#assumed.filter(({ seen }) => seen.node === site.node.name);
    const taken = sumOf([this.#usedOn(site), kept, ...coming.map(({ resources }) => resources)]);
    return (
      site.pods().length + coming.length - gone.length < (site.node.podLimit ?? Infinity) &&
      fits(size, subtract(add(site.capacity, requestsOf(gone)), taken))
    );
  }

  #rulesFor(group: TaskGroup): PlacementRules {
    const rules = new PlacementRules(groupPlacement(group), this.#facts.cluster);
    for (const { seen } of this.#assumed) rules.change(seen, 1);
    return rules;
  }
}

/**
 * Whether the labels and taints of the node would allow the Pod if the node were healthy.
 * The author of a Pod without a controller may still add a toleration, so no taint counts for it.
 */
function mayUse(pod: GuestPod, node: SeenNode): boolean {
  const { placement } = seenPodOf(pod);
  const taints = node.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/'));
  return (
    selectsNode(placement, node) &&
    (controllerOf(pod) === undefined || !untolerated(placement.tolerations, taints))
  );
}

/**
 * Whether the Pod could run on the node if that were healthy, and had only the infrastructure Pods,
 * such as those of DaemonSets, that the Pod cannot preempt. A Pod that fits only by preempting the
 * others must not count as too large: without its gate, kube-scheduler would empty the node for it.
 */
function suits({ node, capacity, pods }: Site, pod: GuestPod, size: Resources): boolean {
  // A Pod that is being deleted would count a second time beside its replacement.
  const stays = (other: Pod) =>
    isInfrastructure(other) && !other.metadata.deletionTimestamp && !outranks(pod, other);
  const fitsBeside = (others: readonly Pod[]) => fits(size, subtract(capacity, requestsOf(others)));
  return mayUse(pod, node) && fits(size, capacity) && fitsBeside(pods().filter(stays));
}

/** Whether the rules about other Pods allow the node once these are gone. */
export function passesWithout(
  rules: PlacementRules,
  { node }: Pick<Site, 'node'>,
  gone: readonly Pod[],
): boolean {
  for (const pod of gone) rules.change(seenPodOf(pod), -1);
  const fault = rules.podFault(node.name);
  for (const pod of gone) rules.change(seenPodOf(pod), 1);
  return fault === undefined;
}
