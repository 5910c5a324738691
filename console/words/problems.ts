import type { ProblemName } from '../../common/model/problems/problemTable.ts';

/** The title of each problem that a status can report. */
const TITLES: { readonly [Name in ProblemName]: string } = {
  NotInEffect: 'Not in effect',
  OverCommitted: 'Quota over-committed',
  GuaranteeOccupied: 'Guarantee occupied',
  UnlimitedProduction: 'Production above share',
  PoolWithoutNodes: 'Pool lacks nodes',
  ReservationUnbound: 'Reservation not bound',
  MaintenanceBlocked: 'Maintenance blocked',
  StageStalled: 'Preview environment stalled',
  NodeNotReady: 'Node silent',
  AgentSuspect: 'Node may be down',
  NodeAgentSilent: 'Usage not reported',
  NodeRejectsPods: 'Node rejects Pods',
  NodeNotDedicated: 'Node not dedicated',
  ActuatorFails: 'Actuator fails',
  LendingFails: 'Oversubscription fails',
  WorkRefused: 'Refused',
  CannotStart: 'Cannot start',
  JobFailed: 'Failed',
  JobSkipped: 'Skipped',
  InstancesFailing: 'Tasks failing',
  ProcessFailing: 'Process failing',
  TaskSizeTooLarge: 'Task size too large',
  GangStuck: 'Gang stuck',
  UpdateFailed: 'Update stopped',
  RolloutStuck: 'Rollout stuck',
  FrameworkDisconnected: 'Framework disconnected',
  ReceiverFailing: 'Receiver failing',
  Warning: 'Warning',
};

/** An operator of a later release may name other problems. */
export const problemTitle = (name: ProblemName): string =>
  Object.hasOwn(TITLES, name) ? TITLES[name] : TITLES.Warning;
