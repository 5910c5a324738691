import { LongList } from '../../../../../common/model/longList.ts';
import type { OperatorCallType } from '../../../../../common/schema/mesos/operatorCall.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import { MESOS_VERSION } from '../../../../../common/schema/mesos/version.ts';
import type { ClusterView } from '../../../mesosAdmin/state/types.ts';
import { wireMaintenanceStatus, wireSchedule } from './maintenanceWire.ts';
import type { MasterFacts } from './masterFacts.ts';
import { wireQuota, wireWeights } from './quotaWire.ts';
import type { Reading } from './reading.ts';
import {
  getAgents,
  getExecutors,
  getFrameworks,
  getMaster,
  getRoles,
  getState,
  getTasks,
} from './v1.ts';

interface MasterInput extends Pick<Reading, 'flags'> {
  readonly facts: MasterFacts;
  readonly logLevel: string;
}

interface ClusterInput {
  /** The part of the cluster the caller may see. */
  readonly view: ClusterView;
  readonly metrics: () => { readonly [key: string]: number };
}

export interface ReplySources {
  readonly master: () => Promise<MasterInput>;
  /** Reads every task, which takes seconds in a large cluster. */
  readonly cluster: () => Promise<ClusterInput>;
}

export type ReadCall = Extract<OperatorCallType, `GET_${string}`>;

/** Mesos log verbosity for each log level. All other levels map to 0, which omits debug output. */
const VERBOSITY: { readonly [level: string]: number } = { debug: 1, trace: 2 };

/** The replies that do not depend on the cluster; undefined if the caller may not see the data. */
const MASTER_REPLIES = {
  GET_HEALTH: () => ({ healthy: true }),
  GET_FLAGS: ({ flags }) =>
    flags && { flags: Object.entries(flags).map(([name, value]) => ({ name, value })) },
  GET_VERSION: ({ facts }) => ({
    version_info: { version: MESOS_VERSION, build_user: facts.buildUser },
  }),
  GET_LOGGING_LEVEL: ({ logLevel }) => ({ level: VERBOSITY[logLevel] ?? 0 }),
  GET_MASTER: ({ facts }) => getMaster(facts),
  // Always empty: an operation is already complete when its response is sent.
  GET_OPERATIONS: () => ({}),
} as const satisfies Partial<Record<ReadCall, (input: MasterInput) => WireObject | undefined>>;

type MasterCall = keyof typeof MASTER_REPLIES;

const CLUSTER_REPLIES = {
  GET_METRICS: ({ metrics }) => ({
    metrics: LongList.map(Object.entries(metrics()), ([name, value]) => ({ name, value })),
  }),
  GET_STATE: ({ view }) => getState(view),
  GET_AGENTS: ({ view }) => getAgents(view),
  GET_FRAMEWORKS: ({ view }) => getFrameworks(view),
  GET_EXECUTORS: ({ view }) => getExecutors(view),
  GET_TASKS: ({ view }) => getTasks(view),
  GET_ROLES: ({ view }) => getRoles(view),
  GET_WEIGHTS: ({ view }) => {
    const weights = wireWeights(view);
    return weights.length === 0 ? {} : { weight_infos: weights };
  },
  GET_MAINTENANCE_STATUS: ({ view }) => ({ status: wireMaintenanceStatus(view) }),
  GET_MAINTENANCE_SCHEDULE: ({ view }) => ({ schedule: wireSchedule(view) }),
  GET_QUOTA: ({ view }) => ({ status: wireQuota(view) }),
} as const satisfies Record<Exclude<ReadCall, MasterCall>, (input: ClusterInput) => WireObject>;

/** Exported for the test that covers all routes. */
export const READ_CALLS: readonly string[] = Object.keys({ ...MASTER_REPLIES, ...CLUSTER_REPLIES });

export function isRead(kind: OperatorCallType): kind is ReadCall {
  return READ_CALLS.includes(kind);
}

const isMasterCall = (kind: ReadCall): kind is MasterCall => Object.hasOwn(MASTER_REPLIES, kind);

/** Returns the full reply to a read call, or undefined if the caller may not see the data. */
export async function replyTo(
  kind: ReadCall,
  { master, cluster }: ReplySources,
): Promise<WireObject | undefined> {
  const body = isMasterCall(kind)
    ? MASTER_REPLIES[kind](await master())
    : CLUSTER_REPLIES[kind](await cluster());
  return body === undefined ? undefined : { type: kind, [kind.toLowerCase()]: body };
}
