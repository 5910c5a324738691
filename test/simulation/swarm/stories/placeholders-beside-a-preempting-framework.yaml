name: placeholders are written while a framework of the namespace preempts
seed: '20116'
hasPlaceholders: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: framework, role: a/x, tier: preemptible, cpus: 1, tasks: 1, framework: {answerMs: 10000}}
  - {kind: job, name: small11, role: a/y, instances: 1, cpus: 1}
  - {kind: job, name: small12, role: a/y, instances: 3, cpus: 1}
  - {kind: wait, seconds: 20}
