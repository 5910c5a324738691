name: a gang keeps its share in the moment in which a member finishes
seed: '11'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: node, name: node-3, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: job, name: fill11, role: c, instances: 4, cpus: 2, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
  - {kind: job, name: rival13, role: b, instances: 2, cpus: 1, runSeconds: 15, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: rest}
  - {kind: job, name: rival14, role: a, instances: 1, cpus: 1}
