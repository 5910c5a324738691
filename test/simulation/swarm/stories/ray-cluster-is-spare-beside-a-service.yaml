name: a RayCluster is a training gang, so it gives way to a service of its role that has no Pod
seed: '9500632'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: RayCluster, name: ray, role: a, head: {name: head, count: 1, minCount: 1, cpus: 2}, worker: {name: worker, count: 1, minCount: 1, cpus: 2}}}
  - {kind: wait, seconds: 15}
  - {kind: job, name: web, role: a, instances: 1, cpus: 3, isGuest: true, spec: {}}
  - {kind: rest}
