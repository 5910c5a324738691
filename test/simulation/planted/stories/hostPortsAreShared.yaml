name: 'placement: a task starts in spite of HostPort'
seed: '28'
reference: untidy
actions:
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: job, name: fill12, role: a/x, instances: 3, cpus: 1, hostPort: 8080}
  - {kind: rest}
