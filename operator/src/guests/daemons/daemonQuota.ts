import { NO_INSTANCE, podSetKeyOf } from '../../../../common/model/guest.ts';
import { agentId } from '../../../../common/model/ids.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { daemonNodeOf, daemonSetOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { REPLACEMENT_MS } from '../../capacity/daemonBook.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import type { PromisedStart, QuotaLedger } from '../../capacity/quotaLedger.ts';
import type { Cache } from '../../runtime/cache.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isEvicted } from '../../tasks/endCause.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { namespaceSettingsOf } from '../guestBook.ts';
import { UNBOUND_DAEMONS } from '../guestIndexes.ts';
import type { GuestTools } from '../guestTools.ts';
import { isHeldToLimits } from '../rules/unchecked.ts';

export interface DaemonQuotaOptions extends Pick<GuestTools, 'world' | 'clock'> {
  readonly revisePod: Cache<Pod>['revise'];
  /** Called when promised quota has become free. */
  readonly onRelease: () => void;
}

/** Equal for a DaemonSet's Pod and its replacement. */
export const slotOf = ({ pod, agent }: TaskView): string => `${daemonSetOf(pod)} ${agent}`;

/** Returns the ledger without the promises of `DaemonQuota`, whose instance numbers are below `NO_INSTANCE`. */
export const withoutDaemons = (ledger: QuotaLedger): QuotaLedger =>
  ledger.filter(({ instance = 0 }) => instance >= NO_INSTANCE);

const taskOnFutureNode = (pod: Pod): TaskView => ({
  ...taskViewOf(pod),
  agent: agentId(daemonNodeOf(pod) ?? ''),
});

/**
 * Lists the quota that is promised to DaemonSets, so that no other task takes it. A
 * Pod counts in its role's use only once it is bound. Until then, there are promises to:
 * - gated Pods for which `DaemonController` has set `hasQuota`;
 * - admitted Pods that kube-scheduler has yet to bind;
 * - the replacements of Pods that have just ended, for `REPLACEMENT_MS`.
 */
export class DaemonQuota {
  /** The uids of the gated Pods that have their quota, and wait for room on their nodes. */
  awaitingRoom: ReadonlySet<string | undefined> = new Set();
  readonly #options: DaemonQuotaOptions;
  /** The tasks that have just ended, by `slotOf`. */
  readonly #ended = new Map<string, TaskView>();

  constructor(options: DaemonQuotaOptions) {
    this.#options = options;
    options.world.pods.track((before, after) => {
      const task = before && daemonSetOf(before) && hasNode(before) && liveTaskOf(before);
      if (task && !(after && liveTaskOf(after))) this.#keepForReplacement(task);
    });
  }

  waiting(): readonly TaskView[] {
    return this.#unbound('gated').map(taskOnFutureNode);
  }

  /** Returns the Pods that have no gate, and no node yet. */
  admitted(): readonly TaskView[] {
    return this.#unbound('admitted').map(taskOnFutureNode);
  }

  recentlyEnded(): readonly TaskView[] {
    return [...this.#ended.values()];
  }

  /** Reserves or releases the quota of a gated Pod. Both release the quota of the Pod that it replaces. */
  promise(task: TaskView, hasQuota: boolean): void {
    const { revisePod, onRelease } = this.#options;
    const replacesEnded = this.#ended.delete(slotOf(task));
    const hadQuota = task.pod.hasQuota === true;
    if (hasQuota !== hadQuota) revisePod(keyOf(task.pod), (cached) => ({ ...cached, hasQuota }));
    if (replacesEnded || (hadQuota && !hasQuota)) onRelease();
  }

  promises(): readonly PromisedStart[] {
    const promised = this.#unbound('gated').filter(({ hasQuota }) => hasQuota);
    return [...promised.map(taskOnFutureNode), ...this.admitted(), ...this.#ended.values()].map(
      ({ pod, agent, role, tier, resources, revocable }, index) => ({
        jobKey: podSetKeyOf(pod.metadata.namespace ?? '', pod.guest?.set ?? ''),
        // Each promise has a number that no other task has, and a priority that none can preempt.
        instance: NO_INSTANCE - 1 - index,
        priority: Number.MAX_SAFE_INTEGER,
        replaces: [],
        agent,
        role,
        tier,
        resources,
        revocable,
      }),
    );
  }

  #unbound(state: 'gated' | 'admitted'): readonly Pod[] {
    return this.#options.world.pods.byIndex(UNBOUND_DAEMONS, state);
  }

  /** An evicted Pod may have been above the limit, so it leaves nothing to its replacement. */
  #keepForReplacement(task: TaskView): void {
    const { world, clock, onRelease } = this.#options;
    const { pod } = task;
    const { admits } = namespaceSettingsOf(world, pod);
    if (!admits || !isHeldToLimits(pod, admits) || isEvicted(pod)) return;
    this.#ended.set(slotOf(task), task);
    clock.setTimer(REPLACEMENT_MS, () => {
      if (this.#ended.get(slotOf(task)) !== task) return;
      this.#ended.delete(slotOf(task));
      onRelease();
    });
  }
}
