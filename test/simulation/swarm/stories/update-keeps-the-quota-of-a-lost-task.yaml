name: an update keeps the quota of a task that is lost with its node
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 2}}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1.5, minAvailable: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, spec: {}}
  - {kind: restart, name: shop}
  - {kind: rest}
  - {kind: nodeDies, name: node-1}
  - {kind: rest}
