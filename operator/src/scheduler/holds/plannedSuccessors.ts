import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { subtract } from '../../../../common/model/resources.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import type { RoomOnAgent } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';

interface Planned {
  readonly old: TaskView;
  readonly agent: AgentId;
  readonly group: TaskGroup;
}

/**
 * The free room that updates count on before `SuccessorHolds` holds it, so that two updates do not count
 * on the same room. A hold begins when the old task is being stopped or, on another agent, has ended.
 * Does not: keep the room from waiting tasks, or survive a change of leader.
 */
export class PlannedSuccessors {
  readonly #pods: World['pods'];
  /** By `namespace/name` of the job. */
  readonly #byJob = new Map<string, readonly Planned[]>();

  constructor(pods: World['pods']) {
    this.#pods = pods;
  }

  /** `agents` has the agent of each old task's successor. */
  add(job: string, group: TaskGroup, agents: ReadonlyMap<TaskView, AgentId>): void {
    const added = Array.from(agents, ([old, agent]) => ({ old, agent, group }));
    const keys = new Set(added.map(({ old }) => old.key));
    const earlier = this.#byJob.get(job)?.filter(({ old }) => !keys.has(old.key)) ?? [];
    this.#byJob.set(job, [...earlier, ...added]);
  }

  /** Call it after each decision about a job. It keeps the plans that are being carried out. */
  review(job: string, kills: readonly { readonly task: TaskView }[]): void {
    const keys = new Set(kills.map(({ task }) => task.key));
    const begun = this.#byJob
      .get(job)
      ?.filter(({ old }) => keys.has(old.key) || this.#stateOf(old) === 'stopping');
    if (begun?.length) this.#byJob.set(job, begun);
    else this.forget(job);
  }

  forget(job: string): void {
    this.#byJob.delete(job);
  }

  /** Returns the room that the updates of other jobs count on. */
  ofOthers(job: string): readonly RoomOnAgent[] {
    return [...this.#byJob]
      .flatMap(([key, planned]) => (key === job ? [] : planned))
      .flatMap((planned) => this.#unheld(planned) ?? []);
  }

  #unheld({ old, agent, group: { resources, revocable } }: Planned): RoomOnAgent | undefined {
    const state = this.#stateOf(old);
    if (state === 'ended') return undefined;
    if (agent !== old.agent) return { agent, resources, revocable, pods: 1 };
    if (state === 'stopping') return undefined;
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
