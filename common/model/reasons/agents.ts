import { AGENT_FAULTS, LENDING_FAULTS } from '../agentMessages.ts';

/** The reasons in the conditions of Agents. */
export const AGENT_REASONS = [
  {
    title: 'Agent',
    where:
      'Mezzo keeps an object of the kind Agent for each node. These reasons appear in its condition `Ready`, unless the entry begins with another condition. A node that is "offered" is available for new Pods, of jobs as well as of frameworks.',
    reasons: {
      Offering: "The node's free capacity is available for new Pods.",
      NodeNotFound: 'No node has this name. Delete the Agent if the name is misspelt.',
      ...AGENT_FAULTS,
      DevicesPaused:
        "In `DevicesReady`: the kubelet has rejected several Pods in a row, so Mezzo has quarantined the devices that they asked for. For a while, the node gets no Pod that needs those devices. Check the node's device plugin.",
      DevicesOnTrial:
        'In `DevicesReady`: the quarantine is over. The next Pod that needs those devices shows whether the node works again.',
      OnlyDaemons: 'In `Dedicated`: only tasks and daemons run on the node.',
      OtherPods:
        'In `Dedicated`: Pods other than tasks and daemons run on the node. Move those Pods, or set `spec.mode` to `Shared`.',
    },
  },
  {
    title: 'Lending',
    where:
      'These reasons are about [oversubscription](../guide/oversubscription.md): revocable Pods run on CPU that other Pods, its "owners", have requested but leave idle. The reasons appear in the condition `Lending` of an Agent. Every reason except `IdleCpu` says why the node has no CPU for revocable Pods.',
    reasons: {
      IdleCpu: 'Revocable Pods may use the idle CPU of the node.',
      ...LENDING_FAULTS,
    },
  },
] as const;
