name: 'placement: a Reservation is bound to a closed node'
seed: '605'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: edit, of: node, name: node-1, spec: {unschedulable: true}}
  - {kind: wait, seconds: 3}
  - {kind: create, of: reservation, name: kept18, spec: {role: a, resources: {cpus: 2}, agent: node-1}}
