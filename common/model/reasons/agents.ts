import { AGENT_FAULTS, LENDING_FAULTS } from '../agentMessages.ts';

/** The reasons in the conditions of Agents. */
export const AGENT_REASONS = [
  {
    title: 'Agent',
    where: 'In `Ready`, unless the entry names another condition.',
    reasons: {
      Offering: 'Free capacity is offered.',
      NodeNotFound: 'No node has this name. Delete the Agent if the name is misspelt.',
      ...AGENT_FAULTS,
      DevicesPaused:
        'In `DevicesReady`, the kubelet has rejected several Pods in a row, so the node gets no task with those devices for a time. Check its device plugin.',
      DevicesOnTrial:
        'In `DevicesReady`, the pause is over, and the next task with those devices shows whether the node is repaired.',
      OnlyDaemons: 'In `Dedicated`, only tasks and daemons run on the node.',
      OtherPods:
        'In `Dedicated`, other Pods run there too. Move them, or set `spec.mode` to Shared.',
    },
  },
  {
    title: 'Lending',
    where: 'In the condition `Lending` of an Agent. All but the first say why no CPU is lent.',
    reasons: {
      IdleCpu: 'Idle CPU may be lent.',
      ...LENDING_FAULTS,
    },
  },
] as const;
