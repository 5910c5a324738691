# The reservation is the whole share of role b. Its gang needs that room and two CPUs more.
name: a role whose share is an idle reservation gets a burst for its wide work
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 6}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: reservation, name: kept, spec: {role: b, resources: {cpus: 3}, agent: node-1}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: first1, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 4}
  - {kind: job, name: first2, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 10}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: a, instances: 20, cpus: 1, isAdhoc: true, runSeconds: 23}
  - {kind: wait, seconds: 2}
  - {kind: job, name: wide, role: b, instances: 5, cpus: 1, isAdhoc: true, runSeconds: 25, spec: {gang: {minCount: 5}}}
  - {kind: wait, seconds: 110}
