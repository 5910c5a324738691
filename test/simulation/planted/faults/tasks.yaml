- name: preemptionDeletes
  bug: a victim is deleted, which ignores its budget
  file: tasks/killTask.ts
  text: 'preempt: true,'
  replacement: 'preempt: false,'
  scenario: untidy
  caughtBy: victim

- name: releaseWithoutVersion
  bug: the release of a guest does not name the Pod's version, so a late request counts
  file: tasks/admitGuest.ts
  text: "      ...versionOf(current),\n"
  replacement: ''
  scenario: faults
  seed: 1

- name: guestIsNotPinned
  bug: the release of a guest lets kube-scheduler bind it in any pool
  file: tasks/pin.ts
  text: 'hasAdmissionGate(current) ? termsOf(placed).pin : undefined'
  replacement: undefined
  scenario: pools

- name: elasticWorkersAreNeeded
  bug: a RayCluster waits for room for all its workers
  file: tasks/gangKinds/ray.ts
  text: isElastic && !awaitsAll
  replacement: 'false'
  scenario: training

- name: noFinalizer
  bug: Pods are not held until their end is recorded
  file: tasks/buildTaskPod.ts
  text: "        TASK_FINALIZER,\n"
  replacement: ''
  scenario: faults
  caughtBy: finished

- name: killsForeign
  bug: a kill also hits a Pod that is not Mezzo's
  file: tasks/killTask.ts
  text: await order.beforeDeletion?.(pod);
  replacement: for (const { metadata } of (await kube.list(PODS, {})).items) if (!metadata.ownerReferences && !metadata.finalizers) await kube.delete(PODS, metadata);
  scenario: faults
  caughtBy: foreign

- name: keepsFinalizers
  bug: the finalizer of a task is never removed
  file: tasks/taskWrites.ts
  text: if (index < 0) return pod;
  replacement: return pod;
  scenario: faults
  caughtBy: finalizers

- name: believesExits
  bug: a task that exits with 0 after a request to stop counts as finished
  file: tasks/endCause.ts
  text: '!isStopped && pod.status?.phase'
  replacement: pod.status?.phase
  scenario: faults
  caughtBy: unfinished

- name: releasesTwice
  bug: a released Pod is placed again
  file: tasks/admitGuest.ts
  text: await record(await nominateAgent(pod));
  replacement: 'await kube.patch(PODS, keyOf(await record(await nominateAgent(pod))), ''merge'', { metadata: { annotations: { ''mezzo.dev/agent'': ''node-0'' } } });'
  scenario: untidy-guests
  caughtBy: 'release: a Pod is released twice'

- name: holdsGuests
  bug: a guest gets a finalizer, as a task does
  file: tasks/admitGuest.ts
  text: 'labels: recorded(''labels''),'
  replacement: 'labels: recorded(''labels''), finalizers: [''mezzo.dev/task''],'
  scenario: untidy-guests
  caughtBy: untouched

- name: evictsWaiting
  bug: a nominated Pod is evicted
  file: tasks/admitGuest.ts
  text: return nominated;
  replacement: await kube.evict(keyOf(pod)); return nominated;
  scenario: untidy-guests
  caughtBy: 'eviction: a waiting Pod'

- name: deletesGuests
  bug: a guest is deleted, which ignores its budget
  file: tasks/killTask.ts
  text: kube.evict(keyOf(pod), options)
  replacement: kube.delete(PODS, keyOf(pod), options)
  scenario: untidy-guests
  caughtBy: 'eviction: a Pod is deleted instead'

- name: slowLaunches
  bug: a Pod is created five seconds after its task is placed
  file: tasks/launcher.ts
  text: 'return { kind: ''created'', pod: await kube.create('
  replacement: 'await new Promise((go) => options.clock.setTimer(5000, go)); return { kind: ''created'', pod: await kube.create('
  scenario: untidy
  caughtBy: 'preemption: held room is used late'

- name: neverEvicts
  bug: every eviction counts as refused
  file: tasks/killTask.ts
  text: pod.guest?.isEvictable === false
  replacement: 'true'
  scenario: everything
  caughtBy: due

- name: forgetsKills
  bug: once the kubelet has taken its last step, nobody knows that a task was stopped
  file: tasks/endCause.ts
  text: const isStopped = wasPodStopped(pod, state, why);
  replacement: const isStopped = wasPodStopped(pod, state, why) && pod.metadata.deletionGracePeriodSeconds !== 0;
  scenario: faults
  seed: 1
  caughtBy: 'crash: the operator logged: error "illegal task transition"'

- name: namedTierIsNoConsent
  bug: a fair share takes no essential guest, even if its tier is named
  file: tasks/essential.ts
  text: "isTierNamed ? 0 : minimum"
  replacement: minimum
  scenario: sharing-guests

- name: shareTakesLastTask
  bug: a fair share takes the last Pod of a ServiceJob
  file: tasks/essential.ts
  text: "isWaived ? 0 : last"
  replacement: "0"
  scenario: swarm
  caughtBy: essential

- name: evictedServiceLosesRoom
  bug: the room of a replica that an autoscaler evicts goes to other work
  file: tasks/ownerKinds.ts
  text: "|| mayChangeOwner(guest))"
  replacement: "|| mayChangeOwner(guest) || isEvicted(pod))"
  scenario: swarm
  caughtBy: essential

- name: rolloutKeepsBorrowedRoom
  bug: a rollout that may not shrink makes all its replicas exempt from fair shares
  file: tasks/essential.ts
  text: "isTierNamed ? 0 : minimum"
  replacement: "isTierNamed ? 0 : wanted"
  scenario: swarm
  caughtBy: 'shares: a role stays below'
