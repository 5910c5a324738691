import { type AgentId, JOBS_FRAMEWORK, type OfferId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  fits,
  isEmpty,
  min,
  NO_RESOURCES,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { chargeReservations } from '../../allocator/chargeReservations.ts';
import type { Allocation, AllocatorAgent } from '../../allocator/types.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AgentHost, type FitContext, POD_LIMIT } from '../fitChecks.ts';
import { type QuotaUse, quotaVeto, requestOn, withTask } from '../quotaChecks.ts';
import { type ExistingTask, Simulation, type SimulationInput } from '../simulation.ts';

export interface ForecastInput
  extends Pick<SimulationInput<AgentHost>, 'cluster' | 'places' | 'refusedBy' | 'quota'> {
  readonly agents: readonly AllocatorAgent[];
  /** All tasks that hold resources. `quota` counts these, and neither offers nor holds. */
  readonly tasks: readonly TaskView[];
  readonly agentsOfJob: (jobUid: string) => readonly AgentId[];
  /** The offers that may be rescinded. */
  readonly offers: readonly RescindableOffer[];
}

export interface RescindableOffer extends Allocation {
  readonly id: OfferId;
}

/** What must happen before a task can use the room that a forecast shows for it. */
export interface Delay {
  readonly rescind: readonly OfferId[];
  /** True if the task must wait for the end of other tasks. */
  readonly awaitsTasks: boolean;
  /** True if it would exceed a quota until then. */
  readonly awaitsQuota: boolean;
}

/**
 * The cluster as it will be once offers are rescinded, leaving tasks have ended and promised tasks
 * have started. All decisions of a pass share one forecast, so no two of them count on the same
 * room or the same victim.
 */
export class Forecast {
  readonly agents: ReadonlyMap<AgentId, AllocatorAgent>;
  readonly tasks: readonly TaskView[];
  /** How many agents and tasks the decisions have examined. A pass limits this number. */
  visits: number;
  readonly #input: ForecastInput;
  readonly #simulation: Simulation;
  readonly #tasksOn: ReadonlyMap<AgentId, readonly TaskView[]>;
  readonly #offersOn: Map<AgentId, readonly RescindableOffer[]>;
  readonly #placedOn = new Map<AgentId, readonly Allocation[]>();
  readonly #gone = new Set<TaskView>();
  readonly #steps: TaskView[] = [];
  /** Counts the promised tasks, and the leaving tasks too. */
  #quotaNow: QuotaUse | undefined;

  constructor(input: ForecastInput) {
    this.agents = new Map(input.agents.map((agent) => [agent.id, withoutPodLimit(agent)]));
    this.#input = input;
    this.tasks = input.tasks;
    this.visits = input.agents.length + input.tasks.length;
    this.#tasksOn = Map.groupBy(input.tasks, (task) => task.agent);
    this.#offersOn = Map.groupBy(input.offers, (offer) => offer.agent);
    this.#quotaNow = input.quota;
    const attributesOf = (id: AgentId) => this.agents.get(id)?.attributes ?? {};
    this.#simulation = new Simulation({ ...input, hosts: [], attributesOf });
  }

  get quota(): QuotaUse | undefined {
    return this.#simulation.quota;
  }

  contextOf(group: TaskGroup): FitContext {
    return this.#simulation.contextOf(group);
  }

  /** Stops updating the context of a group whose decisions are made. */
  forget(group: TaskGroup): void {
    this.#simulation.forget(group);
  }

  instancesOn({ jobUid }: TaskGroup, agent: AgentId): number {
    return this.#simulation.spreadOf(jobUid).on(agent);
  }

  get hasOffers(): boolean {
    return this.#offersOn.size > 0;
  }

  labelsOf(agent: AgentId): Readonly<Record<string, string>> | undefined {
    return this.#input.cluster?.node(agent)?.labels;
  }

  isRefusedSomewhere({ jobUid }: TaskGroup): boolean {
    return [...(this.#input.refusedBy?.(jobUid).values() ?? [])].some(({ isFresh }) => isFresh);
  }

  /** Returns the tasks that will end. */
  leaving(): readonly TaskView[] {
    return [...this.#gone];
  }

  isGone(task: TaskView): boolean {
    return this.#gone.has(task);
  }

  /** Returns the tasks that stay on an agent. */
  tasksOn(agent: AgentId): readonly TaskView[] {
    const tasks = this.#tasksOn.get(agent) ?? [];
    return this.#gone.size === 0 ? tasks : tasks.filter((task) => !this.#gone.has(task));
  }

  hostFor(agent: AllocatorAgent, { role }: TaskGroup): AgentHost {
    const room = roomFor(agent, role, this.#allocations(agent.id, this.tasksOn(agent.id)));
    return { agent, role, revocable: NO_RESOURCES, ...room };
  }

  /**
   * Returns the task as quotas count it. Its reservation may have shrunk or gone since it started,
   * so its reserved part is what its end would not give back to the unreserved resources.
   */
  charged(task: TaskView): ExistingTask {
    if (isEmpty(task.reserved)) return task;
    const agent = this.agents.get(task.agent);
    if (agent === undefined) return { ...task, reserved: NO_RESOURCES };
    const others = this.tasksOn(agent.id).filter((other) => other !== task);
    const unreservedOf = (tasks: readonly TaskView[]) =>
      sumOf(
        chargeReservations(agent, this.#allocations(agent.id, tasks)).map((it) => it.unreserved),
      );
    const freed = subtract(unreservedOf([...others, task]), unreservedOf(others));
    return { ...task, reserved: subtract(task.resources, freed) };
  }

  /** Removes a task that stays, or puts back a task that was removed. */
  toggle(task: TaskView): void {
    this.#steps.push(task);
    if (this.#flip(task)) this.#simulation.remove(this.charged(task));
    else this.#simulation.putBack(this.charged(task));
  }

  /** Reverts the latest `toggle`. A `place` in between cannot be reverted. */
  undo(): void {
    const task = this.#steps.pop();
    if (task === undefined) return;
    this.#flip(task);
    this.#simulation.undo();
  }

  /** Promises room to one task of the group, without checking that it fits. */
  place(group: TaskGroup, agent: AllocatorAgent, rescind: readonly OfferId[] = []): void {
    const { id } = agent;
    const { role, resources, revocable } = group;
    const host = this.hostFor(agent, group);
    const reserved = min(resources, host.reserved ?? NO_RESOURCES);
    const placed = { agent: id, framework: JOBS_FRAMEWORK, role, resources, revocable, reserved };
    this.#placedOn.set(id, [...(this.#placedOn.get(id) ?? []), { ...placed, kind: 'task' }]);
    const offers = this.#offersOn.get(id)?.filter((offer) => !rescind.includes(offer.id));
    if (offers !== undefined) this.#offersOn.set(id, offers);
    this.#quotaNow &&= withTask(this.#quotaNow, { ...group, ...placed }, 1);
    this.#simulation.place(group, host);
  }

  /** Returns the delay of a task that fits on the agent in this forecast. */
  delayOn(agent: AllocatorAgent, group: TaskGroup): Delay {
    const fitsBeside = (tasks: readonly TaskView[], offers: readonly Allocation[]): boolean => {
      const allocations = [...this.#allocations(agent.id, tasks), ...offers];
      return fits(group.resources, roomFor(agent, group.role, allocations).resources);
    };
    const [all, staying] = [this.#tasksOn.get(agent.id) ?? [], this.tasksOn(agent.id)];
    const awaitsRoom = all.length > staying.length && !fitsBeside(all, []);
    const spared: RescindableOffer[] = [];
    const rescind: OfferId[] = [];
    for (const offer of this.#offersOn.get(agent.id) ?? [])
      if (fitsBeside(awaitsRoom ? staying : all, [...spared, offer])) spared.push(offer);
      else rescind.push(offer.id);
    const awaitsQuota = this.awaitsQuota(agent, group);
    return { rescind, awaitsTasks: awaitsRoom || awaitsQuota, awaitsQuota };
  }

  /** Whether a task that fits in this forecast would exceed a quota while leaving tasks count. */
  awaitsQuota(agent: AllocatorAgent, group: TaskGroup): boolean {
    return (
      this.#gone.size > 0 &&
      quotaVeto(this.#quotaNow, requestOn(this.hostFor(agent, group), group)) !== undefined
    );
  }

  #allocations(agent: AgentId, tasks: readonly TaskView[]): readonly Allocation[] {
    const placed = this.#placedOn.get(agent);
    return placed === undefined
      ? tasks.map(taskAllocation)
      : [...tasks.map(taskAllocation), ...placed];
  }

  /** Returns true if the task is gone afterwards. */
  #flip(task: TaskView): boolean {
    if (this.#gone.delete(task)) return false;
    this.#gone.add(task);
    return true;
  }
}

/** An agent that is closed only by its Pod limit opens when a task ends. `places` has the limit. */
function withoutPodLimit(agent: AllocatorAgent): AllocatorAgent {
  if (agent.unschedulableReason !== POD_LIMIT) return agent;
  const { unschedulableReason: _reason, ...rest } = agent;
  return { ...rest, schedulable: true };
}
