name: a task that is drained from a Reservation keeps no quota while its role is above its limit
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 2}, selector: {kubernetes.io/hostname: node-1}, count: 1}}
  - {kind: create, of: reservation, name: other, spec: {role: a, resources: {cpus: 2}, selector: {kubernetes.io/hostname: node-2}, count: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 2, cpus: 2, tier: production, isGuest: true, surges: true}
  - {kind: wait, seconds: 3}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}, force: true}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1}
  - {kind: wait, seconds: 3}
  - {kind: drain, name: node-1}
  - {kind: rest}
