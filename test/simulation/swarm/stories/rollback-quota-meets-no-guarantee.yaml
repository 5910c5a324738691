name: production preempts if the free room is kept for the guarantee of a role with rollback quota
seed: '1'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 2, tier: production, nodeSelector: {example.com/model: p}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill, role: b, instances: 3, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: wait, seconds: 2}
  - {kind: nodeDies, name: node-1, awaySeconds: 600}
  - {kind: wait, seconds: 20}
  - {kind: job, name: urgent, role: b, instances: 1, cpus: 1, tier: production}
  - {kind: rest}
