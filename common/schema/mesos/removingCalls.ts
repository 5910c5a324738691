import type { MASTER_TABLES } from './proto/tables/master.ts';
import type { MESOS_TABLES } from './proto/tables/mesos.ts';
import type { SCHEDULER_TABLES } from './proto/tables/scheduler.ts';
import type { WireObject } from './proto/types.ts';

/**
 * The calls that remove or replace something. They are refused if they have an unknown field, which
 * Mesos would ignore: with `max` for `limits`, a config would read as empty and delete its quota.
 */

type OperatorType = keyof (typeof MASTER_TABLES)['enums']['master.Call.Type'];
type SchedulerType = keyof (typeof SCHEDULER_TABLES)['enums']['scheduler.Call.Type'];
type OperationType = keyof (typeof MESOS_TABLES)['enums']['Offer.Operation.Type'];

const OPERATOR_CALLS: ReadonlySet<unknown> = new Set<OperatorType>([
  'UPDATE_WEIGHTS',
  'UPDATE_QUOTA',
  'SET_QUOTA',
  'REMOVE_QUOTA',
  'UNRESERVE_RESOURCES',
  'DESTROY_VOLUMES',
  'SHRINK_VOLUME',
  'UPDATE_MAINTENANCE_SCHEDULE',
  'START_MAINTENANCE',
  'STOP_MAINTENANCE',
  'DRAIN_AGENT',
  'DEACTIVATE_AGENT',
  'REACTIVATE_AGENT',
  'MARK_AGENT_GONE',
  'TEARDOWN',
]);

/**
 * SUBSCRIBE replaces the FrameworkInfo too, but is not listed: a framework that cannot subscribe
 * again loses its tasks. DECLINE, REVIVE and SUPPRESS change only what is offered next.
 */
const SCHEDULER_CALLS: ReadonlySet<unknown> = new Set<SchedulerType>([
  'KILL',
  'SHUTDOWN',
  'TEARDOWN',
  'UPDATE_FRAMEWORK',
]);

const OPERATIONS: ReadonlySet<unknown> = new Set<OperationType>([
  'UNRESERVE',
  'DESTROY',
  'SHRINK_VOLUME',
  'DESTROY_DISK',
]);

export const isRemovingOperatorCall = ({ type }: WireObject): boolean => OPERATOR_CALLS.has(type);

export function isRemovingSchedulerCall({ type, accept }: WireObject): boolean {
  if (type !== 'ACCEPT') return SCHEDULER_CALLS.has(type);
  const { operations = [] } = (accept ?? {}) as { readonly operations?: readonly WireObject[] };
  return operations.some((operation) => OPERATIONS.has(operation['type']));
}
