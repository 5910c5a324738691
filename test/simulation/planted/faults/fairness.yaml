# Rights that are too wide. Only the judges of the side that loses count here.

- name: reclaimedTasksBorrowFirst
  bug: a task that was reclaimed takes each freed place before the work that is owed it
  file: scheduler/queue/precedence.ts
  text: isExposed(takers, roles(), group) === true && this.#known().has(group.role)
  replacement: 'false'
  scenario: swarm
  caughtBy: 'loops: an instance is evicted a third'
