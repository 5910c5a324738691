name: 'placement: a Reservation takes room that Pods use'
seed: '3'
reference: untidy
actions:
  - {kind: node, name: node-2, cpus: 3, gpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: job, name: fill14, role: c, instances: 4, cpus: 0.5, gpus: 2}
  - {kind: rest}
  - {kind: create, of: reservation, name: kept19, spec: {role: a, resources: {cpus: 1, gpus: 2, mem: 1Gi}, agent: node-2}}
  - {kind: rest}
