name: 'holds: a task takes room that is gathered for another job'
seed: '30'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Never, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: job, name: small11, role: a/x, instances: 1, cpus: 1, isAdhoc: true, priority: 0, spec: {maxRunSeconds: 48}}
  - {kind: job, name: small12, role: a/x, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 15, tier: preemptible, priority: 0, spec: {maxRunSeconds: 64}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large13, role: a, instances: 1, cpus: 2, spec: {}}
