- name: barePodsAreEvicted
  bug: production Pods without a controller are evicted
  file: ../../common/schema/guestTier.ts
  text: === undefined) return tier !== 'production';
  replacement: === undefined) return true;
  scenario: faults

- name: guestGangOneShort
  bug: a gang of guests is released with one member less than its size
  file: guests/rules/gangParts.ts
  text: size - (childResources
  replacement: size - 1 - (childResources
  scenario: everything

- name: stuckGangNeverTimesOut
  bug: a gang of guests keeps its room although a member is stuck
  file: guests/stuck/decideStuckGang.ts
  text: if (nowMs < dueMs)
  replacement: if (nowMs < Infinity)
  scenario: training

- name: stuckGangGetsNoTime
  bug: a gang of guests is evicted at the first error of a member
  file: guests/stuck/decideStuckGang.ts
  text: parseTime(since) + timeoutOf(facts)
  replacement: parseTime(since)
  scenario: training

- name: lostGangKeepsItsRoom
  bug: a gang that awaits lost Pods keeps its room although it no longer fits
  file: guests/gatherGangBounds.ts
  text: vacancies.length === 0
  replacement: vacancies.length >= 0
  scenario: swarm

- name: deploymentsNeverMove
  bug: the Pods of a Deployment move only with a setting
  file: guests/decideGuestMobility.ts
  text: ?? (isPlainService
  replacement: ?? (false
  scenario: training

- name: latePartsAreForgotten
  bug: a gang starts without room for the parts that its owner creates later
  file: guests/rules/gangParts.ts
  text: Math.max(0, part.minCount - countIn(finished, name))
  replacement: pods.length && part.minCount
  scenario: training

- name: latePartsAreLikeTheHead
  bug: the room for a later part has the size of the first member
  file: guests/rules/gangParts.ts
  text: pods[0] ?? podFrom(part, head)
  replacement: pods[0] ?? head
  scenario: training

- name: evictsDatabases
  bug: the label that protects the databases of a namespace is ignored
  file: guests/guestBook.ts
  text: '[NAMESPACE_PROTECT_STATEFUL] === ''true'''
  replacement: '[NAMESPACE_PROTECT_STATEFUL] === ''yes'''
  scenario: databases
  caughtBy: protected

- name: saysNothing
  bug: a waiting guest gets no event
  file: guests/podSetReports.ts
  text: this.events.report(pod, explanation)
  replacement: Infinity
  scenario: sharing-guests
  caughtBy: explained

- name: blamesMemory
  bug: the event of a guest that lacks CPUs says that memory is short
  file: guests/podEvents.ts
  text: '''Warning'', reason, message)'
  replacement: '''Warning'', reason, message.replace(''little cpus'', ''little mem''))'
  scenario: sharing-guests
  caughtBy: explained
- name: rolloutEvictsLastServingPod
  bug: a stuck rollout evicts the last serving pod of a deployment
  file: guests/decideRolloutStep.ts
  text: 'if (serving < 2)'
  replacement: 'if (serving < 1)'
  scenario: training

- name: allCountedPodsGiveWay
  bug: a Pod is released in place of counted Pods whose priority is not negative
  file: guests/rules/needs.ts
  text: === true && (pod.spec.priority ?? 0) < 0
  replacement: === true
  scenario: faults
  caughtBy: release

- name: blockedGuestsLoseTheirPlace
  bug: guests that a raised limit unblocks start in any order
  file: scheduler/queue/blockedWorkloads.ts
  text: const { jobKey } = task.group;
  replacement: const { jobKey } = task.group; if (jobKey) return;
  scenario: faults
  caughtBy: order

- name: budgetedRolloutAwaitsOldPod
  bug: the extra Pod of a rollout reclaims nothing, although a budget needs all old Pods
  file: guests/decideRolloutDemand.ts
  text: .slice(0, rollout.lacking);
  replacement: .slice(0, 0);
  scenario: swarm
  caughtBy: 'shares: a role stays below'
