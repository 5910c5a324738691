name: a job that a new limit blocks gives up the room of its victims
seed: '1'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: b, instances: 2, cpus: 1, stopSeconds: 12, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 5}
  - {kind: when, moment: a victim is evicted, afterMs: 25, event: {kind: killOperator}}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: wait, seconds: 5}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 0}}}
  - {kind: wait, seconds: 100}
