name: a gang that restarts with its former template keeps its room, although the new one is too large
seed: '7400405'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: node, name: node-2, cpus: 2, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 0.25, gpus: 1}
  - {kind: job, name: legacy, role: a, instances: 1, cpus: 0.25, gpus: 1, stopSeconds: 12}
  - {kind: job, name: gang, role: a, instances: 3, cpus: 0.5, gpus: 2, priority: 1, stopSeconds: 40, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: legacy, cpus: 0.25, gpus: 2}
  - {kind: resize, name: gang, cpus: 0.5, gpus: 3}
  - {kind: rest}
  - {kind: killOperator}
  - {kind: restart, name: gang}
  - {kind: rest}
