import { isInfrastructure } from '../../../../common/model/guest.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import type { GuestPod } from '../rules/members.ts';
import { givesWay } from '../rules/needs.ts';

/** Stands in place of a role for the Pods that kube-scheduler may preempt for no guest. */
const NO_ROLE = '';
const NONE: ReadonlyMap<string, readonly Pod[]> = new Map();

/** Follows the Kubernetes priorities of the bound Pods, to foresee whom kube-scheduler would preempt. */
export class PodPriorities {
  readonly #ownNamespace: string;
  /** The Pods that give way, and the Pods that no role pays for. */
  readonly #expendable = new Map<number, Map<string, Pod>>();
  /** The number of tasks on each node, by priority and role. */
  readonly #tasks = new Map<number, Map<string, Map<string, number>>>();

  constructor(pods: World['pods'], ownNamespace: string) {
    this.#ownNamespace = ownNamespace;
    pods.track((before, after) => {
      if (before) this.#count(before, -1);
      if (after) this.#count(after, 1);
    });
  }

  /**
   * Returns the expendable Pods below a guest, by node. kube-scheduler takes the lowest priority
   * first, so they must also rank below every task on the nodes that the guest may use, except the
   * preemptible ones of its role. A Pod that a node or the cluster needs must rank below those too.
   */
  readonly preemptibleBy = (
    { spec, guest }: GuestPod,
    mayUse: (node: string) => boolean,
  ): ReadonlyMap<string, readonly Pod[]> => {
    if (spec.preemptionPolicy === 'Never') return NONE;
    const lowest = (exceptRole?: string): number => {
      const below = [...this.#tasks].filter(
        ([priority, roles]) =>
          priority < (spec.priority ?? 0) &&
          [...roles].some(([role, nodes]) => role !== exceptRole && [...nodes.keys()].some(mayUse)),
      );
      return Math.min(spec.priority ?? 0, ...below.map(([priority]) => priority));
    };
    const [ofOthers, ofAll] = [lowest(guest.role), lowest()];
    return Map.groupBy(
      [...this.#expendable].flatMap(([priority, pods]) =>
        priority < ofOthers
          ? [...pods.values()].filter((pod) => priority < ofAll || !isInfrastructure(pod))
          : [],
      ),
      (pod) => pod.spec.nodeName ?? '',
    );
  };

  hasExpendableBelow(bound = 0): boolean {
    return [...this.#expendable].some(([priority, pods]) => priority < bound && pods.size > 0);
  }

  #count(pod: Pod, by: 1 | -1): void {
    const { namespace, uid = '' } = pod.metadata;
    if (!hasNode(pod) || hasEnded(pod)) return;
    const [task, priority] = [chargedTaskOf(pod), pod.spec.priority ?? 0];
    if (task !== undefined && !givesWay(pod) && !isInfrastructure(pod)) {
      const isPreemptible = task.tier !== 'production' && pod.guest?.isEvictable !== false;
      const role = isPreemptible ? task.role : NO_ROLE;
      const roles = entryOf(this.#tasks, priority, () => new Map<string, Map<string, number>>());
      const nodes = entryOf(roles, role, () => new Map<string, number>());
      addCount(nodes, pod.spec.nodeName ?? '', by);
      if (nodes.size === 0) roles.delete(role);
    } else if (namespace !== this.#ownNamespace) {
      const pods = entryOf(this.#expendable, priority, () => new Map<string, Pod>());
      if (by === 1) pods.set(uid, pod);
      else pods.delete(uid);
    }
  }
}
