name: 'placement: a Reservation leaves its agent'
seed: '3'
reference: untidy
actions:
  - {kind: node, name: node-3, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a, resources: {cpus: 2, mem: 1Gi}, selector: {topology.kubernetes.io/zone: a}, count: 2}}
  - {kind: rest}
  - {kind: nodeDies, name: node-3}
  - {kind: rest}
