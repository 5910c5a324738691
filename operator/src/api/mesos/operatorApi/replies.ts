import type { OperatorCallType } from '../../../../../common/schema/mesos/operatorCall.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import { MESOS_VERSION } from '../../../../../common/schema/mesos/version.ts';
import type { ClusterView } from '../../../mesos/state/types.ts';
import { wireMaintenanceStatus, wireSchedule } from './maintenanceWire.ts';
import type { MasterFacts } from './masterFacts.ts';
import { wireQuota, wireWeights } from './quotaWire.ts';
import {
  getAgents,
  getExecutors,
  getFrameworks,
  getMaster,
  getRoles,
  getState,
  getTasks,
} from './v1.ts';

export interface ReplyInput {
  /** The part of the cluster the caller may see. */
  readonly view: ClusterView;
  readonly facts: MasterFacts;
  /** The operator's flags; undefined if the caller may not see them. */
  readonly flags: { readonly [name: string]: string } | undefined;
  readonly metrics: () => { readonly [key: string]: number };
  readonly logLevel: string;
}

export type ReadCall = Extract<OperatorCallType, `GET_${string}`>;

/** Mesos log verbosity for each log level. All other levels map to 0, which omits debug output. */
const VERBOSITY: { readonly [level: string]: number } = { debug: 1, trace: 2 };

/**
 * Builds the reply body for each read call. A builder returns `undefined` if the caller may not see
 * the data.
 */
const REPLIES = {
  GET_HEALTH: () => ({ healthy: true }),
  GET_FLAGS: ({ flags }) =>
    flags && { flags: Object.entries(flags).map(([name, value]) => ({ name, value })) },
  GET_VERSION: ({ facts }) => ({
    version_info: { version: MESOS_VERSION, build_user: facts.buildUser },
  }),
  GET_METRICS: ({ metrics }) => ({
    metrics: Object.entries(metrics()).map(([name, value]) => ({ name, value })),
  }),
  GET_LOGGING_LEVEL: ({ logLevel }) => ({ level: VERBOSITY[logLevel] ?? 0 }),
  GET_STATE: ({ view }) => getState(view),
  GET_AGENTS: ({ view }) => getAgents(view),
  GET_FRAMEWORKS: ({ view }) => getFrameworks(view),
  GET_EXECUTORS: ({ view }) => getExecutors(view),
  // Always empty: an operation is already complete when its response is sent.
  GET_OPERATIONS: () => ({}),
  GET_TASKS: ({ view }) => getTasks(view),
  GET_ROLES: ({ view }) => getRoles(view),
  GET_WEIGHTS: ({ view }) => {
    const weights = wireWeights(view);
    return weights.length === 0 ? {} : { weight_infos: weights };
  },
  GET_MASTER: ({ facts }) => getMaster(facts),
  GET_MAINTENANCE_STATUS: ({ view }) => ({ status: wireMaintenanceStatus(view) }),
  GET_MAINTENANCE_SCHEDULE: ({ view }) => ({ schedule: wireSchedule(view) }),
  GET_QUOTA: ({ view }) => ({ status: wireQuota(view) }),
} as const satisfies Record<ReadCall, (input: ReplyInput) => WireObject | undefined>;

/** Exported for the test that covers all routes. */
export const READ_CALLS: readonly string[] = Object.keys(REPLIES);

export function isRead(kind: OperatorCallType): kind is ReadCall {
  return Object.hasOwn(REPLIES, kind);
}

/** Returns the full reply to a read call, or undefined if the caller may not see the data. */
export function replyTo(kind: ReadCall, input: ReplyInput): WireObject | undefined {
  const body = REPLIES[kind](input);
  return body === undefined ? undefined : { type: kind, [kind.toLowerCase()]: body };
}
