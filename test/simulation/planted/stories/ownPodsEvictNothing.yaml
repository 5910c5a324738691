name: 'due: a Pod of the chart waits behind preemptible tasks'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: backlog, role: a, instances: 3, cpus: 1}
  - {kind: rest}
  - {kind: ownPod, name: own, cpus: 1}
  - {kind: rest}
