import { agentId } from '../../../../common/model/ids.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { Call } from '../../../../common/schema/mesos/call.ts';
import type {
  MesosReason,
  MesosTaskState,
  SchedulerEvent,
} from '../../../../common/schema/mesos/event.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { tasksOf } from './accept/decideOperations.ts';
import { UnreachableAgents } from './status/unreachableAgents.ts';
import type { CallCounts, JudgedCalls } from './types.ts';

/**
 * Counters since the start of a term. Source of names and meanings: Mesos `src/master/metrics.cpp`,
 * `docs/monitoring.md`.
 */
const COUNTER_NAMES = [
  'messages_register_framework',
  'messages_reregister_framework',
  'messages_unregister_framework',
  'messages_launch_tasks',
  'messages_decline_offers',
  'messages_revive_offers',
  'messages_suppress_offers',
  'messages_kill_task',
  'messages_reconcile_tasks',
  'messages_reconcile_operations',
  'messages_resource_request',
  'messages_framework_to_executor',
  'messages_executor_to_framework',
  'messages_exited_executor',
  'messages_status_update',
  'messages_status_update_acknowledgement',
  'messages_operation_status_update_acknowledgement',
  'valid_status_updates',
  'valid_status_update_acknowledgements',
  'invalid_status_update_acknowledgements',
  'valid_operation_status_update_acknowledgements',
  'invalid_operation_status_update_acknowledgements',
  'valid_framework_to_executor_messages',
  'invalid_framework_to_executor_messages',
  'valid_executor_to_framework_messages',
  'messages_register_slave',
  'messages_reregister_slave',
  'messages_unregister_slave',
  'slave_registrations',
  'slave_reregistrations',
  'slave_removals',
  'slave_removals/reason_unregistered',
  'slave_unreachable_scheduled',
  'slave_unreachable_completed',
  'tasks_finished',
  'tasks_failed',
  'tasks_killed',
  'tasks_lost',
  'tasks_error',
  'tasks_dropped',
  'tasks_gone',
  'tasks_gone_by_operator',
] as const;
type CounterName = (typeof COUNTER_NAMES)[number];

/** Calls whose counter does not depend on their content. */
const CALLS: Partial<Record<Call['kind'], CounterName>> = {
  TEARDOWN: 'messages_unregister_framework',
  DECLINE: 'messages_decline_offers',
  REVIVE: 'messages_revive_offers',
  SUPPRESS: 'messages_suppress_offers',
  KILL: 'messages_kill_task',
  RECONCILE: 'messages_reconcile_tasks',
  RECONCILE_OPERATIONS: 'messages_reconcile_operations',
  REQUEST: 'messages_resource_request',
  MESSAGE: 'messages_framework_to_executor',
  ACKNOWLEDGE: 'messages_status_update_acknowledgement',
  ACKNOWLEDGE_OPERATION_STATUS: 'messages_operation_status_update_acknowledgement',
};

/** The counters of a Mesos master, for dashboards; in memory, as in Mesos. */
export class MasterCounts implements CallCounts {
  readonly #counts = new Map<string, number>(COUNTER_NAMES.map((name) => [name, 0]));
  readonly #unreachable = new UnreachableAgents();
  #hasSeenAgents = false;

  /** Counts an accepted call. */
  call(call: Call): void {
    const name = CALLS[call.kind];
    if (name !== undefined) this.#add(name);
    if (call.kind === 'SUBSCRIBE')
      this.#add(
        call.frameworkId === undefined
          ? 'messages_register_framework'
          : 'messages_reregister_framework',
      );
    if (call.kind === 'ACCEPT')
      this.#add(
        tasksOf(call.body.operations).length > 0
          ? 'messages_launch_tasks'
          : 'messages_decline_offers',
      );
  }

  judged(what: JudgedCalls, isValid: boolean): void {
    this.#add(`${isValid ? 'valid' : 'invalid'}_${what}`);
  }

  /** Counts an event that was sent to a framework. */
  sent(event: SchedulerEvent): void {
    if (event.type === 'MESSAGE') {
      this.#add('messages_executor_to_framework');
      this.#add('valid_executor_to_framework_messages');
    }
    if (event.type === 'FAILURE' && event.failure.executor_id !== undefined)
      this.#add('messages_exited_executor');
    if (event.type !== 'UPDATE' || event.update.status.uuid === undefined) return;
    this.#add('messages_status_update');
    this.#add('valid_status_updates');
  }

  /**
   * Counts an ended task that has left the cluster view. Ended tasks still in the view are counted
   * from the view.
   */
  departed(state: MesosTaskState): void {
    this.#add(`tasks_${wordOf(state)}`);
  }

  /**
   * Counts a task that the master itself ended. `state` is the state that was sent to the
   * framework, and selects the counter.
   */
  refused(state: MesosTaskState, reason: MesosReason): void {
    this.departed(state);
    this.#add(`task_${wordOf(state)}/source_master/${reason.toLowerCase()}`);
  }

  observeNode(event: CacheEvent<Node>): void {
    const agent = agentId(event.object.metadata.name);
    const hasChanged = this.#unreachable.observe(agent, event);
    if (event.kind === 'added') {
      // Agents that existed before this master count as reregistered, as in Mesos.
      this.#add(this.#hasSeenAgents ? 'slave_registrations' : 'slave_reregistrations');
      this.#add(this.#hasSeenAgents ? 'messages_register_slave' : 'messages_reregister_slave');
    } else if (event.kind === 'deleted') {
      this.#add('slave_removals');
      this.#add('slave_removals/reason_unregistered');
      this.#add('messages_unregister_slave');
    } else if (hasChanged && this.#unreachable.sinceMs(agent) === undefined) {
      this.#add('slave_reregistrations');
      this.#add('messages_reregister_slave');
    } else if (hasChanged) {
      this.#add('slave_unreachable_scheduled');
      this.#add('slave_unreachable_completed');
    }
  }

  /** Called once all agents that existed at startup have been observed. */
  startAgents(): void {
    this.#hasSeenAgents = true;
  }

  /** The counters by their keys in `/metrics/snapshot`. */
  figures(): { readonly [key: string]: number } {
    return Object.fromEntries([...this.#counts].map(([name, count]) => [`master/${name}`, count]));
  }

  #add(name: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }
}

/** Converts `TASK_FINISHED` to `finished`. */
const wordOf = (state: MesosTaskState): string => state.slice('TASK_'.length).toLowerCase();
