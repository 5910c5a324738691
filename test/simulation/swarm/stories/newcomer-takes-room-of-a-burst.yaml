name: a role that has never used anything gets its share beside a burst
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 8, gpus: 2}
  - {kind: node, name: node-2, cpus: 8, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small, role: a, instances: 6, cpus: 1, gpus: 2, isAdhoc: true, runSeconds: 40}
  - {kind: wait, seconds: 10}
  - {kind: job, name: wide, role: b, instances: 2, cpus: 1, gpus: 2, isAdhoc: true, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 200, until: a burst runs}
  - {kind: rest}
  - {kind: job, name: notebook, role: c, instances: 1, cpus: 1, gpus: 1, isAdhoc: true}
  - {kind: rest}
