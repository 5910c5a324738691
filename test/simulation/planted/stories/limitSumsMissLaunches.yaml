name: 'recount: _ the limit of {"role":"bare"} has {}, but the recount gives _'
seed: '1'
roughness: 0.3
actions:
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: bare, spec: {path: bare, namespaces: [admitted]}}
  - {kind: create, of: quota, name: bare, spec: {role: bare, limits: {cpus: 25m}}}
  - {kind: tenant, name: bare, controller: Buildbot, namespace: admitted, replicas: 1, role: bare}
  - {kind: wait, seconds: 4}
