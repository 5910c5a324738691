- name: gangNeverRetries
  bug: a gang that was stopped never tries again
  file: jobs/gang/decideGang.ts
  text: retryAtMs <= nowMs
  replacement: 'false'
  scenario: sharing

- name: incompleteGangRunsOn
  bug: a gang keeps running below minCount
  file: jobs/gang/decideGang.ts
  text: countMembers(facts, running) >= minCount
  replacement: running.length > 0
  scenario: sharing

- name: successorBesideOldTask
  bug: an instance is replaced while its old Pod still terminates
  file: jobs/shared/rules/jobSlots.ts
  text: if (pods.some((pod) => !isTerminal(pod.state))) occupied++;
  replacement: if (pods.some((pod) => !isTerminal(pod.state) && !pod.deleting)) occupied++;
  scenario: faults
  caughtBy: instance

- name: startingSlotIsClosed
  bug: a steady job counts an instance as running as soon as it has a Pod
  file: jobs/shared/openSlots.ts
  text: newest?.state.state !== 'RUNNING' ||
  replacement: newest?.terminal !== false ||
  scenario: faults

- name: finishedIsForgotten
  bug: an instance counts as finished only while its Pod exists
  file: jobs/shared/rules/jobSlots.ts
  text: restart.finished, encodeIndexRanges(seen)
  replacement: encodeIndexRanges(seen)
  scenario: faults

- name: batchIgnoresArriving
  bug: an update stops the next instance before the last successor has been watched
  file: jobs/service/rules/jobUpdate.ts
  text: having('Arriving', 'Replaced')
  replacement: having('Replaced')
  scenario: owner
  seed: 1

- name: healthyAgentsAreBlamed
  bug: an update blames the agent of an instance that is not ready, without a look at its Node
  file: jobs/service/rules/lostAgents.ts
  text: isAgentDown(task.agent)
  replacement: task.state.state === 'STARTING'
  scenario: owner

- name: scalingEndsTheProbation
  bug: scaling down stops the instance on whose deadline an update waits
  file: jobs/service/rules/instanceNumbers.ts
  text: new Set(input.needed)
  replacement: new Set()
  scenario: owner
  seed: 18

- name: unprovenTemplateSpreads
  bug: lost and added instances get an unproven template beyond the batch
  file: jobs/service/rules/jobUpdate.ts
  text: '!batch.excluded.has(instance)'
  replacement: 'true'
  scenario: owner
  seed: 13

- name: misplacedInstancesStay
  bug: new constraints do not move the instances that break them
  file: jobs/service/decideUnmoved.ts
  text: '!tally.allows(constraints, attributes)'
  replacement: 'false'
  scenario: owner

- name: updateIgnoresRoom
  bug: an update stops an instance without asking whether its successor fits
  file: jobs/service/rules/jobUpdate.ts
  text: 'input.replaceable({ inTurn, count: room, stopped })'
  replacement: inTurn.slice(0, room)
  scenario: everything
  caughtBy: successor

- name: cronSkipsEveryRun
  bug: a CronJob takes a run that is on time for one that is too late
  file: jobs/cron/rules/cron.ts
  text: input.nowMs - target <= input.startingDeadlineMs
  replacement: input.nowMs - target >= input.startingDeadlineMs
  scenario: faults
  caughtBy: convergence

- name: childStartsWithItsParent
  bug: a job starts as soon as its parent runs
  file: jobs/dependencies/rules/parentView.ts
  text: until === 'Ready' && (counts?.running ?? 0) > 0
  replacement: (counts?.running ?? 0) > 0
  scenario: everything
  caughtBy: parents

- name: joinIgnoresOtherParent
  bug: a manual run starts a join whatever became of its other parent
  file: jobs/dependencies/rules/rounds.ts
  text: last.result === 'Succeeded' && !hasLiveTasks
  replacement: 'true'
  scenario: pipelines
  seed: 5

- name: cleanUpRunsOnce
  bug: a clean-up does not follow a retry
  file: jobs/dependencies/rules/cleanUp.ts
  text: state !== 'Met' || !isCleanUp(job)
  replacement: 'true'
  scenario: pipelines
  seed: 5

- name: deletedRunIsForgotten
  bug: no clean-up follows a run that was deleted
  file: jobs/dependencies/rules/owedRuns.ts
  text: '!leadsToCleanUp(cron, jobs)'
  replacement: 'true'
  scenario: pipelines
  seed: 6

- name: poolListIgnored
  bug: a job's own list of pools has no effect
  file: jobs/shared/groupOf.ts
  text: '[inPools(spec.pools)]'
  replacement: '[]'
  scenario: pools

- name: gangAcrossPools
  bug: the members of a gang start in any pool
  file: workloads/gangPools.ts
  text: world.pools.size === 0 || needsSeveralPools(world, group)
  replacement: 'true'
  scenario: pools

- name: everyJobIsMovable
  bug: 'batch tasks and gangs move without `movable: true`'
  file: jobs/shared/decideMobility.ts
  text: spec.movable ??
  replacement: true ??
  scenario: training
  caughtBy: moves

- name: doubleCron
  bug: each run of a CronJob is started a second time under another name
  file: jobs/cron/runWrites.ts
  text: return true;
  replacement: 'return !!(await kube.create(ADHOC_JOBS, { ...run, metadata: { ...run.metadata, name: `${run.metadata.name}-b` } }));'
  scenario: faults
  caughtBy: cron

- name: losesUnreadable
  bug: a job that cannot be read counts as deleted
  file: jobs/shared/jobController.ts
  text: 'options.cache.isUnreadable({ namespace, name }) || '
  replacement: ''
  scenario: faults
  caughtBy: needless

- name: blindToGangs
  bug: the instances of a gang are placed and preempt one by one
  file: jobs/gang/gangOf.ts
  text: spec.gang === undefined
  replacement: 'true'
  scenario: sharing
  caughtBy: hopeless

- name: losesParents
  bug: a job never learns that its parents have finished
  file: jobs/dependencies/rules/parentView.ts
  text: 'state: result ?? ('
  replacement: 'state: ('
  scenario: everything
  caughtBy: due

- name: pausesUpdates
  bug: an update never replaces an instance
  file: jobs/service/currentUpdate.ts
  text: facts.spec.update?.paused === true
  replacement: 'true'
  scenario: everything
  caughtBy: due

- name: noRestart
  bug: a new value of update.restart is ignored
  file: jobs/shared/revision.ts
  text: '''update'' in spec ? spec.update?.restart : undefined'
  replacement: undefined
  scenario: owner
  seed: 6
  caughtBy: 'status: Ready before a restart is over'

- name: noWatch
  bug: an instance counts as updated as soon as it is ready
  file: jobs/service/currentUpdate.ts
  text: (spec.update?.watchSeconds ?? 10) * 1000
  replacement: '0'
  scenario: owner
  caughtBy: 'availability: a stop does not wait for watchSeconds'

- name: noRollback
  bug: a failed update is never rolled back
  file: jobs/service/judgeUpdate.ts
  text: facts.spec.update?.rollbackOnFailure !== false
  replacement: 'false'
  scenario: owner
  caughtBy: 'outcome: Stalled with UpdateFailed'

- name: noFollowing
  bug: changes of a secret are not noticed
  file: jobs/service/configReader.ts
  text: spec.update?.followConfig === true
  replacement: 'false'
  scenario: owner
  seed: 17
  caughtBy: 'outcome: Ready, and a rotation is lost'

- name: firstStaysGood
  bug: the first revision stays the good one
  file: jobs/service/revisionsStatus.ts
  text: ...(isGood ? { good
  replacement: ...(entry.revision === 1 ? { good
  scenario: owner
  seed: 12
  caughtBy: 'outcome: RolledBack, but not to the last good'

- name: allHaveWorked
  bug: every revision counts as one that has worked
  file: jobs/service/revisionsStatus.ts
  text: isGood || hasWorked(facts, entry.hash)
  replacement: 'true'
  scenario: owner
  seed: 13
  caughtBy: 'availability'

- name: oneTooMany
  bug: status.replicas counts an instance that does not exist
  file: jobs/service/serviceJobStatus.ts
  text: 'replicas: decided.replicas'
  replacement: 'replicas: decided.replicas + 1'
  scenario: owner
  caughtBy: 'status: replicas is wrong'

- name: firstNumberOnly
  bug: status.numbers lists only the first instance
  file: jobs/service/serviceJobStatus.ts
  text: encodeIndexRanges(decided.instances)
  replacement: '''0'''
  scenario: owner
  caughtBy: 'status: status.numbers is wrong'

- name: firstPortOnly
  bug: the Service offers only the first port
  file: jobs/discovery/servicePorts.ts
  text: if (only === undefined) return ports;
  replacement: if (only === undefined) return ports.slice(0, 1);
  scenario: owner
  seed: 3
  caughtBy: ports

- name: noSla
  bug: an update ignores sla.minAvailable
  file: jobs/service/updateProgress.ts
  text: const least = sla?.minAvailable ?? 0;
  replacement: const least = 0;
  scenario: owner
  seed: 82
  caughtBy: 'availability: a stop breaks sla.minAvailable'
- name: gangForgetsFinishedMembers
  bug: finished members do not count towards a gang's minimum, so the others are stopped at the time-out
  file: jobs/gang/decideGang.ts
  text: '...finishedIn(facts), ...updatingIn(facts)'
  replacement: '...updatingIn(facts)'
  scenario: sharing
- name: unmovableServiceMoves
  bug: a service with movable set to false is moved anyway
  file: jobs/shared/decideMobility.ts
  text: 'spec.movable ?? (order'
  replacement: 'spec.movable || (order'
  scenario: training
- name: updateToleratesOneMoreFailure
  bug: an update tolerates one more failure per instance than its spec allows
  file: jobs/service/rules/updateVerdict.ts
  text: 'failures + 1 > input.maxPerInstanceFailures'
  replacement: 'failures > input.maxPerInstanceFailures'
  scenario: faults
- name: runsOverlap
  bug: a run starts beside another run of a CronJob that forbids overlap
  file: jobs/dependencies/rules/startDelay.ts
  text: ahead.at(-1)
  replacement: undefined
  scenario: pipelines
  seed: 5

- name: scaleDownStopsReadyFirst
  bug: a scale-down stops a ready instance, and keeps one that has no task
  file: jobs/service/rules/instanceNumbers.ts
  text: (health.get(right) ?? 0) - (health.get(left) ?? 0)
  replacement: (health.get(left) ?? 0) - (health.get(right) ?? 0)
  scenario: swarm
  caughtBy: 'availability: the stop of a surplus instance'

- name: gangIsNeverRestored
  bug: a gang that loses its tasks in an update waits for the new template, although only the former one has room
  file: jobs/service/restoresGang.ts
  text: return isDue && hasRoom(former.group) && !hasRoom(group);
  replacement: return isDue && hasRoom(former.group) && hasRoom(group);
  scenario: swarm
  caughtBy: 'due: an update leaves a service below what it had'
