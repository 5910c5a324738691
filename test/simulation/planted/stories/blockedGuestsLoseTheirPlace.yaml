name: 'order: a task passes a higher priority that was unblocked with it'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: create, of: quota, name: guests, spec: {role: guests, limits: {cpus: 0}}}
  - {kind: wait, seconds: 2}
  - {kind: tenant, name: high, controller: Deployment, namespace: admitted, replicas: 1, cpus: 1, priority: 5}
  - {kind: wait, seconds: 30}
  - {kind: tenant, name: low, controller: Deployment, namespace: admitted, replicas: 1, cpus: 1}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: quota, name: guests, spec: {limits: {cpus: 1}}}
  - {kind: wait, seconds: 8}
