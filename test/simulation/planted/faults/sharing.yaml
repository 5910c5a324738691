- name: reclaimsEntitled
  bug: a role reclaims tasks that are within the entitlement of their role
  file: sharing/taker.ts
  text: this.#isBeyond(victim, 'entitled')
  replacement: this.#isBeyond(victim, 'guaranteed')
  scenario: sharing

- name: reclaimsGuaranteed
  bug: a guarantee reclaims tasks that another role's guarantee covers
  file: sharing/taker.ts
  text: rankOf(victim, this.#coverOf(victim))
  replacement: "rankOf(victim, own === 'guaranteed' && this.#coverOf(victim) ? 'base' : this.#coverOf(victim))"
  scenario: sharing

- name: sharesIgnoreWeights
  bug: entitlements are divided equally, whatever the weights
  file: sharing/divide.ts
  text: part.weightMilli / Math.max(...shares)
  replacement: 1000 / Math.max(...shares)
  scenario: sharing

- name: waitsOnlyInFirstPool
  bug: a waiting task is demand only in the first of its pools
  file: scheduler/shares/gatherPoolDemand.ts
  text: undefined ? routeOf(group)
  replacement: undefined ? routeOf(group).slice(0, 1)
  scenario: pools
  caughtBy: shares

- name: totalCountsTaskTwice
  bug: a role's whole entitlement counts a waiting task once for each of its pools
  file: sharing/shareBooks.ts
  text: this.#demandByRole().get(path) ?? all
  replacement: all
  scenario: pools
  caughtBy: shares

- name: entitlementsForgetPastUse
  bug: entitlements read the written weights, whatever a role has used
  file: sharing/decideFactors.ts
  text: Math.min(MAX_HALVINGS, perWeight * all)
  replacement: '0'
  scenario: swarm

- name: factorsNeverRest
  bug: factors fall for a difference of one task, so equal roles evict each other for ever
  file: sharing/decideFactors.ts
  text: 'isFree ? 0 : nextFall(active)'
  replacement: '0'
  scenario: swarm

- name: noBurstIsGiven
  bug: work that is larger than its share never gets a burst
  file: sharing/decideBurst.ts
  text: const BEHIND = 4 / 5;
  replacement: const BEHIND = -1;
  scenario: sharing
  caughtBy: 'due: short tasks starve'

- name: anyWorkGetsABurst
  bug: work that fits its share gets a burst
  file: sharing/decideBurst.ts
  text: ' || wanted <= entitled'
  replacement: ''
  scenario: sharing
  caughtBy: 'bursts: work that fits'

- name: burstHoldsAgainstAll
  bug: a burst holds against roles that have had nothing
  file: sharing/decideBurst.ts
  text: return holdsShare(facts, standing) ||
  replacement: return true ||
  scenario: sharing
  caughtBy: 'bursts: a burst holds against'

- name: burstHoldsAgainstNobody
  bug: a burst does not hold against the role that has had everything
  file: sharing/decideBurst.ts
  text: return siblings.filter((path) => {
  replacement: return siblings.slice(0, 0).filter((path) => {
  scenario: sharing
  caughtBy: 'bursts: a burst does not hold'

- name: burstWithoutFairShare
  bug: work gets a burst under the policy Guarantee
  file: sharing/decideBurst.ts
  text: reclaim !== 'FairShare'
  replacement: reclaim === 'Never'
  scenario: sharing
  caughtBy: 'bursts: a burst without'
