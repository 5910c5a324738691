name: a gatherer beyond its fair share keeps no room from an entitled role
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2.25, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 1.25, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a, instances: 1, cpus: 0.25, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 40}
  - {kind: job, name: owed, role: b, instances: 1, cpus: 1.5, isAdhoc: true, spec: {}}
  - {kind: rest}
