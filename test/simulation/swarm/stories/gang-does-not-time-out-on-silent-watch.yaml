name: a gang whose members run does not time out because the watch of Pods is silent
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: fault, how: silenceWatches, hits: writer, seconds: 0}
  - {kind: job, name: gang, role: a, instances: 3, cpus: 0.5, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 120}
