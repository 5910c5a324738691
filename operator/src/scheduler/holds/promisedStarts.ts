import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask } from '../../../../common/model/job.ts';
import { holdKey } from '../../capacity/hold.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/** Returns the promise that an instance starts on `agent` once the tasks in `replaces` have ended. */
export function promisedStart(
  needs: Omit<PromisedStart, 'instance' | 'agent' | 'replaces'>,
  { instance, agent }: Pick<PromisedStart, 'instance' | 'agent'>,
  replaces: readonly TaskView[],
): PromisedStart {
  const { jobKey, role, tier, priority, resources, revocable } = needs;
  const task = { jobKey, role, tier, priority, resources, revocable };
  return { ...task, instance, agent, replaces: replaces.map(taskAllocation) };
}

interface Options {
  /** Returns the tasks of an agent, including those that are being launched. */
  readonly tasksOn: (agent: AgentId) => readonly TaskView[];
  readonly hasEnded: (task: TaskView) => boolean;
  /** Called with the `holdKey` of each plan that is outdated by the time it is stored. */
  readonly onOutdated: (key: string) => void;
}

/**
 * Keeps the quota of a pass's plans from their decision until they are stored, and so have holds.
 * Their room is not kept meanwhile, so a plan is *outdated* if another task starts on its agent.
 */
export class DecidedStarts {
  readonly #starts = new Set<{ start: PromisedStart; readonly victims: readonly TaskView[] }>();
  readonly #options: Options;
  readonly #seen = new Map<string, { agent: AgentId; tasks: ReadonlySet<string> }>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** A promise takes over the quota of each victim that ends by itself. */
  get list(): readonly PromisedStart[] {
    return Array.from(this.#starts, (entry) => {
      const live = entry.victims.filter((task) => !this.#options.hasEnded(task));
      if (live.length < entry.start.replaces.length)
        entry.start = promisedStart(entry.start, entry.start, live);
      return entry.start;
    });
  }

  isOutdated(key: string): boolean {
    const seen = this.#seen.get(key);
    return !!seen && this.#options.tasksOn(seen.agent).some((task) => !seen.tasks.has(task.key));
  }

  async during<T>(
    planned: readonly { readonly task: PendingTask; readonly plan: PreemptionPlan }[],
    store: () => Promise<T>,
  ): Promise<T> {
    const own = planned.map(({ task: { group, instance }, plan: { agent, victims } }) => ({
      start: promisedStart(group, { instance, agent: agent.id }, victims),
      victims,
    }));
    for (const entry of own) this.#starts.add(entry);
    const stopping = own.map(({ start }) => start).filter(({ replaces }) => replaces.length > 0);
    for (const [agent, starts] of Map.groupBy(stopping, (start) => start.agent)) {
      const tasks = new Set(this.#options.tasksOn(agent).map(({ key }) => key));
      for (const start of starts) this.#seen.set(holdKey(start), { agent, tasks });
    }
    return await store().finally(() => {
      for (const key of stopping.map(holdKey)) {
        if (this.isOutdated(key)) this.#options.onOutdated(key);
        this.#seen.delete(key);
      }
      for (const entry of own) this.#starts.delete(entry);
    });
  }
}
