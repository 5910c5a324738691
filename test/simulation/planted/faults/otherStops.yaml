# Stops that have nothing to do with rank.

- name: runLimitsAreIgnored
  bug: the limit in a Job's label is ignored
  file: guests/runLimits.ts
  text: found = limitOf(ref, object) ?? found;
  replacement: ''
  scenario: swarm
  caughtBy: 'outcome: a Job runs beyond its limit'

- name: runLimitsCountWaiting
  bug: the time for which a Pod has waited counts as run time
  file: guests/runLimits.ts
  text: Math.min(sinceMs, clock.nowMs())
  replacement: timeOf(pod.metadata.creationTimestamp) ?? sinceMs
  scenario: swarm
  caughtBy: 'outcome: a Job is stopped before its limit'

- name: memoryIsNeverRevoked
  bug: no borrower is evicted from a node that lacks memory
  file: scheduler/revocation/decideRevocation.ts
  text: need.kind === 'memory' || isChosen || usedMillis >= minMillis
  replacement: need.kind === 'cpu' && usedMillis >= minMillis
  scenario: swarm
  caughtBy: 'reclaim: no borrower gives way'

- name: ownPodsEvictNothing
  bug: a Pod of the chart waits behind preemptible tasks
  file: scheduler/ownPods/ownPods.ts
  text: if (!mayEvict) return;
  replacement: if (mayEvict) return;
  scenario: swarm
  caughtBy: 'due: a Pod of the chart waits'
