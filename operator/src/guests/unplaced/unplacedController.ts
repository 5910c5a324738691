import { agentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { keyOf, parseJobKey } from '../../../../common/model/keys.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { type Resources, resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { isNodeReady, nodeCapacity } from '../../capacity/agents.ts';
import { holdKey, servesInstance } from '../../capacity/hold.ts';
import { occupiedAgentOf } from '../../capacity/ledger.ts';
import { afterStart } from '../../capacity/quotaLedger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { pinUnplaced } from '../../placement/gather/pinToPools.ts';
import { allowsNode, gatherOpenNodes } from '../../placement/gather/possibleNodes.ts';
import { seenNodeOf } from '../../placement/gather/seenCluster.ts';
import { RoleOrder } from '../../placement/roleOrder.ts';
import { type Controller, type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { Holds } from '../../scheduler/holds/holds.ts';
import type { PlaceholderController } from '../../scheduler/placeholders/placeholderController.ts';
import { tasksBehind } from '../../scheduler/queue/backlogs.ts';
import type { WorkloadScheduler } from '../../scheduler/queue/workloadScheduler.ts';
import { admitPatch } from '../../tasks/admitGuest.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { type Consumption, fitsLimits } from '../decideOverruns.ts';
import type { GuestTools } from '../guestTools.ts';
import { type GuestPod, isGuestPod } from '../rules/members.ts';
import { asAdmittedGuest } from '../rules/needs.ts';
import { type Candidate, GROUNDS, Grounds, type Site } from './decideGround.ts';
import {
  ADMITTED_PER_ROUND,
  decideGuestsToAdmit,
  type GuestToAdmit,
} from './decideGuestsToAdmit.ts';
import type { UnplacedGuests } from './unplacedGuests.ts';

interface Options extends GuestTools {
  readonly placeholders: Pick<PlaceholderController, 'handOver'> | undefined;
  readonly allocation: AllocationState;
  readonly inMaintenance: () => ReadonlySet<string>;
  readonly scheduler: Pick<WorkloadScheduler, 'front' | 'backlogs'>;
  readonly holds: Pick<Holds, 'list'>;
  readonly unplaced: UnplacedGuests;
  readonly consumption: () => Consumption;
}

const ROUND_MS = 1_000;

/**
 * Admits a gated Pod without a node if it waits for something that Mezzo does not govern, such as a
 * kind of node that does not exist yet. Then kube-scheduler, autoscalers and its owner act as they
 * would without Mezzo. Once a second, it gathers the waiting Pods and the nodes. `Grounds` says
 * which Pods have such a reason, and `decideGuestsToAdmit` chooses among them.
 * design/managed-pods.md has the reasons.
 */
export class UnplacedController implements Controller {
  readonly name = 'unplaced';
  readonly concurrency = 1;
  readonly watches: readonly Watch[];
  readonly #options: Options;

  constructor(options: Options) {
    const { pods } = options.world;
    this.#options = options;
    this.watches = [watch(pods, ({ object }) => (object.guest?.isWaiting ? ['all'] : []))];
  }

  async reconcile(): Promise<WorkResult> {
    if (this.#options.world.pods.byIndex('unboundGuest', 'gated').length === 0)
      return { kind: 'awaitChange', restMs: ROUND_MS };
    await Promise.all(Array.from(this.#decide(), (guest) => this.#admit(guest)));
    return { kind: 'requeueAfter', delayMs: ROUND_MS, restMs: ROUND_MS };
  }

  #decide(): Iterable<GuestToAdmit> {
    const { allocation, unplaced, scheduler, clock, world } = this.#options;
    const isDue = ({ sinceMs, group }: PendingTask): boolean =>
      clock.nowMs() - sinceMs >= ROUND_MS && !group.takesOnlyFreeRoom;
    const due = scheduler.front().filter(isDue);
    unplaced.considered = new Set(due.map(({ gatedUid }) => gatedUid));
    const lines = this.#candidatesByGroup(due);
    if (lines.length === 0) return [];
    const { preemptibleBy } = unplaced.priorities;
    const sites = gatherSites(this.#options);
    const waiting = lazy(() => [...new Set(scheduler.front().map(({ group }) => group))]);
    const grounds = new Grounds({ sites, cluster: allocation.cluster(), preemptibleBy, waiting });
    // The rest of a backlog is read only if its front has a reason to be admitted.
    const admissibleFronts = lines.flatMap(([head]) => {
      if (head === undefined || !scheduler.backlogs.of(head.task.group.jobKey)) return [];
      return grounds.of(head) ? head.task : [];
    });
    const behind = scheduler.backlogs
      .among(admissibleFronts)
      .flatMap((backlog) => tasksBehind(backlog, ADMITTED_PER_ROUND).filter(isDue));
    return decideGuestsToAdmit({
      lines: [...lines, ...this.#candidatesByGroup(behind)],
      unplaced: unplaced.list(),
      grounds,
      order: lazy(() => new RoleOrder(allocation.shareTree(), allocation.shareTree().total)),
      withinLimits: (candidate) => this.#withinLimits(candidate),
      canGrow: world.canGrow === true,
      nowMs: clock.nowMs(),
    });
  }

  /** Returns the gated Pods that have no hold, by task group. Gangs and borrowers need their gates. */
  #candidatesByGroup(due: readonly PendingTask[]): readonly Candidate[][] {
    const { world, holds } = this.#options;
    const held = lazy(() => new Set(holds.list().filter(servesInstance).map(holdKey)));
    const candidates = due.flatMap((task) => {
      const { group, instance, podName: name, gatedUid } = task;
      if (!gatedUid || group.gang || group.tier === 'revocable') return [];
      if (held().has(holdKey({ jobKey: group.jobKey, instance }))) return [];
      const pod = world.pods.get({ namespace: parseJobKey(group.jobKey).namespace, name });
      return pod?.metadata.uid === gatedUid && isGuestPod(pod) && hasAdmissionGate(pod)
        ? { pod, task }
        : [];
    });
    return [...Map.groupBy(candidates, ({ task }) => task.group).values()];
  }

  /** Returns the Pod after its admission, pinned to the pools that have quota for it; undefined if none has. */
  #withinLimits({ pod, task: { group, instance } }: Candidate): GuestPod | undefined {
    const { consumption, clock } = this.#options;
    const { use, ledger } = consumption();
    // The Pod may use the quota that is reserved for itself. Without a `jobKey`, it must leave what
    // is reserved for the other Pods of its PodSet.
    const limits = { use, ledger: afterStart(ledger, group, instance) };
    const task = { ...taskViewOf(pod), jobKey: undefined };
    // Mezzo could not evict a production Pod that is bound above the limit of a pool. So for such a
    // Pod, every pool with a limit on its resources counts as full: `unbound` adds to its use.
    const unbound = group.tier === 'production' ? hugeAmountsOf(task.resources) : {};
    const hasQuota = (pool: string): boolean => fitsLimits(limits, task, { pool, unbound });
    const recorded = asAdmittedGuest(pod, { instance, group, unplaced: true }, clock.nowMs());
    return pinUnplaced(this.#options, recorded, group, hasQuota) as GuestPod | undefined;
  }

  /** A failed admission leaves the Pod gated, so the next round tries again. */
  async #admit({ pod, admitted, ground: { kind } }: GuestToAdmit): Promise<void> {
    const { kube, recorder, unplaced, placeholders, log } = this.#options;
    const patch = admitPatch(pod, admitted);
    try {
      await unplaced.whileAdmitting(admitted, async () => {
        await placeholders?.handOver(admitted);
        await kube.patch(PODS, keyOf(pod), 'merge', patch);
      });
      const note = `Mezzo has left the Pod to kube-scheduler, because ${GROUNDS[kind]}; it counts in the limits of role \`${pod.guest.role}\``;
      recorder.event(pod, 'Normal', 'ReleasedWithoutNode', note);
    } catch (error) {
      if (!isKubeError(error)) throw error;
      if (error.code !== 'conflict' && error.code !== 'notFound')
        log.warn('a Pod was not admitted', { pod: cacheKey(pod.metadata), error: error.message });
    }
  }
}

const hugeAmountsOf = (resources: Resources): Resources =>
  Object.fromEntries(Object.keys(resources).map((name) => [name, 2 ** 52]));

/** An unready kubelet still starts some Pods, such as the one that sets up the node's network. */
const reportsNotReady = ({ spec }: Node): boolean =>
  spec?.taints?.some(
    ({ key, effect }) => key === 'node.kubernetes.io/not-ready' && effect === 'NoSchedule',
  ) === true;

/** Returns each node as `Grounds` needs it. The Pods and the ledger of a node are read only when needed. */
function gatherSites({ world, allocation, inMaintenance }: Options): readonly Site[] {
  const isOpen = gatherOpenNodes(world, inMaintenance);
  const records = lazy(() => allocation.records());
  return world.nodes.list().map((node) => {
    const name = agentId(node.metadata.name);
    const capacity = nodeCapacity(node);
    const allowsUnready = (group: TaskGroup): boolean =>
      reportsNotReady(node) &&
      allowsNode(world, group, node) &&
      !world.agents.get({ name })?.spec?.freeze &&
      !inMaintenance().has(name) &&
      records().get(name)?.facts.agent?.suspendedReservations === undefined;
    /** Returns the free room that holds, reservations or maintenance keep from the group. */
    const keptFrom = (group: TaskGroup): Resources => {
      const { agent, allocations = [] } = records().get(name)?.facts ?? {};
      const isUsable = agent !== undefined && (isOpen(name, group) || allowsUnready(group));
      if (!isUsable) return capacity;
      const { task: tasks = [], hold: holds = [] } = Object.groupBy(
        allocations,
        ({ kind }) => kind,
      );
      const holdsOfOthers = holds.filter(({ heldFor }) => heldFor !== group.jobKey);
      const free = subtract(agent.total, resourcesOf(tasks));
      const freeForGroup = roomFor(agent, group.role, [...tasks, ...holdsOfOthers]).resources;
      return subtract(free, freeForGroup);
    };
    return {
      node: seenNodeOf(node),
      capacity,
      pods: lazy(() => world.pods.byIndex('node', name).filter(occupiedAgentOf)),
      allows: (group) => isNodeReady(node) && allowsNode(world, group, node),
      allowsUnready,
      keptFrom,
    };
  });
}
