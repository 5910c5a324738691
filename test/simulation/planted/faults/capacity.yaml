- name: emptyQuotas
  bug: every Quota is read as empty
  file: capacity/quotaValues.ts
  text: quota === undefined
  replacement: 'true'
  scenario: sharing
  caughtBy: quota

- name: terminatingIsFree
  bug: the room of a terminating Pod counts as free
  file: capacity/ledger.ts
  text: if (!agent || hasEnded(pod)) return UNCOUNTED;
  replacement: if (!agent || hasEnded(pod) || pod.metadata.deletionTimestamp) return UNCOUNTED;
  scenario: untidy
  caughtBy: capacity

- name: launchesAreNotCounted
  bug: a Pod takes no room until the cache has it
  file: capacity/ledger.ts
  text: '!known.has(launchKeyOf(pod))'
  replacement: known.has(launchKeyOf(pod))
  scenario: faults

- name: deletedTasksStayInSums
  bug: a Pod that vanishes while it runs stays in the sums of the task table
  file: capacity/taskTable.ts
  text: if (isRecounted) known?.
  replacement: if (isRecounted && after) known?.
  scenario: faults
  seed: 19

- name: resizesAreNotSummed
  bug: the sums of the task table miss the resize of a Pod
  file: capacity/taskChanges.ts
  text: '!equal(former.resources, task.resources)'
  replacement: 'false'
  scenario: databases

- name: totalsKeepFormerRoles
  bug: the cluster's totals keep the consumption of a role whose last task has ended
  file: capacity/clusterTotals.ts
  text: result.delete(role);
  replacement: continue;
  scenario: untidy

- name: startsPassLimits
  bug: the check of a start finds no limit
  file: capacity/limits.ts
  text: if (total > amount)
  replacement: if (total < 0)
  scenario: untidy

- name: rollbackQuotaMissesEnds
  bug: the sum of an updating job's tasks keeps the tasks that have ended
  file: capacity/rollbackQuota.ts
  text: if (former !== undefined) this.#charge(former, subtract);
  replacement: ''
  scenario: everything

- name: holdMissesItsTask
  bug: the Pods of a held instance are not read again after they change
  file: capacity/heldPods.ts
  text: all.concat(after)
  replacement: all
  scenario: owner

- name: relabelIsMissed
  bug: a node stays in its pool when its labels change
  file: capacity/poolBook.ts
  text: poolForLabels(this.#objects, node.metadata.labels);
  replacement: poolForLabels(this.#objects, ((this.first ??= {})[node.metadata.name] ??= node.metadata.labels));
  scenario: pools

- name: deletedPoolStays
  bug: the nodes of a deleted Pool stay in it
  file: capacity/poolBook.ts
  text: if (equalJson(before, now)) return;
  replacement: if (now === undefined || equalJson(before, now)) return;
  scenario: pools

- name: blindToTaints
  bug: victims are chosen on nodes where the preemptor may not run
  file: capacity/taintsOf.ts
  text: (spec.taints ?? []).map(
  replacement: '[].map('
  scenario: untidy
  caughtBy: 'preemption: the victims do not suffice'

- name: smallNodes
  bug: every node is thought to have one CPU less than it has
  file: capacity/agents.ts
  text: resourcesFromKube(allocatable);
  replacement: 'resourcesFromKube({ ...allocatable, cpu: String(allocatable.cpu - 1) });'
  scenario: untidy
  caughtBy: waiting

- name: neverReclaims
  bug: the policies of roles are ignored
  file: capacity/roleTable.ts
  text: role?.spec.sharing === undefined
  replacement: 'true'
  scenario: sharing
  caughtBy: due

- name: alwaysReclaims
  bug: every role reclaims fair shares, whatever its policy
  file: capacity/roleTable.ts
  text: 'afterMs: afterSeconds * 1000,'
  replacement: 'reclaim: ''FairShare'', afterMs: afterSeconds * 1000,'
  scenario: sharing
  caughtBy: reclaim
- name: poolLimitOfZeroIgnored
  bug: a quota's limit of zero in a pool is dropped, so the role uses that pool without limit
  file: capacity/quotaValues.ts
  text: 'limits: parseLimits(pool.limits),'
  replacement: 'limits: parseResources(pool.limits),'
  scenario: pools

- name: failuresAreForgotten
  bug: a retry returns to the node on which it has failed
  file: capacity/failureBook.ts
  text: const MEMORY_MS = 3_600_000
  replacement: const MEMORY_MS = 0
  scenario: training
  caughtBy: 'placement: a retry returns'

- name: oneFailureIsAvoided
  bug: a retry waits beside a free node on which only one Pod has failed
  file: capacity/failureBook.ts
  text: 'isAvoided: failure.isRepeated ||'
  replacement: 'isAvoided: true ||'
  scenario: training
  caughtBy: 'due: a task does not get free room'

- name: rejectionsPauseNothing
  bug: a node that rejects every Pod stays in use
  file: capacity/devices/pauseBook.ts
  text: const REJECTIONS_IN_A_ROW = 3
  replacement: const REJECTIONS_IN_A_ROW = 300
  scenario: training
  caughtBy: 'placement: a node that rejects'

- name: refusedQuotaLimitsNothing
  bug: a Quota that was never accepted has no limits
  file: capacity/quotaValues.ts
  text: '...withoutGuarantees(quotaAsked(quota)), fault'
  replacement: '...NO_QUOTA, fault'
  scenario: untidy
  caughtBy: quota
