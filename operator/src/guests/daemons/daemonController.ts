import { keyOf } from '../../../../common/model/keys.ts';
import { ignoring } from '../../../../common/ports/kubeApi.ts';
import { daemonNodeOf } from '../../../../common/schema/guestOwner.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { nodeCapacity } from '../../capacity/agents.ts';
import { occupiedAgentOf } from '../../capacity/ledger.ts';
import { CachedCluster, seenNodeOf } from '../../placement/gather/seenCluster.ts';
import { type Controller, isSpecChange, type Watch, watch } from '../../runtime/controller.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { admitPatch } from '../../tasks/admitGuest.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { killTask } from '../../tasks/killTask.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Consumption } from '../decideOverruns.ts';
import { gatherRoleTasks, type RoleTaskSources } from '../gatherRoleTasks.ts';
import type { GuestTools } from '../guestTools.ts';
import type { GuestPod } from '../rules/members.ts';
import { asAdmittedGuest, needsOf } from '../rules/needs.ts';
import { type DaemonQuota, slotOf, withoutDaemons } from './daemonQuota.ts';
import { type DaemonStep, decideDaemons } from './decideDaemons.ts';
import { wouldPreemptOtherRole } from './wouldPreempt.ts';

interface Options extends GuestTools, RoleTaskSources {
  readonly daemons: DaemonQuota;
  /** Returns the Pods that are being launched. */
  readonly coming: () => readonly Pod[];
  readonly consumption: () => Consumption;
}

/** Limits span namespaces, so one reconcile decides about all Pods. */
const KEY = 'all';
/** No event says that quota has become free, so this polls: faster while it reserves any quota. */
const CHECK_MS = { promised: 1_000, waiting: 5_000 };
const REST_MS = 100;
const WRITES_AT_ONCE = 16;
/** The cache shows an eviction within this time. A refused eviction is not repeated for as long. */
const MEMORY_MS = 30_000;
const MAX_REMEMBERED_VICTIMS = 10_000;

const uidOf = ({ pod }: TaskView): string => pod.metadata.uid ?? '';

/**
 * Removes the gates of the Pods of DaemonSets as far as their roles' limits allow, whatever the
 * state of their nodes. It applies the steps of `decideDaemons`: it reserves quota, admits Pods,
 * and evicts tasks of the same role to free quota.
 * Does not: make room on a node. `DaemonBook` keeps the next free room.
 */
export class DaemonController implements Controller {
  readonly name = 'daemons';
  readonly concurrency = 1;
  readonly watches: readonly Watch[];
  readonly #options: Options;
  /** The results of the evictions of the last `MEMORY_MS`, by the victim's uid. */
  readonly #evictions: ExpiringCache<'stopped' | 'refused'>;

  constructor(options: Options) {
    const { pods, quotas } = options.world;
    this.#options = options;
    this.#evictions = new ExpiringCache(options.clock, MAX_REMEMBERED_VICTIMS);
    this.watches = [
      watch(pods, ({ object }) => (hasAdmissionGate(object) && daemonNodeOf(object) ? [KEY] : [])),
      watch(quotas, (event) =>
        isSpecChange(event) && options.daemons.waiting().length > 0 ? [KEY] : [],
      ),
    ];
  }

  async reconcile(): Promise<WorkResult> {
    const { daemons } = this.#options;
    const waiting = daemons.waiting();
    if (waiting.length === 0) return { kind: 'awaitChange', restMs: REST_MS };
    const steps = this.#decide(waiting);
    const roomless = steps.filter(({ kind }) => kind === 'awaitRoom');
    daemons.awaitingRoom = new Set(roomless.map(({ task }) => uidOf(task)));
    // Reserve quota before admitting, so that no other start takes it meanwhile. The step `wait`
    // releases the quota, because its Pod would not fit the limits even after evictions.
    for (const { task, kind } of steps) daemons.promise(task, kind !== 'wait');
    await tryEach(steps, (step) => this.#apply(step), WRITES_AT_ONCE);
    const isPromised = steps.some(({ kind }) => kind !== 'wait');
    const delayMs = CHECK_MS[isPromised ? 'promised' : 'waiting'];
    return { kind: 'requeueAfter', delayMs, restMs: REST_MS };
  }

  #decide(waiting: readonly TaskView[]): readonly DaemonStep[] {
    const { daemons, consumption } = this.#options;
    const { use, ledger } = consumption();
    // A Pod that has just ended keeps its quota until its replacement exists. Both have the same
    // `slotOf`: their DaemonSet and node.
    const ended = new Map(daemons.recentlyEnded().map((task) => [slotOf(task), task]));
    const replacements = waiting.filter((task) => ended.has(slotOf(task)));
    const others = waiting.filter((task) => !ended.has(slotOf(task)));
    for (const task of replacements) ended.delete(slotOf(task));
    const evictionOf = (task: TaskView) => this.#evictions.get(uidOf(task));
    const tasksOf = gatherRoleTasks(this.#options, (task) => evictionOf(task) === 'stopped');
    return decideDaemons({
      replacements,
      others,
      promised: [...daemons.admitted(), ...ended.values()],
      // The promises to DaemonSets are listed above or decided anew, and must not count twice.
      consumption: { use, ledger: withoutDaemons(ledger) },
      wouldPreempt: (task, admitted) => this.#wouldPreempt(task, admitted),
      tasksOf(role) {
        const tasks = tasksOf(role);
        return { ...tasks, evictable: tasks.evictable.filter((task) => !evictionOf(task)) };
      },
    });
  }

  #wouldPreempt(task: TaskView, admitted: readonly TaskView[]): boolean {
    const { world, coming } = this.#options;
    const node = world.nodes.get({ name: task.agent });
    if (node === undefined) return false;
    const pods = [...world.pods.byIndex('node', task.agent), ...coming()];
    return wouldPreemptOtherRole(task, {
      node: seenNodeOf(node),
      capacity: nodeCapacity(node),
      pods: pods.filter((pod) => occupiedAgentOf(pod) === task.agent),
      admitted: admitted.flatMap(({ pod, agent }) => (agent === task.agent ? pod : [])),
      cluster: new CachedCluster(world, coming),
    });
  }

  async #apply({ kind, task, victims = [] }: DaemonStep): Promise<void> {
    if (kind === 'admit') await this.#admit(task.pod as GuestPod);
    await tryEach(victims, (victim) => this.#evict(victim, task));
  }

  async #admit(pod: GuestPod): Promise<void> {
    const { kube, clock } = this.#options;
    // `unplaced`: Mezzo chooses no node. The chart's policy forbids a resize until it is bound.
    const task = { group: needsOf(pod).group, instance: 0, unplaced: true } as const;
    const admitted = asAdmittedGuest(pod, task, clock.nowMs());
    const patch = admitPatch(pod, admitted);
    await kube.patch(PODS, keyOf(pod), 'merge', patch).catch(ignoring('notFound', 'conflict'));
  }

  async #evict(victim: TaskView, { role, agent }: TaskView): Promise<void> {
    const why = `role \`${role}\` is at a limit, and the Pod of its DaemonSet on node ${agent} goes first`;
    const order = { cause: 'quotaNeeded', why, nowMs: this.#options.clock.nowMs() } as const;
    const { kind } = await killTask(this.#options, victim, order);
    this.#evictions.set(uidOf(victim), kind === 'stopped' ? kind : 'refused', MEMORY_MS);
  }
}
