import type { ClusterHealth } from '../../operator/src/views/gatherHealth.ts';
import type { ProcessHealth } from '../../operator/src/views/types.ts';

/** Health data of a cluster with no problems. */
export const CALM_CLUSTER: ClusterHealth = {
  waiting: [],
  refusedPods: [],
  unreadyQuotas: [],
  idleReserved: new Map(),
  owedTasks: new Map(),
  guaranteed: {},
  liveCapacity: {},
  missedRuns: [],
  heldTasks: 0,
  silentAgents: 0,
  suspectAgents: 0,
  rejectingAgents: 0,
};
export const CALM_PROCESS: ProcessHealth = {
  leaderChanges: 0,
  quarantineSeconds: 0,
  connectedFrameworks: 0,
  drifts: { count: 0 },
  unreadable: new Map(),
  queues: [],
};
