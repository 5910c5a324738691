name: a gang keeps its share in the moment in which a member finishes
seed: '11'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 1}
  - {kind: job, name: gang, role: a, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 15, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 4}
  - {kind: wait, seconds: 20}
