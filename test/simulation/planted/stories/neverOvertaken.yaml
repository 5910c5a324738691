name: 'due: no room is gathered for an overtaken job'
seed: '12'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 3}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 52, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: small12, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 15, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: large13, role: a/y, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 6, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
