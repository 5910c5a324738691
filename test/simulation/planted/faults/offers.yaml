- name: limitSumsMissLaunches
  bug: the sums of the limits do not follow the launches in flight
  file: offers/limitSums.ts
  text: launcher.follow(note);
  replacement: ''
  scenario: faults

- name: declinedRoomStaysDeclined
  bug: room that was declined as too small is not offered again for a smaller task
  file: offers/frameworkCalls.ts
  text: this.#parts.updater.clearRefusals(framework, revived);
  replacement: ''
  scenario: wakes
  seed: 4

- name: reviveChangesNothing
  bug: a framework that has suppressed its offers gets none after it revives
  file: offers/frameworkCalls.ts
  text: this.#parts.connected.revive(framework, roles);
  replacement: new Set(roles);
  scenario: everything
