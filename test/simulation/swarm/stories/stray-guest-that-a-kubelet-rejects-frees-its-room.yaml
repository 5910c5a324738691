name: a guest that is always bound to a node that rejects it leaves its chosen node to other work
seed: '10860062'
strays: [stray]
actions:
  - {kind: node, name: node-1, cpus: 1, gpus: 1}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: nodeBreaks, name: node-2, defect: rejectsPods}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 20}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: running, role: b, instances: 1, cpus: 2}
  - {kind: job, name: stray, role: a, instances: 4, cpus: 0.25, gpus: 1, isAdhoc: true, isGuest: true}
  - {kind: wait, seconds: 3}
  - {kind: job, name: late, role: b, instances: 1, cpus: 0.25, gpus: 1, isAdhoc: true, runSeconds: 5}
  - {kind: wait, seconds: 12}
  - {kind: nodeLeaves, name: node-2}
  - {kind: rest}
