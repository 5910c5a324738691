name: a drain in the instant of a node failure meets a stale budget
seed: '11801346'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: small15, role: a, instances: 2, cpus: 1, minAvailable: 1}
  - {kind: rest}
  - {kind: nodeDies, name: node-1}
  - {kind: evict, app: small15}
