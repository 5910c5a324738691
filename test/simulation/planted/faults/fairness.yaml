# Rights that are too wide. Only the judges of the side that loses count here.

- name: reclaimedTasksBorrowFirst
  bug: a task that was reclaimed takes each freed place before the work that is owed it
  file: scheduler/queue/precedence.ts
  text: '!isExposed(workloads, roles(), starting)'
  replacement: 'true'
  scenario: swarm
  caughtBy: 'loops: an instance is evicted a third'

- name: reservedRoomIsDivided
  bug: fair shares include room that is reserved for an idle role, so nobody seems to borrow
  file: scheduler/shares/gatherSupply.ts
  text: isOpen(agent) && agent.reservations.length > 0
  replacement: 'false'
  scenario: swarm
  caughtBy: 'shares: a role stays below'

- name: taintedRoomIsDivided
  bug: fair shares include tainted nodes that no task tolerates, so nobody seems to borrow
  file: scheduler/shares/gatherSupply.ts
  text: min(totalOf(sameTaints), sumOf(wanted))
  replacement: totalOf(sameTaints)
  scenario: swarm
  caughtBy: 'shares: a role stays below'

- name: eachPoolDividesTheCluster
  bug: the fair shares of a pool include the nodes of other pools, so nobody seems to borrow
  file: scheduler/shares/shares.ts
  text: gatherSupply(agentsByPool(agents).get(name) ?? [], index
  replacement: gatherSupply(agents, index
  scenario: swarm
  caughtBy: 'shares: a role stays below'
