name: an update evicts no warned task if room has come free elsewhere
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 1}
  - {kind: job, name: borrower, role: a, tier: preemptible, instances: 3, cpus: 1, framework: {answerMs: 300}}
  - {kind: wait, seconds: 12}
  - {kind: resize, name: shop, cpus: 2}
  - {kind: wait, seconds: 15, until: a preemption is intended}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: rest}
