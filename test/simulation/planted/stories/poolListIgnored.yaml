name: 'pools: a task starts outside its list of pools'
seed: '1'
reference: pools
actions:
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 1}}}
  - {kind: job, name: fill11, role: a, instances: 3, cpus: 1, pools: [default], isAdhoc: true, runSeconds: 6}
