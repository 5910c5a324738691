name: a production task preempts if only the node that has just rejected it has room
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 0.25, gpus: 1}
  - {kind: wait, seconds: 10}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: nodeBreaks, name: node-2, defect: rejectsPods}
  - {kind: wait, seconds: 10}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 0.25, gpus: 1, tier: production}
  - {kind: wait, seconds: 15}
  - {kind: nodeIsRepaired, name: node-2}
  - {kind: wait, seconds: 60}
