name: 'due: a task does not get free room'
seed: '1'
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: nodeBreaks, name: node-1, defect: failsPrograms}
  - {kind: job, name: build, role: a, instances: 1, cpus: 4, isAdhoc: true, spec: {maxRetries: 2}}
  - {kind: wait, seconds: 50}
  - {kind: nodeIsRepaired, name: node-1}
  - {kind: wait, seconds: 70}
  - {kind: rest}
