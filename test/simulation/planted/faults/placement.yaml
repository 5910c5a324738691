- name: equalPriorityPreempts
  bug: a task preempts tasks of its own priority
  file: sharing/rank.ts
  text: if (compareRanks(waiting, running) > 0)
  replacement: >-
    if (waiting.role === running.role && compareRanks(waiting, running) === 0) return EVICTION_RULES.higherPriority;
    if (compareRanks(waiting, running) > 0)
  scenario: untidy

- name: gangsAreNeverVictims
  bug: no gang is ever preempted or reclaimed
  file: placement/preemption/candidates.ts
  text: gang && task.pod.guest && !this.#mayBreakGuests(task, gang)
  replacement: gang !== undefined
  scenario: sharing

- name: entitledBeforeBorrowed
  bug: entitled tasks are reclaimed although borrowed tasks would suffice
  file: placement/preemption/rights.ts
  text: '!(isLastResort || taker.isBorrowed(victim))'
  replacement: 'false'
  scenario: sharing

- name: youngVictims
  bug: reclaim does not wait for minRunSeconds
  file: placement/preemption/rights.ts
  text: this.#checkDue(sinceMs + minRunMs)
  replacement: this.#checkDue(sinceMs)
  scenario: sharing

- name: budgetAllowsOneMore
  bug: a preemption plans one eviction more than a budget allows
  file: placement/preemption/searchVictims.ts
  text: .length < limit.left
  replacement: .length <= limit.left
  scenario: untidy

- name: noVictimIsSpared
  bug: a victim stays chosen although a later victim's room suffices
  file: placement/preemption/spareVictims.ts
  text: drafts.length < 2 || worstFirst.length < 2
  replacement: drafts.length > 0
  scenario: wakes
  seed: 2

- name: neverOvertaken
  bug: a large task never gathers room, however often small tasks overtake it
  file: placement/accumulation/isOvertaken.ts
  text: '!hasStarted || rank.tier === ''revocable'''
  replacement: '!hasStarted || rank.tier !== ''revocable'''
  scenario: sharing

- name: longTasksBackfill
  bug: a task that ends after the promised start may use gathered room
  file: placement/accumulation/rules.ts
  text: goneByMs() <= startsByMs
  replacement: goneByMs() >= startsByMs
  scenario: sharing
  caughtBy: holds

- name: gangStartsOneShort
  bug: a gang starts with room for one member less than minCount
  file: placement/gangStarts.ts
  text: ready >= (group.gang?.minCount ?? 0)
  replacement: ready >= (group.gang?.minCount ?? 0) - 1
  scenario: sharing
  caughtBy: gangs

- name: oneSidedAntiAffinity
  bug: the anti-affinity of running Pods does not keep a new task away
  file: placement/podRules/podAffinity.ts
  text: return shared === undefined
  replacement: return shared === undefined || podAntiAffinity.length === 0
  scenario: untidy

- name: deletedPodStillCounts
  bug: the counts for topology spread and affinity keep the former version of a Pod
  file: placement/gather/podCounts.ts
  text: addToDomains(counts, counted, -1);
  replacement: ''
  scenario: untidy
  caughtBy: recount

- name: skewIsOneTooLarge
  bug: a task does not count itself for its spread constraint
  file: placement/podRules/spreading.ts
  text: ' + this.#own'
  replacement: ''
  scenario: wakes
  seed: 6

- name: skewIsTooStrict
  bug: a spread constraint counts from zero although every domain has a Pod
  file: placement/podRules/spreading.ts
  text: this.#domains < this.#rule.minDomains
  replacement: 'true'
  scenario: wakes
  seed: 3

- name: podsStayInFormerDomain
  bug: the Pods of a relabelled or removed node count in its former domain
  file: placement/gather/seenCluster.ts
  text: name)) pods.put(pod);
  replacement: name)) void pod;
  scenario: wakes
  seed: 1

- name: domainsAreCountedOnce
  bug: the number of domains misses the changes of nodes
  file: placement/gather/seenCluster.ts
  text: shared.domains.clear();
  replacement: ''
  scenario: wakes
  seed: 1

- name: sampleCountsRefusals
  bug: a sample of a large cluster fills up with agents that a rule forbids
  file: placement/sampleHosts.ts
  text: else if (!isLastChoice
  replacement: if (!isLastChoice
  scenario: wakes
  seed: 83

- name: holdsEvenOutTheSkew
  bug: a task keeps its spread constraint only thanks to tasks that still wait for their victims
  file: placement/matcher.ts
  text: 'if (this.#spreadsOnlyWithHolders(task, host.agent.id)) return false;'
  replacement: ''
  scenario: wakes
  seed: 6

- name: hostPortsAreShared
  bug: two tasks with the same host port may share an agent
  file: placement/podRules/hostPorts.ts
  text: this.#wanted.get(keyOf(used))
  replacement: this.#wanted.get(used.protocol)
  scenario: untidy
  caughtBy: placement

- name: poolOrderIgnored
  bug: a task likes all its pools equally
  file: placement/poolSteps.ts
  text: constraints.find(({ isPoolList }) => isPoolList)?.values?.indexOf(pool.name) ?? pool.order
  replacement: '0'
  scenario: pools
  caughtBy: pools

- name: reversedPriorities
  bug: a lower priority counts as the higher one
  file: sharing/rank.ts
  text: if (compareRanks(waiting, running) > 0)
  replacement: >-
    [waiting, running] = [waiting, running].map((rank) => ({ ...rank, priority: -rank.priority }));
    if (compareRanks(waiting, running) > 0)
  scenario: sharing
  caughtBy: loops
- name: minRunCountsFromWait
  bug: the minimum run time is counted from when the waiting task began to wait, not from the victim's start
  file: placement/preemption/rights.ts
  text: 'this.#checkDue(sinceMs + minRunMs)'
  replacement: 'this.#checkDue(times.sinceMs + minRunMs)'
  scenario: sharing

- name: spareStartsFirst
  bug: free room goes to an older spare task before a service at 0
  file: placement/jobOrder.ts
  text: compareRanks(right.rank, left.rank)
  replacement: compareRanks(right.task.group, left.task.group)
  scenario: swarm
  caughtBy: essential

- name: essentialTakesNoSpare
  bug: a service at 0 waits behind the spare tasks of its role
  file: placement/preemption/rights.ts
  text: ruleFor(this.#rank, { role
  replacement: ruleFor(this.#group, { role
  scenario: swarm
  caughtBy: essential

- name: essentialIsNotEvictedLast
  bug: the order of victims ignores that a task is essential, so a young service goes before an older spare task
  file: placement/preemption/victimOrder.ts
  text: "if (isEssential(grade)) losses["
  replacement: "if (isEssential(grade) && isMargin) losses["
  scenario: swarm
  caughtBy: essential

- name: shareTakesExempt
  bug: a fair share takes essential guests without consent
  file: placement/preemption/protection.ts
  text: "isForShare(rule) && protection.isExempt()"
  replacement: "false"
  scenario: swarm
  caughtBy: essential

- name: tierIgnoresShares
  bug: the tier production takes essential guests within the fair share of another role
  file: placement/preemption/protection.ts
  text: "!protection.exceedsShare()"
  replacement: "false"
  scenario: sharing-guests
  caughtBy: loops

- name: contestsDoNotGrow
  bug: two roles evict each other at the same pace for ever
  file: sharing/contest.ts
  text: Math.min(MAX_SAFE_MS, startMs - sinceMs)
  replacement: "0"
  scenario: swarm
  caughtBy: loops

- name: growthTakesEssential
  bug: a rollout to larger Pods evicts the only Pod of another service
  file: sharing/rank.ts
  text: arePeers(waiting, running) && !isEssential(running.grade)
  replacement: arePeers(waiting, running)
  scenario: swarm
  caughtBy: victim

- name: burstIsNotProtected
  bug: a fair share reclaims the minimum of a running burst
  file: placement/preemption/rights.ts
  text: forecast.bursts.needs(task,
  replacement: false && forecast.bursts.needs(task,
  scenario: sharing
  caughtBy: 'bursts: a fair share reclaims'

- name: roomIsGatheredInVain
  bug: wide work keeps a part of its room empty, while fair shares take the rest each time
  file: placement/accumulation/rules.ts
  text: '!yieldsToBurst(rivalry) &&'
  replacement: ''
  scenario: swarm
  caughtBy: 'holds: room idles'

- name: extraPodCostsAReplica
  bug: a fair share takes a Pod of a rollout that exceeds the share only by its extra Pod
  file: placement/preemption/extraPod.ts
  text: "supposing(ofExtra.taskClass, -1,"
  replacement: "supposing(ofExtra.taskClass, 0,"
  scenario: sharing
  caughtBy: reclaim

- name: borrowerStartsWithoutCpuLimit
  bug: a revocable task starts without a CPU limit on a node that has no actuator
  file: offers/operations.ts
  text: borrowsCpu && !mayBurst
  replacement: 'false'
  scenario: swarm
  seed: 59
  caughtBy: 'capacity: a borrower starts'
