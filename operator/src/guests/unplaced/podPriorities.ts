import { isInfrastructure } from '../../../../common/model/guest.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import type { GuestPod } from '../rules/members.ts';
import { givesWay } from '../rules/needs.ts';

/** The role under which `#tasks` counts production and non-evictable tasks. No guest has this role. */
const UNPREEMPTIBLE = '';
const NONE: ReadonlyMap<string, readonly Pod[]> = new Map();

/**
 * Follows the Kubernetes priorities of the bound Pods, to foresee whom kube-scheduler would
 * preempt. Mezzo leaves a guest to kube-scheduler's preemption only if that would hit *expendable*
 * Pods, and no task of another role.
 */
export class PodPriorities {
  readonly #ownNamespace: string;
  /**
   * By priority and uid: Pods that give way (such as pause Pods), infrastructure, and Pods without
   * a role. No Pod in Mezzo's own namespace is expendable.
   */
  readonly #expendable = new Map<number, Map<string, Pod>>();
  /** The number of all other tasks, by priority, role and node. */
  readonly #tasks = new Map<number, Map<string, Map<string, number>>>();

  constructor(pods: World['pods'], ownNamespace: string) {
    this.#ownNamespace = ownNamespace;
    pods.track((before, after) => {
      if (before) this.#count(before, -1);
      if (after) this.#count(after, 1);
    });
  }

  /**
   * Returns the expendable Pods that kube-scheduler would preempt for a guest, by node. It takes the
   * lowest priority first. So a Pod is returned only if it ranks below the guest, and below every
   * task that must not be hit: those of other roles, and the unpreemptible ones.
   *
   * Example: the guest has priority 100, and a task of another role has 0. A pause Pod of -10 is
   * returned. A Pod of 50 is not, because kube-scheduler could take the task instead.
   */
  readonly preemptibleBy = (
    { spec, guest }: GuestPod,
    mayUse: (node: string) => boolean,
  ): ReadonlyMap<string, readonly Pod[]> => {
    if (spec.preemptionPolicy === 'Never') return NONE;
    const ownPriority = spec.priority ?? 0;
    /** Returns the lowest priority among the guest and the tasks on the nodes that it may use. */
    const lowestPriority = (exceptRole?: string): number => {
      const below = [...this.#tasks].filter(
        ([priority, roles]) =>
          priority < ownPriority &&
          [...roles].some(([role, nodes]) => role !== exceptRole && [...nodes.keys()].some(mayUse)),
      );
      return Math.min(ownPriority, ...below.map(([priority]) => priority));
    };
    const lowestOfOtherRoles = lowestPriority(guest.role);
    const lowestOfAll = lowestPriority();
    const victims = [...this.#expendable].flatMap(([priority, pods]) => {
      if (priority >= lowestOfOtherRoles) return [];
      // Infrastructure goes only if it ranks below the tasks of the guest's own role too.
      return [...pods.values()].filter((pod) => priority < lowestOfAll || !isInfrastructure(pod));
    });
    return Map.groupBy(victims, (pod) => pod.spec.nodeName ?? '');
  };

  hasExpendableBelow(bound = 0): boolean {
    return [...this.#expendable].some(([priority, pods]) => priority < bound && pods.size > 0);
  }

  #count(pod: Pod, by: 1 | -1): void {
    const { namespace, uid = '' } = pod.metadata;
    if (!hasNode(pod) || hasEnded(pod)) return;
    const task = chargedTaskOf(pod);
    const priority = pod.spec.priority ?? 0;
    if (task !== undefined && !givesWay(pod) && !isInfrastructure(pod)) {
      const isPreemptible = task.tier !== 'production' && pod.guest?.isEvictable !== false;
      const role = isPreemptible ? task.role : UNPREEMPTIBLE;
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
