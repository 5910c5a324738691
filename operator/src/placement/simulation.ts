import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { addCount, entryOf, lazy } from '../../../common/model/memo.ts';
import { add, min, NO_RESOURCES, subtract } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import { mainDeviceOf } from './commonSizes.ts';
import { type DeviceFit, deviceFit } from './deviceFit.ts';
import { type AgentHost, type FitContext, type Host, POD_LIMIT } from './fitChecks.ts';
import { groupPlacement } from './groupPlacement.ts';
import { JobSpread } from './jobSpread.ts';
import type { KnownPools } from './missingPools.ts';
import { PlacementRules } from './podRules/placementRules.ts';
import type { SeenCluster, SeenPod } from './podRules/seen.ts';
import { type ChargedTask, type QuotaUse, quotaVeto, withTask } from './quotaChecks.ts';
import type { Refusal } from './refusals.ts';
import type { ScarceDevices } from './scarceDevices.ts';
import { seenPodOf } from './seenPod.ts';
import type { Occupancy } from './shortages.ts';

/** The state from which a simulation starts. A check that needs an unset field is skipped. */
export interface SimulationInput<H extends Host> {
  readonly hosts: readonly H[];
  readonly attributesOf: FitContext['attributesOf'];
  /** Returns the agent of each live task of a job. */
  readonly agentsOfJob: (jobUid: string) => readonly AgentId[];
  /** Returns the entries of `agentsOfJob` whose tasks are about to be replaced. */
  readonly outgoingOf?: (group: TaskGroup) => readonly AgentId[];
  readonly refusedBy?: (jobUid: string) => ReadonlyMap<AgentId, Refusal>;
  /** Returns by how much an overfull agent's tasks exceed what the agent has or lends. */
  deficitOn?(agent: H['agent']): Amounts;
  /** The number of further Pods that each agent accepts. */
  readonly podSlots?: { left(agent: AgentId): number } | undefined;
  /** The cluster's nodes and Pods. The checks of a Pod template's placement rules need them. */
  readonly cluster?: SeenCluster | undefined;
  /** Tasks that `hosts` and `quota` leave out, although `cluster` still has their Pods. */
  readonly gone?: readonly { readonly pod: Pod }[] | undefined;
  readonly quota?: QuotaUse | undefined;
  /** Tells what occupies each agent. Only the report that explains a pending task needs it. */
  readonly occupancy?: Occupancy | undefined;
  /** Only the report needs it, to name the pools in a task's list that cannot be used. */
  readonly knownPools?: (() => KnownPools) | undefined;
}

/** A task that the simulation can remove. */
export interface ExistingTask extends ChargedTask {
  readonly agent: AgentId;
  readonly pod?: Pod;
}

type Amounts = Pick<Host, 'resources' | 'revocable'>;

/** One task that was added (`by` = 1) or removed (`by` = -1). */
interface Step {
  readonly by: 1 | -1;
  readonly agent: AgentId;
  readonly jobUid: string | undefined;
  readonly pod: SeenPod | undefined;
  /** Restores saved copies of the free resources and the quota: `subtract` stops at 0, so adding cannot undo it. */
  readonly restore: () => void;
}

/** `isLocal` makes the task count only on its node, and in no larger topology domain. */
type Nomination = Pick<SeenPod, 'isLocal'> & { readonly charged?: ChargedTask };

/**
 * Models the cluster as it would be after some tasks were placed or removed. Each such change is a
 * *step*, which `undo` can revert. The simulation keeps the inputs of all fit and quota checks up
 * to date, and never modifies the input that it was given.
 */
export class Simulation<H extends Host = AgentHost> {
  /** The free resources of each agent. Steps change these objects in place. */
  readonly hosts: readonly H[];
  readonly occupancy: Occupancy | undefined;
  readonly knownPools: SimulationInput<H>['knownPools'];
  readonly #input: SimulationInput<H>;
  quota: QuotaUse | undefined;
  readonly #steps: Step[] = [];
  /** What the fit checks read for each task group. Every step updates all of them. */
  readonly #contexts = new Map<TaskGroup, FitContext>();
  readonly #spreads = new Map<string, JobSpread>();
  /** What is left of each agent's `deficitOn`, after the tasks that were removed. */
  readonly #deficits = new Map<AgentId, Amounts | undefined>();
  readonly #addedPods = new Map<AgentId, number>();
  readonly #attributes = new Map<AgentId, AllocatorAgent['attributes']>();
  #hostsByAgent: ReadonlyMap<AgentId, H> | undefined;
  /**
   * True if the simulation shows the cluster after evictions. The search that chose the victims has
   * checked the guarantees, so capacity that is kept for them no longer blocks a task.
   */
  readonly isAfterEvictions: boolean;

  constructor(input: SimulationInput<H>) {
    this.#input = input;
    this.quota = input.quota;
    this.isAfterEvictions = (input.gone?.length ?? 0) > 0;
    this.occupancy = input.occupancy;
    this.knownPools = input.knownPools;
    this.hosts = input.hosts.map((host) => ({ ...host }));
  }

  get scarceDevices(): ScarceDevices | undefined {
    return this.#input.cluster?.scarceDevices?.();
  }

  readonly #commonSizes = lazy(() => this.#input.cluster?.commonSizes?.() ?? []);

  /**
   * Ranks a host by its devices. Among equal hosts, the one in the fullest topology domain wins, so that
   * other domains stay whole. That does not apply to a gang, which chooses its domain itself.
   */
  deviceFitOn(host: Host, group: TaskGroup): DeviceFit {
    const fit = deviceFit(host, group, this.#commonSizes());
    const device = group.gang ? undefined : mainDeviceOf(group.resources);
    const rank = device ? this.#input.cluster?.domainRank?.(host.agent.id, device) : undefined;
    return rank?.length ? [...fit, ...rank] : fit;
  }

  /** Returns the agent that runs all tasks of the job, if there is one. Outgoing tasks do not count. */
  onlyAgentOf(group: TaskGroup): AgentId | undefined {
    return this.spreadOf(group.jobUid).onlyAgent(this.#input.outgoingOf?.(group) ?? []);
  }

  hostOn(agent: AgentId): H | undefined {
    this.#hostsByAgent ??= new Map(this.hosts.map((host) => [host.agent.id, host]));
    return this.#hostsByAgent.get(agent);
  }

  contextOf(group: TaskGroup): FitContext {
    const known = this.#contexts.get(group);
    if (known !== undefined) return known;
    const { cluster, podSlots, refusedBy, gone = [] } = this.#input;
    const rules = cluster && new PlacementRules(groupPlacement(group), cluster);
    // The rules start from the real cluster, so they must catch up with the simulation.
    for (const { pod } of gone) rules?.change(seenPodOf(pod), -1);
    for (const { pod, by } of this.#steps) if (pod !== undefined) rules?.change(pod, by);
    const spread = this.spreadOf(group.jobUid);
    const context: FitContext = {
      group,
      rules,
      refusals: refusedBy?.(group.jobUid),
      failures: cluster?.failuresOf?.(group.jobUid),
      attributesOf: this.#attributesOf,
      sameJobPerValue: (attribute, value) => spread.perValue(attribute, value),
      podsLeft: ({ id, unschedulableReason }) => {
        // Without `podSlots`, all that is known is whether the agent is at its limit of Pods.
        const withoutCount = unschedulableReason === POD_LIMIT ? 0 : Number.POSITIVE_INFINITY;
        return (podSlots?.left(id) ?? withoutCount) - (this.#addedPods.get(id) ?? 0);
      },
    };
    this.#contexts.set(group, context);
    return context;
  }

  spreadOf(jobUid: string): JobSpread {
    const read = () => new JobSpread(this.#input.agentsOfJob(jobUid), this.#attributesOf);
    return entryOf(this.#spreads, jobUid, read);
  }

  /** Places one task of the group on `host`, one of `this.hosts`. Does not check that it fits. */
  place(group: TaskGroup, host: H): void {
    const agent = host.agent.id;
    const pod = { node: agent, leaving: false, placement: groupPlacement(group) };
    const reserved = min(group.resources, host.reserved ?? NO_RESOURCES);
    this.#apply({ ...group, agent, reserved }, host, { by: 1, agent, pod });
  }

  /** Removes a task that is part of the simulation's input. */
  remove(task: ExistingTask): void {
    const { agent, pod } = task;
    this.#apply(task, this.hostOn(agent), { by: -1, agent, pod: pod && seenPodOf(pod) });
  }

  putBack(task: ExistingTask): void {
    const { agent, pod } = task;
    this.#apply(task, this.hostOn(agent), { by: 1, agent, pod: pod && seenPodOf(pod) });
  }

  /**
   * Adds (`by` = 1) or removes (`by` = -1) a task that is expected on the agent, such as a task
   * with a hold there. The task counts for Pod slots, spreading and the placement rules. It does
   * not reduce the agent's free resources, and it uses quota only if `charged` is given.
   */
  nominate(group: TaskGroup, agent: AgentId, by: 1 | -1, terms: Nomination = {}): void {
    const { charged, isLocal = false } = terms;
    const placement = groupPlacement(group);
    const pod = { node: agent, leaving: false, isNominated: true, isLocal, placement };
    const task = charged ?? { ...group, resources: {}, revocable: {} };
    this.#apply(task, undefined, { by, agent, pod });
  }

  /**
   * Charges one task of the group to the group's role, without choosing an agent. Also removes the
   * charge of the task `replaced`, if given. Returns false and changes nothing if the quota does
   * not allow the new task. The task may start in any of `pools`, so it is charged in each of them
   * that allows it. `undo` cannot revert the charge.
   */
  setQuotaAside(group: TaskGroup, pools: readonly string[], replaced?: ChargedTask): boolean {
    const quota = this.quota && replaced ? withTask(this.quota, replaced, -1) : this.quota;
    if (quotaVeto(quota, group) !== undefined) return false;
    const allowed = pools.filter((pool) => quotaVeto(quota, { ...group, pool }) === undefined);
    if (allowed.length === 0 && pools.length > 0) return false;
    this.quota = quota && withTask(quota, group, 1, allowed);
    return true;
  }

  /**
   * Charges a removed task again in its pool only, for when its successor starts in another one.
   */
  keepInPool(task: ChargedTask): void {
    this.quota &&= { ...this.quota, pools: withTask(this.quota, task, 1).pools };
  }

  /** Drops the cached `contextOf(group)`, so that later steps spend no time on updating it. */
  forget(group: TaskGroup): void {
    this.#contexts.delete(group);
  }

  undo(): void {
    const step = this.#steps.pop();
    if (step === undefined) return;
    step.restore();
    this.#count(step, step.by === 1 ? -1 : 1);
  }

  /** Records a step, and updates the counts of Pods, the quota, and the free resources of `host`. */
  #apply(task: ChargedTask, host: H | undefined, change: Omit<Step, 'jobUid' | 'restore'>): void {
    const { quota } = this;
    const before = { ...host };
    const deficit =
      host && (this.#deficits.get(change.agent) ?? this.#input.deficitOn?.(host.agent));
    const restore = (): void => {
      if (deficit) this.#deficits.set(change.agent, deficit);
      this.quota = quota;
      if (host !== undefined) Object.assign(host, before);
    };
    const step = { ...change, jobUid: task.jobUid, restore };
    this.#steps.push(step);
    this.#count(step, step.by);
    this.quota = quota && withTask(quota, task, step.by);
    if (host === undefined) return;
    // If an agent is overfull by 1 CPU, removing a task of 3 CPUs frees only 2.
    const reducesDeficit = deficit !== undefined && step.by === -1;
    if (reducesDeficit) this.#deficits.set(change.agent, less(deficit, task));
    const { resources, revocable } = reducesDeficit ? less(task, deficit) : task;
    const adjust = step.by === 1 ? subtract : add;
    Object.assign(host, {
      resources: adjust(host.resources, resources),
      revocable: adjust(host.revocable, revocable),
      ...(host.reserved && { reserved: adjust(host.reserved, task.reserved ?? NO_RESOURCES) }),
    });
  }

  #count({ agent, jobUid, pod }: Step, by: 1 | -1): void {
    addCount(this.#addedPods, agent, by);
    if (jobUid !== undefined) this.spreadOf(jobUid).change(agent, by);
    if (pod !== undefined) for (const { rules } of this.#contexts.values()) rules?.change(pod, by);
  }

  /** Caches the attributes of each agent, because every pending job reads them for all agents. */
  readonly #attributesOf: FitContext['attributesOf'] = (agent) =>
    entryOf(this.#attributes, agent, () => this.#input.attributesOf(agent));
}

const less = (amounts: Amounts, part: Amounts): Amounts => ({
  resources: subtract(amounts.resources, part.resources),
  revocable: subtract(amounts.revocable, part.revocable),
});
