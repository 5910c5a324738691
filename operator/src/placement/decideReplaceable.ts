import type { AgentId } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import {
  add,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { guaranteeInTheWay } from '../allocator/guaranteeCheck.ts';
import { type RoleConsumption, wouldExceed } from '../allocator/quotaCheck.ts';
import { tierExcess } from '../allocator/tierCheck.ts';
import type { AllocatorAgent } from '../allocator/types.ts';
import {
  decidePendingReport,
  freeInCluster,
  heldBack,
  largerThanAgents,
  type PendingReportInput,
} from './decidePendingReport.ts';
import { groupPlacement } from './groupPlacement.ts';
import type { PlacementRules } from './podRules/placementRules.ts';
import { seenPodOf } from './seenPod.ts';

/** A task that an update may stop, or has stopped. */
export interface OldTask {
  readonly agent: AgentId;
  readonly role: string;
  readonly tier: Tier;
  readonly resources: Resources;
  readonly revocable: Resources;
  readonly pod?: Pod;
}

export interface ReplaceableInput<Task extends OldTask> extends PendingReportInput {
  /** Working old tasks, in the order in which to replace them. */
  readonly candidates: readonly Task[];
  readonly count: number;
  /** Tasks that are already being stopped. The capacity they free is for their own successors. */
  readonly leaving: readonly OldTask[];
  /** Number of successors that are not placed yet although their old tasks are gone. */
  readonly owed: number;
  /** Creates new `rules`, since they change with each placed or removed task. */
  readonly makeRules?: () => PlacementRules;
}

export interface Replaceable<Task> {
  /** Up to `count` candidates whose successors all fit at the same time. */
  readonly tasks: readonly Task[];
  /** Why fewer than `count` tasks were chosen although candidates remain. */
  readonly held?: string;
}

/**
 * Decides which old tasks may be stopped. A task qualifies if its successor fits somewhere,
 * counting the capacity that the old tasks free.
 * Does not: consider other jobs that may take this capacity first.
 */
export function decideReplaceable<Task extends OldTask>(
  input: ReplaceableInput<Task>,
): Replaceable<Task> {
  const tooLarge = largerThanAgents(input);
  if (tooLarge !== undefined) return { tasks: [], held: tooLarge };
  const room = new Room(input);
  for (const old of input.leaving) room.replace(old);
  for (let owed = 0; owed < input.owed; owed++) room.replace(undefined);
  const tasks: Task[] = [];
  let held: string | undefined;
  for (const old of input.candidates) {
    if (tasks.length >= input.count) break;
    if (room.replace(old)) tasks.push(old);
    else held ??= room.whyNot(old);
  }
  return tasks.length >= input.count || held === undefined ? { tasks } : { tasks, held };
}

/** The cluster as it will be after some tasks were replaced. */
class Room {
  readonly #input: PendingReportInput;
  readonly #agents: ReadonlyMap<string, AllocatorAgent>;
  #consumption: RoleConsumption;
  /** Free resources in the whole cluster. */
  #free: Resources;
  /** Tasks stopped on each agent; `#taken` counts their successors. */
  readonly #freed = new Map<string, Pick<OldTask, 'resources' | 'revocable'>[]>();
  readonly #taken = new Map<string, number>();
  /** True if no agent has room for another task unless a task is stopped there. */
  #isFull = false;
  /** Placement rules, updated with the replacements so far. */
  readonly #rules: PlacementRules | undefined;

  constructor(input: ReplaceableInput<OldTask>) {
    this.#input = input;
    this.#rules = input.makeRules?.();
    this.#agents = new Map(input.agents.map((agent) => [agent.id, agent]));
    this.#consumption = input.consumption;
    const hasGuarantees = input.consumption.roles.some((role) => !isEmpty(role.guarantees));
    this.#free = hasGuarantees ? freeInCluster(input) : NO_RESOURCES;
  }

  /** Stops `old`, if given, and places a successor. Without room it changes nothing and returns false. */
  replace(old: OldTask | undefined): boolean {
    const { group } = this.#input;
    const consumption = without(this.#consumption, old);
    if (wouldExceed(consumption, group.role, group.resources) !== null) return false;
    if (tierExcess(consumption.roles, consumption.tierUse ?? new Map(), group) !== null)
      return false;
    const free = add(this.#free, old?.resources ?? NO_RESOURCES);
    if (guaranteeInTheWay({ consumption, free }, group.role, group.resources) !== null)
      return false;
    this.#count(old, -1);
    const agent = this.#placeFor(old);
    if (agent === undefined) {
      this.#count(old, 1);
      return false;
    }
    this.#rules?.change({ node: agent, leaving: false, placement: groupPlacement(group) }, 1);
    this.#free = subtract(free, group.resources);
    this.#consumption = charged(consumption, group, add);
    if (old !== undefined) this.#freed.set(old.agent, [...(this.#freed.get(old.agent) ?? []), old]);
    this.#taken.set(agent, (this.#taken.get(agent) ?? 0) + 1);
    this.#isFull = false;
    return true;
  }

  whyNot(old: OldTask): string {
    this.#count(old, -1);
    const { summary } = decidePendingReport({
      ...this.#after(old),
      consumption: without(this.#consumption, old),
    });
    this.#count(old, 1);
    return summary;
  }

  #count(old: OldTask | undefined, by: 1 | -1): void {
    if (old?.pod !== undefined) this.#rules?.change(seenPodOf(old.pod), by);
  }

  #placeFor(old: OldTask | undefined): AgentId | undefined {
    const after = this.#after(old);
    const own = old === undefined ? undefined : this.#agents.get(old.agent);
    if (own !== undefined && heldBack(own, after) === undefined) return own.id;
    // If rules count instances, stopping one instance may allow a successor on any agent.
    const isCounted =
      this.#rules?.dependOnPods === true ||
      this.#input.group.constraints.some((constraint) => constraint.operator === 'MaxPerValue');
    if (this.#isFull && !isCounted) return undefined;
    const other = this.#input.agents.find((agent) => heldBack(agent, after) === undefined);
    this.#isFull = other === undefined;
    return other?.id;
  }

  #after(old: OldTask | undefined): PendingReportInput {
    const { group, freeOn, sameJobPerValue } = this.#input;
    const freedOn = (agent: string) => [
      ...(this.#freed.get(agent) ?? []),
      ...(old?.agent === agent ? [old] : []),
    ];
    return {
      ...this.#input,
      ...(this.#rules === undefined ? {} : { rules: this.#rules }),
      freeOn: (agent) => {
        const free = freeOn(agent);
        const freed = freedOn(agent.id);
        const taken = Array.from({ length: this.#taken.get(agent.id) ?? 0 }, () => group);
        const left = (name: 'resources' | 'revocable'): Resources =>
          subtract(
            add(free[name], sumOf(freed.map((task) => task[name]))),
            sumOf(taken.map((task) => task[name])),
          );
        return { resources: left('resources'), revocable: left('revocable') };
      },
      sameJobPerValue: (attribute, value) => {
        let count = sameJobPerValue(attribute, value);
        const hasValue = (agent: string): boolean =>
          this.#agents.get(agent)?.attributes[attribute] === value;
        for (const [agent, taken] of this.#taken) if (hasValue(agent)) count += taken;
        for (const [agent, freed] of this.#freed) if (hasValue(agent)) count -= freed.length;
        return old !== undefined && hasValue(old.agent) ? count - 1 : count;
      },
    };
  }
}

const without = (tree: RoleConsumption, old: OldTask | undefined): RoleConsumption =>
  old === undefined ? tree : charged(tree, old, subtract);

/** The consumption with one task added (`add`) or removed (`subtract`). */
function charged(
  tree: RoleConsumption,
  task: Omit<OldTask, 'agent'>,
  change: (left: Resources, right: Resources) => Resources,
): RoleConsumption {
  const consumed = new Map(tree.consumed);
  const tierUse = new Map(tree.tierUse ?? []);
  for (const path of pathAndAncestors(task.role)) {
    consumed.set(path, change(consumed.get(path) ?? NO_RESOURCES, task.resources));
    const tiers = tierUse.get(path) ?? {};
    const held = add(task.resources, task.revocable);
    tierUse.set(path, { ...tiers, [task.tier]: change(tiers[task.tier] ?? NO_RESOURCES, held) });
  }
  return { ...tree, consumed, ...(tree.tierUse === undefined ? {} : { tierUse }) };
}
