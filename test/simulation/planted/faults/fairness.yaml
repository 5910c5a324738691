# Rights that are too wide. Only the judges of the side that loses count here.

- name: rolloutsNeverStall
  bug: the extra Pod of a broken rollout keeps the room of another role for good
  file: guests/decideRolloutState.ts
  text: Math.min(MAX_ROLLOUT_MS,
  replacement: Math.min(100 * MAX_ROLLOUT_MS,
  scenario: swarm
  caughtBy: 'shares: a role stays below'

- name: reclaimedTasksBorrowFirst
  bug: a task that was reclaimed takes each freed place before the work that is owed it
  file: scheduler/queue/precedence.ts
  text: isExposed(takers, roles(), group) === true && this.#known().has(group.role)
  replacement: 'false'
  scenario: swarm
  caughtBy: 'loops: an instance is evicted a third'
