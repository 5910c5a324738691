import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { subtract } from '../../../../common/model/resources.ts';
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
}

/** What one step of a job's update has decided about successors. */
interface UpdateStep {
  readonly group: TaskGroup;
  /** For each task to be replaced, the agent on which its successor fits. */
  readonly agents: ReadonlyMap<TaskView, AgentId>;
  /** The job's own tasks that are stopped in this step. */
  readonly stopped: readonly TaskView[];
}

interface Planned extends Pick<UpdateStep, 'group'> {
  readonly old: TaskView;
  readonly agent: AgentId;
}

/**
 * Remembers which room each update plans to use, so that two updates do not plan with the same
 * room. An entry counts until its old task starts to terminate. The successor then has a hold.
 * Does not: stop waiting tasks from taking free room, or survive a change of leader.
 */
export class PlannedSuccessors {
  readonly #pods: World['pods'];
  /** The keys are the `namespace/name` of the jobs. */
  readonly #byJob = new Map<string, readonly Planned[]>();

  constructor(pods: World['pods']) {
    this.#pods = pods;
  }

  /**
   * Records a successor for each task that the job is stopping now. Also forgets the job's earlier
   * entries, unless their replacement is still in progress.
   */
  record(job: string, { group, agents, stopped }: UpdateStep): void {
    const added = stopped.flatMap((old) => {
      const agent = agents.get(old);
      return agent === undefined ? [] : { old, agent, group };
    });
    const addedKeys = new Set(added.map(({ old }) => old.key));
    const stoppedKeys = new Set(stopped.map(({ key }) => key));
    const isUnderWay = ({ old }: Planned): boolean => stoppedKeys.has(old.key);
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
    return this.#running().map(({ group, old, agent }) =>
      promisedStart(group, { ...old, agent }, [old]),
    );
  }

  /** Returns the planned successors of all jobs. */
  list(): readonly PlannedSuccessor[] {
    return this.#running().map((planned) => ({
      group: planned.group,
      room: unheldRoomOf(planned),
    }));
  }

  #running(): readonly Planned[] {
    return [...this.#byJob.values()].flat().filter(({ old }) => this.#isRunning(old));
  }

  #isRunning({ pod: { metadata } }: TaskView): boolean {
    const pod = this.#pods.get(metadata);
    const task = pod && pod.metadata.uid === metadata.uid ? liveTaskOf(pod) : undefined;
    return task !== undefined && !isLeaving(task);
  }
}

function unheldRoomOf({ old, agent, group: { resources, revocable } }: Planned): RoomOnAgent {
  if (agent !== old.agent) return { agent, resources, revocable, pods: 1 };
  return {
    agent,
    resources: subtract(resources, old.resources),
    revocable: subtract(revocable, old.revocable),
    pods: 0,
  };
}
