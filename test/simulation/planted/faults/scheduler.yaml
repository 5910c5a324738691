- name: successorHoldMissesAgent
  bug: a hold is not derived again when its agent or one of its Pods changes
  file: scheduler/holds/holdTable.ts
  text: first; row; row = row.parent) row.inputs = undefined;
  replacement: first; row; row = row.parent);
  scenario: everything

- name: holdMissesItsVerdict
  bug: a hold is not derived again when a pass changes its state, which exists only in memory
  file: scheduler/holds/holds.ts
  text: "this.#version += 1;\n    this.#verdicts = new Map("
  replacement: this.#verdicts = new Map(
  scenario: everything
  caughtBy: recount

- name: holdMissesItsDeadline
  bug: the time limit of a hold takes effect only after the next pass, in a cluster where no object changes
  file: scheduler/holds/holdTable.ts
  text: parent.untilMs = Math.min(parent.untilMs, row.untilMs);
  replacement: ''
  scenario: everything
  caughtBy: recount

- name: preemptionCannotBeDisabled
  bug: a role preempts although its Role forbids it
  file: scheduler/mayPreempt.ts
  text: 'enabled ? sinceMs + delaySeconds * 1000 : undefined'
  replacement: sinceMs + delaySeconds * 1000
  scenario: untidy

- name: holdOutlivesItsJob
  bug: a preemption goes on although its instance is no longer needed
  file: scheduler/records/decideStep.ts
  text: '!isNeeded'
  replacement: 'false'
  scenario: untidy

- name: updateGuessesVictims
  bug: an update counts on the preemptible tasks of its agent although it may not preempt them
  file: scheduler/answers/roomForUpdate.ts
  text: if (plans.size === 0) return blocked;
  replacement: 'if (plans.size === 0) return decide(simulateWithout(sources, group, { victims: sources.snapshot().ledger.tasks.filter(({ tier, jobKey }) => tier !== ''production'' && jobKey !== group.jobKey) }));'
  scenario: everything

- name: gangWaitsForATurn
  bug: a pass leaves free room to the turns, in which no gang starts
  file: scheduler/passes/planRoom.ts
  text: needsHold = isWhole ||
  replacement: needsHold =
  scenario: wakes
  seed: 22

- name: gangIgnoresItsHolds
  bug: the holds of a gang never become usable
  file: scheduler/passes/enterHolds.ts
  text: lacking.length < places.length
  replacement: lacking.length < 0
  scenario: wakes
  seed: 22

- name: offerStopsWakes
  bug: no task wakes while an offer is outstanding
  file: scheduler/queue/workloadScheduler.ts
  text: this.#queue.lines.wakeOn(
  replacement: if (this.#options.loop.state.offers().length === 0) this.#queue.lines.wakeOn(
  scenario: wakes
  seed: 12

- name: launchStopsWakes
  bug: no task wakes while a launch is in flight
  file: scheduler/queue/workloadScheduler.ts
  text: this.#queue.lines.wakeOn(
  replacement: if (this.#launches.inFlight.size === 0) this.#queue.lines.wakeOn(
  scenario: wakes
  seed: 14

- name: holdStopsWakes
  bug: no task wakes while room is held
  file: scheduler/queue/workloadScheduler.ts
  text: this.#queue.lines.wakeOn(
  replacement: if (news.holds.size === 0) this.#queue.lines.wakeOn(
  scenario: wakes
  seed: 2

- name: reportBlamesTheRole
  bug: a pending report says that a role may not preempt although it may
  file: scheduler/mayPreempt.ts
  text: "if (fromMs === undefined) return cause;"
  replacement: "if (fromMs !== undefined) return cause;"
  scenario: untidy
  caughtBy: reason

- name: linesIgnoreRoom
  bug: a task that found no place is not tried on an agent that has changed
  file: scheduler/queue/lines.ts
  text: line.agentsToTry.add(agent)
  replacement: void agent
  scenario: wakes
  seed: 12

- name: linesIgnoreQuota
  bug: a task that found no place is not tried when the quotas allow more
  file: scheduler/queue/lines.ts
  text: hasMoreQuota ||
  replacement: ''
  scenario: wakes
  seed: 14

- name: linesIgnoreRules
  bug: a task that a rule about Pods keeps out is not tried when these Pods change
  file: scheduler/queue/lines.ts
  text: this.blockedByPods.add(line)
  replacement: void line
  scenario: wakes
  seed: 9

- name: agentsWakeNothing
  bug: a task that no agent can take sleeps on when a known agent changes
  file: scheduler/obstacles/agentChanges.ts
  text: if (isAgentChanged) this.agents.set
  replacement: if (!before || !agent) this.agents.set
  scenario: wakes
  seed: 10

- name: roomWakesNothing
  bug: a task sleeps on when enough room becomes free
  file: scheduler/obstacles/changeLog.ts
  text: max(most, roomOf(value))
  replacement: '(''room'' in value ? most : max(most, roomOf(value)))'
  scenario: untidy

- name: limitWakesNothing
  bug: a task that has met a limit sleeps on when the role uses less
  file: scheduler/obstacles/obstacleTable.ts
  text: ({ simulation, group }) => limitOnAllAgents(simulation, group) === undefined
  replacement: ({ simulation, group }, search) => !(search.veto ??= limitOnAllAgents(simulation, group))
  scenario: untidy

- name: podsWakeNothing
  bug: a task sleeps on when a Pod that its rules count changes on another agent
  file: scheduler/obstacles/obstacleTable.ts
  text: '[counts, cluster.domains, countedValues(context, live)]'
  replacement: '[]'
  scenario: wakes
  seed: 16

- name: quotaWakesNothing
  bug: a task sleeps on when a guarantee no longer needs the free room
  file: scheduler/obstacles/obstacleTable.ts
  text: '[...allowed].join()'
  replacement: '0'
  scenario: wakes
  seed: 18

- name: tasksWakeNothing
  bug: a hopeless task does not preempt when the tasks in its way have gone
  file: scheduler/obstacles/agentChanges.ts
  text: this.tasks.get(agent.id)?.stock !== stock
  replacement: '!this.tasks.get(agent.id)'
  scenario: wakes
  seed: 12

- name: sharesIgnorePools
  bug: entitlements are computed over the whole cluster
  file: scheduler/shares/shares.ts
  text: this.#routes = hasPools
  replacement: this.#routes = false
  scenario: pools

- name: fallbackIsImmediate
  bug: a task does not wait for the fallback time of a pool
  file: scheduler/queue/decidePoolWait.ts
  text: untilMs += fallbackMsOf(awaited);
  replacement: ''
  scenario: pools

- name: fallbackNeverComes
  bug: the fallback time is read in the wrong unit, so later pools stay closed
  file: scheduler/queue/decidePoolWait.ts
  text: ({ fallbackMs }) => fallbackMs)
  replacement: ({ fallbackMs }) => 1000 * fallbackMs)
  scenario: pools

- name: retryDoesNotWait
  bug: a retry returns to the node on which it has failed twice as soon as no other one has room
  file: scheduler/queue/retryWaits.ts
  text: 'avoided: failedOn.filter((agent) => agent !== heldOn),'
  replacement: 'avoided: [],'
  scenario: training
  caughtBy: 'placement: a retry does not wait'

- name: retryWaitsForNoNode
  bug: a retry waits although no other node could hold it
  file: scheduler/queue/retryWaits.ts
  text: facts.agent && !failedOn.includes(id) && couldHold(facts.agent)
  replacement: facts.agent
  scenario: training
  caughtBy: 'due: a task does not get free room'

- name: moveDoesNotWaitForReady
  bug: a move stops the old instance before the new one is ready
  file: scheduler/passes/moves/gatherMovers.ts
  text: return { ...mobility, task, group };
  replacement: 'return { ...mobility, task, group, order: ''StopFirst'', keepsNumber: true };'
  scenario: training

- name: moveFreesTooLittle
  bug: only one of the tasks in the way is moved
  file: scheduler/passes/moves/decideMoves.ts
  text: 'helps ? moves : undefined'
  replacement: 'moves.length > 0 ? moves.slice(0, 1) : undefined'
  scenario: training
- name: protectedVacancyYields
  bug: the room held for the successor of a protected pod yields to work that could never have evicted that pod
  file: scheduler/passes/findYieldingHolds.ts
  text: 'mayDisplace && !holds.successors.isProtected(hold)'
  replacement: mayDisplace
  scenario: untidy-guests

- name: requestIsIgnored
  bug: the entries of a REQUEST do not become waiting tasks
  file: scheduler/frameworks/frameworkWorkloads.ts
  text: demand?.request(object, needs);
  replacement: demand?.request(object, []);
  scenario: sharing

- name: unnamedTierPreempts
  bug: a framework that names no tier preempts as production
  file: scheduler/frameworks/needs.ts
  text: isGuess || object.spec.tier === undefined
  replacement: isGuess
  scenario: swarm

- name: namedTierOnlyReclaims
  bug: a framework that names production does not preempt
  file: scheduler/frameworks/needs.ts
  text: isGuess || object.spec.tier === undefined
  replacement: 'true'
  scenario: swarm

- name: roomIgnoresOfferConstraints
  bug: room is made on a node that the offer constraints exclude
  file: scheduler/frameworks/needs.ts
  text: member?.constraints?.[role]
  replacement: undefined
  scenario: swarm

- name: unusedRoomHasNoBackOff
  bug: room is made again at once for a framework that left it unused
  file: scheduler/frameworks/answerHistory.ts
  text: this.backOff = afterUnrequestedRoom(this.backOff, unused);
  replacement: ''
  scenario: swarm

- name: nothingIsAssumed
  bug: a framework without REQUEST gets no room
  file: scheduler/frameworks/frameworkDemand.ts
  text: if (!this.hasRequested()) this.#assume(member);
  replacement: ''
  scenario: swarm

- name: taskSizeIsIgnored
  bug: a Framework with spec.taskSize counts as silent
  file: scheduler/frameworks/needs.ts
  text: spec.taskSize && parseSize(spec.taskSize);
  replacement: undefined;
  scenario: swarm

- name: guessReclaimsShare
  bug: a silent framework evicts for its fair share
  file: placement/preemption/rights.ts
  text: this.#terms.isOnlyForGuarantee || this.#group.offer?.isGuess
  replacement: this.#terms.isOnlyForGuarantee
  scenario: swarm
  caughtBy: 'preemption: a task is evicted on a guess'

- name: budgetFrameworkBorrows
  bug: a framework under a budget borrows a guarantee
  file: scheduler/frameworks/needs.ts
  text: if (object.spec.tier !== 'preemptible') return undefined;
  replacement: return undefined;
  scenario: sharing

- name: raisedTierIsIgnored
  bug: running tasks stay preemptible although the limit of their new tier has room for them
  file: scheduler/shares/tierChanges.ts
  text: if (findOverrun(use, charge) !== undefined) return false;
  replacement: if (findOverrun(use, charge) === undefined) return false;
  scenario: swarm
  caughtBy: victim

- name: endingTasksAreNotAwaited
  bug: a task is evicted although the room of a terminating one is enough
  file: scheduler/passes/gatherPreemption.ts
  text: return (isSoon && !isStuckTerminating(pod, nowMs)
  replacement: return (isSoon && isStuckTerminating(pod, nowMs)
  scenario: swarm
  caughtBy: 'victim: a victim was not needed'
