name: the anti-affinity of a task that gathers room keeps no other node of its zone idle
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 1, memGi: 2.5, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 2, avoids: {app: fill, per: zone}, spec: {}}
  - {kind: wait, seconds: 32}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 15}
  - {kind: node, name: node-2, cpus: 1.5, zone: a}
  - {kind: rest}
