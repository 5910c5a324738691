- name: lostAtOnce
  bug: tasks are declared lost as soon as their node is not ready
  file: platform/agent/declareLost.ts
  text: nowMs - sinceMs < options.lostAfterMs
  replacement: nowMs - sinceMs < 0
  scenario: wakes

- name: limitBelowUseIsAccepted
  bug: a Quota whose limit is below the use of its role takes effect without force
  file: platform/role/judgeQuotas.ts
  text: 'LimitBelowConsumption: limitBelowConsumption,'
  replacement: 'LimitBelowConsumption: () => undefined,'
  scenario: untidy

- name: validQuotaIsRefused
  bug: a Quota is refused if its guarantee is below its limit
  file: platform/role/judgeQuotas.ts
  text: guarantee <= limit
  replacement: guarantee >= limit
  scenario: untidy
- name: drainIgnoresDeadline
  bug: a drain still waits for a job's minimum after the window's deadline has passed
  file: platform/maintenance/gatherDrain.ts
  text: 'slaPolicy !== ''Ignore'' && nowMs < deadlineMs'
  replacement: 'slaPolicy !== ''Ignore'''
  scenario: swarm
