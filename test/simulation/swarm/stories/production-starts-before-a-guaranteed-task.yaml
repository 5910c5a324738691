name: a guaranteed task does not start where waiting production would evict it
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 1, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: batch, role: b, instances: 6, cpus: 1, tier: production, isAdhoc: true, runSeconds: 5, nodeSelector: {example.com/model: p}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: owed, role: a, instances: 1, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: rest}
