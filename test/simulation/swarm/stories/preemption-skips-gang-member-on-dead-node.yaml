name: a preemption does not wait for a gang member on a dead node
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 2, stopSeconds: 8, spec: {gang: {minCount: 2, timeoutSeconds: 60}}}
  - {kind: job, name: first, role: a, instances: 1, cpus: 0.5, isAdhoc: true, runSeconds: 12, tier: production, nodeSelector: {example.com/model: q}}
  - {kind: node, name: node-3, cpus: 1, labels: {example.com/model: q}}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 2, isAdhoc: true, tier: production, spec: {after: [{job: first}]}}
  - {kind: wait, seconds: 6}
  - {kind: nodeDies, name: node-2, awaySeconds: 100}
  - {kind: rest}
