name: two teams share the only pool that they can use
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: first, role: a, instances: 4, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: rest}
  - {kind: job, name: second, role: b, instances: 4, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: rest}
