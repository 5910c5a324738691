- name: frameworkMissesEnds
  bug: a framework is not told that its task has ended
  file: mesos/frameworks/status/podUpdates.ts
  text: if (end !== undefined) {
  replacement: if (end !== undefined && gone && !state) {
  scenario: everything

- name: reviveIsIgnored
  bug: a REVIVE without roles is ignored
  file: mesos/frameworks/accept/offerCalls.ts
  text: this.#switchOffers('revive',
  replacement: if (roles.length > 0) this.#switchOffers('revive',
  scenario: everything
