- name: limitsIgnoreSubRoles
  bug: a role's limit does not bind its sub-roles in preemptions and reports
  file: allocator/quotaCheck.ts
  text: pathAndAncestors(role)
  replacement: '[role]'
  scenario: untidy

- name: parentsAreNotCharged
  bug: offers charge a task to its own role, but not to the roles above
  file: allocator/engine/quotaColumns.ts
  text: this.consumed.add(row, amounts, base, sign);
  replacement: if (row === role) this.consumed.add(row, amounts, base, sign);
  scenario: untidy

- name: noHeadroom
  bug: offers include the room that another role's guarantee needs
  file: allocator/engine/headroom.ts
  text: Math.max(0, left)
  replacement: Math.max(0, left + kept)
  scenario: untidy

- name: overlooksFreeAgents
  bug: the index of free agents lacks some of them
  file: allocator/engine/core.ts
  text: this.freeAgents.touch(agent);
  replacement: if (agent % 2 === 0) this.freeAgents.touch(agent);
  scenario: untidy

- name: poolLimitsIgnored
  bug: the limits of a Quota for a pool have no effect
  file: allocator/poolRoles.ts
  text: return { ...role, guarantees, limits,
  replacement: 'return { ...role, guarantees, limits: {},'
  scenario: pools

- name: poolGuaranteesIgnored
  bug: the guarantees of a Quota for a pool have no effect
  file: allocator/poolRoles.ts
  text: return { ...role, guarantees, limits,
  replacement: 'return { ...role, guarantees: {}, limits,'
  scenario: pools
