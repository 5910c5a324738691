/** Facts about the master itself. Times in ms since the epoch. */
export interface MasterFacts {
  readonly id: string;
  readonly pid: string;
  readonly hostname: string;
  readonly ip: string;
  readonly port: number;
  readonly startMs: number;
  readonly electedMs: number | undefined;
  readonly buildUser: string;
  readonly capabilities: readonly string[];
}

/** Capabilities of every agent, as in Mesos's `AgentInfo.Capability`. */
export const AGENT_CAPABILITIES: readonly string[] = [
  'MULTI_ROLE',
  'HIERARCHICAL_ROLE',
  'RESERVATION_REFINEMENT',
  'AGENT_DRAINING',
];

/** Capabilities of the master, as in Mesos's `MasterInfo.Capability`. */
export const MASTER_CAPABILITIES: readonly string[] = [
  'AGENT_UPDATE',
  'AGENT_DRAINING',
  'QUOTA_V2',
];
