name: the reserved room of a reopened node returns as its quota is preempted or becomes free
seed: '1'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: eng, spec: {path: eng}}
  - {kind: create, of: role, name: data, spec: {path: data}}
  - {kind: create, of: quota, name: eng, spec: {role: eng, limits: {cpus: 4}}}
  - {kind: create, of: reservation, name: kept, spec: {role: eng, resources: {cpus: 4}, agent: node-1}}
  - {kind: rest}
  - {kind: edit, of: node, name: node-1, spec: {unschedulable: true}}
  - {kind: rest}
  - {kind: job, name: away, role: eng, cpus: 1, instances: 3}
  - {kind: job, name: other, role: data, cpus: 1, instances: 1, tier: production}
  - {kind: rest}
  - {kind: edit, of: node, name: node-1, spec: {unschedulable: false}}
  - {kind: rest}
  - {kind: job, name: large, role: eng, cpus: 2, instances: 1}
  - {kind: rest}
  - {kind: job, name: here, role: eng, cpus: 3, instances: 1, tier: production}
  - {kind: rest}
  - {kind: edit, of: service, name: away, spec: {instances: 0}}
  - {kind: rest}
