name: a Pod of an old template starts beside a guarantee that leaves no room for the new size
seed: '11730216'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: p}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: p, guarantees: {cpus: 1}}]}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: first, role: a/y, instances: 4, cpus: 1.5, priority: 9, isAdhoc: true, runSeconds: 6, spec: {}}
  - {kind: job, name: web, role: a/y, instances: 4, cpus: 2, isGuest: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: web, cpus: 3}
  - {kind: wait, seconds: 8}
