import { KILL_WORDS } from '../../../../../common/explain/stops.ts';
import {
  type AgentId,
  agentId,
  type FrameworkId,
  type TaskId,
} from '../../../../../common/model/ids.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { Node, Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { MesosTaskState, WireTaskStatus } from '../../../../../common/schema/mesos/event.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import type { Audience } from './audience.ts';
import { stateFor } from './endings.ts';
import type { PodWriter } from './podWriter.ts';
import { UnreachableAgents } from './unreachableAgents.ts';

export interface ReachabilityOptions {
  readonly clock: Clock;
  readonly writer: Pick<PodWriter, 'request'>;
  readonly audience: (framework: FrameworkId, namespace: string) => Audience;
  readonly deliver: (framework: FrameworkId, status: WireTaskStatus) => boolean;
}

/** A task on an agent. */
export interface PlacedTask {
  readonly framework: FrameworkId;
  readonly task: TaskId;
  readonly agent: AgentId;
  readonly pod: Pod;
}

/**
 * Tracks unreachable agents and reports the tasks on them.
 * Source: Mesos `Master::_markUnreachable` and `Master::__reregisterSlave`.
 */
export class Reachability {
  readonly #options: ReachabilityOptions;
  readonly #agents = new UnreachableAgents();

  constructor(options: ReachabilityOptions) {
    this.#options = options;
  }

  /**
   * Processes a node change. Returns the node's agent if the agent has become unreachable, or
   * reachable again.
   */
  observe(change: Pick<CacheEvent<Node>, 'kind' | 'object'>): AgentId | undefined {
    const agent = agentId(change.object.metadata.name);
    const hasChanged = this.#agents.observe(agent, change);
    return hasChanged && change.kind !== 'deleted' ? agent : undefined;
  }

  /** The state to report for a live task whose last known state is `state`. */
  stateOn(agent: AgentId, state: MesosTaskState): MesosTaskState {
    return this.#agents.sinceMs(agent) === undefined ? state : 'TASK_UNREACHABLE';
  }

  /**
   * Reports a task whose agent has become unreachable or reachable again. The update has no uuid,
   * so it is not acknowledged.
   */
  report({ framework, task, agent, pod }: PlacedTask, state: MesosTaskState): void {
    const { audience, clock, deliver, writer } = this.#options;
    const who = audience(framework, pod.metadata.namespace ?? '');
    if (who.kind !== 'known') return;
    const partitionAware = who.capabilities.has('PARTITION_AWARE');
    const sinceMs = this.#agents.sinceMs(agent);
    // TASK_LOST is terminal for this framework, so the task must not continue when the agent
    // returns.
    if (!partitionAware && sinceMs !== undefined)
      writer.request(pod, {
        kill: {
          graceSeconds: undefined,
          reason: KILL_WORDS.AgentUnreachable(),
          cause: 'AgentUnreachable',
        },
      });
    if (!partitionAware && sinceMs === undefined) return;
    deliver(framework, {
      task_id: { value: task },
      state: stateFor(state, partitionAware),
      source: 'SOURCE_MASTER',
      agent_id: { value: agent },
      timestamp: clock.nowMs() / 1000,
      ...(sinceMs === undefined
        ? { reason: 'REASON_AGENT_REREGISTERED', message: `Agent ${agent} is back` }
        : {
            reason: 'REASON_AGENT_REMOVED',
            message: `Agent ${agent} is unreachable: its kubelet sends no status`,
            unreachable_time: { nanoseconds: sinceMs * 1e6 },
          }),
    });
  }
}
