name: a retry that is not the last try returns to a broken node after three minutes
seed: '1'
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: job, name: web, role: a, instances: 1, cpus: 4, nodeSelector: {kubernetes.io/hostname: node-2}}
  - {kind: wait, seconds: 5}
  - {kind: nodeBreaks, name: node-1, defect: failsPrograms}
  - {kind: job, name: build, role: a, instances: 1, cpus: 2, isAdhoc: true, spec: {maxRetries: 2}}
  - {kind: job, name: sweep, role: a, instances: 1, cpus: 2, isAdhoc: true, isGuest: true}
  - {kind: wait, seconds: 240}
  - {kind: nodeIsRepaired, name: node-1}
  - {kind: rest}
