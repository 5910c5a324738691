name: a production framework that names no tier gets its share only after the minimum run time
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 160}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 2}
  - {kind: job, name: spark, role: b, instances: 1, cpus: 1, tier: production, isAdhoc: true, framework: {answerMs: 300, omitsTier: true}}
  - {kind: rest}
