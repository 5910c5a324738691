import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { subtract } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import type { RoomOnAgent } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { promisedStart } from './promisedStarts.ts';

/** A successor that an update plans to start. Its room is not yet fully held. */
export interface PlannedSuccessor {
  readonly group: TaskGroup;
  /** The additional room that the successor needs, beyond the old task's room and any held room. */
  readonly room: RoomOnAgent;
  /** The tasks that will be preempted for this successor or for others in the same update batch. */
  readonly victims: readonly TaskView[];
}

/** What one step of a job's update has decided about successors. */
interface UpdateStep {
  readonly group: TaskGroup;
  /** For each task to be replaced, the agent on which its successor fits. */
  readonly agents: ReadonlyMap<TaskView, AgentId>;
  readonly victims: readonly TaskView[];
  /** The job's own tasks that are stopped in this step. */
  readonly stopped: readonly TaskView[];
  /** The instances that have no task and have not begun a preemption. */
  readonly waiting: ReadonlySet<number>;
}

interface Planned extends Pick<UpdateStep, 'group' | 'victims'> {
  readonly old: TaskView;
  readonly agent: AgentId;
  /** The monotonic time at which the update chose the old task. */
  readonly atMs: number;
}

/**
 * A successor reserves its planned victims for at most this long. Without this limit, a slow stop
 * of the old task would keep other waiting tasks from preempting these victims.
 */
const MAX_RESERVED_MS = 60_000;

/**
 * Remembers which room each update plans to use and which tasks it plans to preempt, so that two
 * updates do not plan with the same room or victims. An entry is needed only until the successor
 * has a hold. That hold begins when the old task starts to terminate or, if the successor needs
 * victims, when the preemption begins.
 * Does not: stop waiting tasks from taking free room, or survive a change of leader.
 */
export class PlannedSuccessors {
  readonly #pods: World['pods'];
  readonly #clock: Clock;
  /** The keys are the `namespace/name` of the jobs. */
  readonly #byJob = new Map<string, readonly Planned[]>();

  constructor(pods: World['pods'], clock: Clock) {
    this.#pods = pods;
    this.#clock = clock;
  }

  /**
   * Records a successor for each task that the job is stopping now. Also forgets the job's earlier
   * entries, unless their replacement is still in progress.
   */
  record(job: string, { group, agents, victims, stopped, waiting }: UpdateStep): void {
    const atMs = this.#clock.monotonicMs();
    const added = stopped.flatMap((old) => {
      const agent = agents.get(old);
      return agent === undefined ? [] : { old, agent, group, victims, atMs };
    });
    const addedKeys = new Set(added.map(({ old }) => old.key));
    const stoppedKeys = new Set(stopped.map(({ key }) => key));
    const isUnderWay = (planned: Planned): boolean => {
      const { old } = planned;
      const state = this.#stateOf(old);
      if (state === 'ended') return planned.victims.length > 0 && waiting.has(old.instance);
      return state === 'stopping' || stoppedKeys.has(old.key);
    };
    const earlier = this.#byJob.get(job)?.filter(({ old }) => !addedKeys.has(old.key)) ?? [];
    const all = [...earlier.filter(isUnderWay), ...added];
    if (all.length > 0) this.#byJob.set(job, all);
    else this.forget(job);
  }

  forget(job: string): void {
    this.#byJob.delete(job);
  }

  /** Returns the quota of the successors whose old task still runs. `SuccessorHolds` has the others. */
  promises(): readonly PromisedStart[] {
    return [...this.#byJob.values()]
      .flat()
      .filter(({ old }) => this.#stateOf(old) === 'running')
      .map(({ group, old, agent }) => promisedStart(group, { ...old, agent }, [old]));
  }

  /** Returns the planned successors of all jobs. */
  list(): readonly PlannedSuccessor[] {
    return [...this.#byJob.values()].flat().flatMap((planned) => {
      const room = this.#unheld(planned);
      return room === undefined ? [] : { group: planned.group, room, victims: planned.victims };
    });
  }

  /**
   * Maps the key of each planned victim to the successor that will preempt the victim. Omits a
   * successor once it is pending. A pending successor searches for victims itself, and a pass
   * serves it before other tasks.
   */
  victims(
    isPending: (jobKey: string, instance: number) => boolean,
  ): ReadonlyMap<string, TaskGroup> {
    const sinceMs = this.#clock.monotonicMs() - MAX_RESERVED_MS;
    const awaited = [...this.#byJob.values()]
      .flat()
      .filter(({ old, group, atMs }) => atMs > sinceMs && !isPending(group.jobKey, old.instance));
    return new Map(awaited.flatMap(({ victims, group }) => victims.map(({ key }) => [key, group])));
  }

  #unheld({ old, agent, victims, group }: Planned): RoomOnAgent | undefined {
    const { resources, revocable } = group;
    const state = this.#stateOf(old);
    if (victims.length === 0 && state !== 'running') return undefined;
    if (agent !== old.agent) return { agent, resources, revocable, pods: 1 };
    return {
      agent,
      resources: subtract(resources, old.resources),
      revocable: subtract(revocable, old.revocable),
      pods: 0,
    };
  }

  #stateOf({ pod: { metadata } }: TaskView): 'running' | 'stopping' | 'ended' {
    const pod = this.#pods.get(metadata);
    const task = pod && pod.metadata.uid === metadata.uid ? liveTaskOf(pod) : undefined;
    if (task === undefined) return 'ended';
    return isLeaving(task) ? 'stopping' : 'running';
  }
}
