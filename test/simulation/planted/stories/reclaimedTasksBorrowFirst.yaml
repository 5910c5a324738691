name: 'loops: an instance is evicted a third time'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 3}
  - {kind: node, name: node-2, cpus: 4, gpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: service, role: a, instances: 2, cpus: 0.25, gpus: 2}
  - {kind: wait, seconds: 10}
  - {kind: job, name: builds, role: b, instances: 6, cpus: 1}
  - {kind: wait, seconds: 10}
  - {kind: job, name: batch, role: b, instances: 8, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5}
  - {kind: job, name: huge, role: a, instances: 4, cpus: 3.9}
  - {kind: rest}
