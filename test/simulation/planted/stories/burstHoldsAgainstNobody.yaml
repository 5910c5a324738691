name: 'bursts: a burst does not hold against a role that has more than its part'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: first1, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 4}
  - {kind: job, name: first2, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 10}
  - {kind: job, name: first3, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 16}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: a, instances: 30, cpus: 1, isAdhoc: true, runSeconds: 23}
  - {kind: wait, seconds: 2}
  - {kind: job, name: wide, role: b, instances: 3, cpus: 1, isAdhoc: true, runSeconds: 25, spec: {gang: {minCount: 3}}}
  - {kind: wait, seconds: 45}
