name: 'loops: a victim does not have a lower rank'
seed: '0'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: fill11, role: a/y, instances: 1, cpus: 2, priority: 5}
  - {kind: job, name: fill12, role: a/y, instances: 4, cpus: 2}
  - {kind: job, name: fill13, role: a/y, instances: 3, cpus: 2, memGi: 1}
