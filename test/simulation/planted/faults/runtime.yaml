- name: leaseExpiresEarly
  bug: a standby reads the lease's seconds as tenths, and takes it from a live leader
  file: runtime/lease.ts
  text: 'defaultDurationMs : seconds * 1000'
  replacement: 'defaultDurationMs : seconds * 100'
  scenario: faults

- name: leadsAfterItsTerm
  bug: a leader that was paused writes until a timer tells it that its lease has run out
  file: runtime/leaderElection.ts
  text: this.#options.clock.monotonicMs() < this.#state.untilMonotonicMs
  replacement: 'true'
  scenario: faults
  caughtBy: lease
