name: a wide gang with a short time limit holds no room while it has no burst
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: old, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 200}
  - {kind: wait, seconds: 205}
  - {kind: job, name: first1, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 4}
  - {kind: job, name: first2, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 10}
  - {kind: job, name: first3, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 16}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: a, instances: 30, cpus: 1, isAdhoc: true, runSeconds: 23}
  - {kind: wait, seconds: 2}
  - {kind: job, name: wide, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 25, spec: {maxRunSeconds: 60, gang: {minCount: 4}}}
  - {kind: wait, seconds: 130}
