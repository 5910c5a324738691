/** Messages that explain why an Agent is not Ready, by reason. */
export const AGENT_FAULTS = {
  NodeNotReady:
    'the node is not ready: its kubelet has stopped reporting or reports a problem; see kubectl describe node',
  NodeCordoned: 'the node is cordoned; run kubectl uncordon to allow new tasks',
  NodeTainted:
    'the node has a NoSchedule or NoExecute taint: only jobs and frameworks that tolerate it may use it (tolerations in spec.podTemplate)',
  NodeDeleting: 'the node is being deleted',
  AgentFrozen:
    'spec.freeze is true: running tasks continue, no new ones start; set it to false to resume offers',
  InMaintenance:
    'a MaintenanceWindow blocks new tasks; run kubectl get maintenancewindows to see when it ends',
  AgentSuspect:
    'the node agent has stopped reporting, so the node may be down: running tasks are left alone, and no new tasks start until the node agent reports again or the node has stayed ready for 2 minutes',
  AwaitingDaemonSets:
    'the node has just become usable: it is offered in a few seconds, so that the Pods of DaemonSets get their capacity first',
  NodeAgentSilent:
    'the node agent has not reported for 2 minutes, so usage is unknown and no idle CPU is offered; free capacity is still offered. See the log of its Pod on this node',
  UsageNotReported:
    'the node agent runs, but its usage reports have not arrived for 2 minutes, so usage is unknown; free capacity is still offered. If the node agent cannot measure, the condition Lending says why. Otherwise it cannot reach the operator: check your NetworkPolicies, agent.reportUrl, and the log of its Pod on this node',
  PodLimitReached: 'the node has reached its maximum number of Pods (status.allocatable.pods)',
} as const;

export type AgentFault = keyof typeof AGENT_FAULTS;

/** Messages that explain why no CPU is lent, with the remedy if something is wrong. */
export const LENDING_FAULTS = {
  Disabled: 'oversubscription is disabled by spec.overcommit',
  NoNodeAgent:
    "no node agent has reported from the node; check its Pod on that node, and agent.enabled in the chart's values",
  ClockAhead: 'the clock of the node is more than 2 minutes ahead; synchronize it',
  NoRecentReport: 'the node agent has not reported for 2 minutes; see the log of its Pod',
  NothingIdle: 'the node agent reports no idle CPU to offer; see its log',
  // The node agent reports the others, each as a `LendingLimit`.
  NoData: 'the node agent has just started',
  StaleData: 'the node agent cannot measure the usage of the node; see its log',
  ProcUnreadable:
    "the node agent cannot read the node's /proc/stat or /proc/meminfo; check agent.hostProc in the chart's values, and that no security policy hides these files",
  NoPodCgroups:
    "the node agent finds no cgroups of Pods; check that agent.hostSys in the chart's values is the node's /sys, that the node agent runs in no sandbox (agent.runtimeClassName), and that the kubelet has cgroupsPerQOS on. If all that holds, set agent.cgroupRoot to the cgroupRoot of the kubelet",
  CgroupsUnreadable:
    'the node agent finds the cgroups of Pods, but cannot read their CPU or memory usage; enable the cgroup controllers cpu and memory on the node, and check that no security policy, such as SELinux, hides their files',
  MissedSample: 'the node agent has just missed a measurement',
  WarmingUp:
    'the node agent is warming up: it measures usage for a minute before it offers idle CPU',
  Machine: 'the node is busy: all its CPU is in use or held back for load spikes',
  NewPods:
    'Pods have just started, and count with their whole request until their usage has been measured for a minute',
  Full: 'the node has no idle CPU; if that lasts for a minute, revocable Pods are evicted one at a time',
  Ceiling: 'the node agent is configured to offer no idle CPU (--max-revocable-percent)',
  Growth: 'CPU has just become idle; some will be offered if it stays idle',
  Pressure: 'the node is under CPU pressure: a Pod is waiting for CPU',
  Actuator: 'the actuator does not allow oversubscription; see its log',
  NoActuator: "the actuator is not reporting; check the actuator container in the node agent's Pod",
  NoCgroups:
    "the actuator cannot find the cgroups of the revocable Pods; check agent.hostSys and agent.actuator.hostCgroups in the chart's values",
  NoSignal:
    'the kernel does not report CPU pressure (PSI), so the actuator cannot protect non-revocable Pods; boot the kernel with psi=1',
  NoOperator:
    'the actuator cannot reach the operator to get the list of revocable Pods; see the log of the actuator',
  SecondAgent: 'two actuators run on the node; remove one',
  CannotLimit:
    "the actuator is not permitted to write CPU limits; see its log, and agent.actuator.hostCgroups in the chart's values",
  MemoryShort: 'the node is short of memory',
  OwnersNeedCpu: 'owners need their CPU, so the revocable Pods are limited',
  Stopped: 'the actuator is being stopped',
  LimitsLeft:
    'Pods still have the CPU limits of an actuator that was removed; enable it again, or run it once with --lift-limits',
} as const;
