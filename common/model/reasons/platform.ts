/** The reasons of Roles, Quotas, Pools, Reservations, MaintenanceWindows, Stages and Frameworks. */
export const PLATFORM_REASONS = [
  {
    title: 'Role and Quota',
    where:
      'In `Ready`, unless the entry names another condition. While a change of a Quota is refused, `status.inEffect` holds.',
    reasons: {
      InEffect: 'The object is valid and applies.',
      DuplicatePath: 'An older object is for the same role. Delete one of them.',
      GuaranteeAboveLimit: 'Lower the guarantee, or raise the limit.',
      LimitBelowConsumption:
        'The role consumes more than the new limit. Free resources, or set `spec.force`.',
      TierLimitBelowConsumption:
        'A tier holds more than its new limit. Free resources, or set `spec.force`.',
      GuaranteesAboveParent:
        'The guarantees below an ancestor exceed its quota. Lower them, raise that quota, or set `spec.force`.',
      BelowGuaranteesOfChildren:
        'The quota is less than its sub-roles are guaranteed. Raise it, lower theirs, or set `spec.force`.',
      GuaranteesAboveCapacity:
        'All guarantees together exceed the live agents. Lower them, add nodes, or set `spec.force`.',
      PoolNotFound:
        'An entry of `spec.pools` names no pool. The rest of the Quota holds. Create the Pool, or correct the name.',
      PoolEmpty:
        'The Quota holds, but one of its pools has no live agent. Check the spelling of the value, unless the pool is scaled to zero.',
      WithinBounds: 'In `OverCommitted`, consumption is within the limits.',
      AboveBounds:
        'In `OverCommitted`, consumption exceeds a limit, or guarantees exceed the live agents. The message has the amounts.',
      Lent: 'In `GuaranteeOccupied`, preemptible tasks of other roles hold the room, and can be reclaimed.',
      ReclaimOff:
        'In `GuaranteeOccupied`, such tasks hold the room, and reclaim is off. The message says where to turn it on.',
      HeldByProduction:
        'In `GuaranteeOccupied`, production tasks, which are never reclaimed, hold the room. Make them preemptible, or add nodes.',
      AboveWeightedShare:
        "In `UnlimitedProduction`, production tasks exceed the role's share while others wait. Make them preemptible, and set `spec.tierLimits`.",
    },
  },
  {
    title: 'Pool',
    where: 'In the condition `Ready`.',
    reasons: {
      InEffect:
        'The Pool has nodes. The message names other Pools that take some of those it selects.',
      NoNodesYet: 'No node has the labels. The Pool is ready, since it may be scaled to zero.',
      NodesTaken:
        'Other Pools take every node that it selects. Narrow their selectors, or delete one.',
      TooManyPools:
        'More than 64 pools select nodes. The nodes of the others stay in the pool `default`.',
    },
  },
  {
    title: 'Reservation',
    where: 'In the condition `Ready`.',
    reasons: {
      Bound: 'The resources are reserved on all wanted agents.',
      Expired: '`spec.ttlSeconds` has passed.',
      NoAgentMatches:
        'Too few agents match. Correct `spec.agent`, `spec.selector` or `spec.count`.',
      LargerThanAgents: 'The matching agents are too small. Lower `spec.resources`.',
      RefusedByPoolQuota:
        "On the agents with room, it would exceed a limit of their pool or take another role's guarantee there.",
      AwaitingQuota:
        'Its quota is promised to a task, or went to other work while a bound agent was closed. Wait, or raise the Quota.',
      NotEnoughFree: 'The matching agents have too little free at present.',
      AgentsClosed:
        'Matching agents are closed, for example cordoned. It is bound once one is open and has room.',
      AgentNotReady: 'A bound agent is not ready. Repair the node.',
      AgentAway: 'A bound agent is gone. After ten minutes another is chosen.',
      ParentMissing:
        '`spec.parent` is no reservation that can be refined. Create it, or remove the field.',
      ParentNotAbove: '`spec.role` must be below the role of `spec.parent`.',
    },
  },
  {
    title: 'MaintenanceWindow',
    where: 'In the condition `Ready`.',
    reasons: {
      Scheduled: 'The window has not opened.',
      Frozen: 'The agents take no new tasks. Running tasks stay.',
      Draining: 'Tasks are being moved.',
      AgentDraining: 'Only an event: the drain of one agent began.',
      WaitingForJobs: 'Jobs cannot spare an instance yet. The message says whether you must act.',
      TasksStay: 'Tasks cannot be moved. The message names them and the obstacle.',
      Drained: 'No task is left. `kubectl drain` moves the other Pods.',
      Over: 'The window has ended.',
      EndedUndrained: 'Also an event: the window ended before all tasks were moved.',
      AgentNotFound:
        'Correct the unknown names in `spec.agents`. The window applies to the others.',
      NoAgents: '`spec.selector` matches no agent.',
    },
  },
  {
    title: 'Stage',
    where: 'In `Ready`, unless the entry says otherwise.',
    reasons: {
      Ready: 'The stage is set up, and its ServiceJobs are ready.',
      JobsNotReady: 'ServiceJobs of the stage are not ready yet.',
      JobStalled: 'One of them is stalled. Run `mezzo job why`.',
      NamespaceNotFound: 'Create the namespace. Mezzo does so only for a stage with `spec.owner`.',
      NamespaceTerminating: 'The namespace is still being deleted.',
      NamespaceTaken:
        'The namespace was not created for this stage. Delete the stage, and choose another name.',
      NameReserved: 'Another Role lists this namespace. Use that role, or another name.',
      BaseNotFound: 'Create the base, or correct `spec.base`.',
      BaseNotProvisioned:
        'The namespace of a base is not set up. See the conditions of that Stage.',
      BaseExpired: 'Extend the base, or choose another.',
      BaseCycle: 'The bases form a cycle. Correct one `spec.base`.',
      TooManyBases: 'The chain of bases is too long. Shorten it.',
      TooManyServices: 'The base has too many Services. Choose a smaller one.',
      MissingParameter: 'Add the named value to `spec.parameters`.',
      OverrideMissing:
        'A name in `spec.overrides` has no Service or ServiceJob. Create it, or remove the name.',
      ConfigMapTaken:
        "The ConfigMap for the parameters is not the stage's. Move its values to `spec.parameters`, and delete it.",
      Refused: 'The API server refuses a request for the stage. The message has its answer.',
      ExpiresSoon: 'In `Expiring` and as an event, run `mezzo stage extend` to keep the stage.',
      KeptForDependants:
        'In `Expiring`, the stage has expired, and stays while it is the base of others.',
      Expired: 'Only an event: the stage expired and was deleted.',
    },
  },
  {
    title: 'Framework',
    where: 'In `Ready`, unless the entry says otherwise.',
    reasons: {
      Connected: 'The scheduler is connected.',
      Disconnected:
        'The scheduler is not connected. Its tasks continue until the failover timeout.',
      Completed:
        'The framework was torn down, or missed its failover timeout. Subscribe without its id.',
      TaskSizeTooLarge:
        'In `TaskSizeFits`, no node could hold a task of `spec.taskSize`. Lower it, or add a larger node.',
      OffersHoarded:
        'Only an event: offers expired unanswered, so for a while they come only if nobody else wants room. Decline them or call SUPPRESS; REVIVE ends the pause.',
      RequestIgnored:
        'Only an event: an entry of a REQUEST does not count as a waiting task. The message says why.',
    },
  },
] as const;
