name: a Job's retry waits for another node, also if the failed Pod had replaced an evicted one
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: sweep, role: a, instances: 1, cpus: 1, isAdhoc: true, isGuest: true}
  - {kind: wait, seconds: 3}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production}
  - {kind: wait, seconds: 6}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: nodeBreaks, name: node-2, defect: failsPrograms}
  - {kind: wait, seconds: 25}
