name: 'placement: a retry does not wait for another node'
seed: '1'
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: b}
  - {kind: job, name: web, role: a, instances: 1, cpus: 4, nodeSelector: {kubernetes.io/hostname: node-2}}
  - {kind: wait, seconds: 20}
  - {kind: nodeBreaks, name: node-1, defect: failsPrograms}
  - {kind: job, name: build, role: a, instances: 1, cpus: 4, isAdhoc: true, spec: {maxRetries: 3}}
  - {kind: wait, seconds: 120}
  - {kind: nodeIsRepaired, name: node-1}
  - {kind: rest}
